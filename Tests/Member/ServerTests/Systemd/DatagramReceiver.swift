import Glibc
import LinuxSystem
import Testing
import TimeTestKit

/// Receives the messages of a service, like a service manager with `NOTIFY_SOCKET`.
final class DatagramReceiver {
    private let descriptor: Int32
    private(set) var received: [String] = []

    /// `name` starts with `/`, or with `@` for an abstract socket.
    init(_ name: String) throws {
        descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue), 0)
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        var bytes = Array(name.utf8)
        let isAbstract = bytes[0] == UInt8(ascii: "@")
        if isAbstract { bytes[0] = 0 }
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + bytes.count + (isAbstract ? 0 : 1))
        let bound = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, length) }
        }
        try #require(bound == 0, "\(String(cString: strerror(errno)))")
        var timeLimit = timeval(tv_sec: 0, tv_usec: 100_000)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeLimit, socklen_t(MemoryLayout<timeval>.size))
    }

    deinit { close(descriptor) }

    /// Waits until this message arrives.
    func wait(for message: String) throws {
        let deadline = Clocks.monotonic() + Duration.testTimeout.inNanoseconds
        var buffer = [UInt8](repeating: 0, count: 4_096)
        while Clocks.monotonic() < deadline {
            let count = recv(descriptor, &buffer, buffer.count, 0)
            guard count > 0 else { continue }
            received.append(String(decoding: buffer[..<count], as: UTF8.self))
            if received.last == message { return }
        }
        Issue.record("\(message) did not come, but \(received)")
    }
}
