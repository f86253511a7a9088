internal import Glibc
internal import Testing

/// A TCP port of 127.0.0.1 that the kernel gives to no other test while this object exists.
///
/// Connections to it are refused until the test listens on it. A port that was opened and closed is no substitute: another test can get it, and a
/// process that another test is starting keeps it open until it calls exec.
public final class ReservedPort: Sendable {
    public let number: UInt16
    private let descriptor: Int32

    /// Binds a socket without listening. With `SO_REUSEADDR` on both, a listener can bind the same port.
    public init() throws {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var isOn: Int32 = 1
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isBound = withUnsafeMutablePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size)) == 0
                    && bind(descriptor, $0, length) == 0 && getsockname(descriptor, $0, &length) == 0
            }
        }
        self.descriptor = descriptor
        number = UInt16(bigEndian: address.sin_port)
        try #require(isBound, "cannot reserve a port: errno \(errno)")
    }

    deinit { close(descriptor) }
}
