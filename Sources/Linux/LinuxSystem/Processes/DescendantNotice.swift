internal import Glibc

/// Receives the time of an event from any descendant of this process.
///
/// It is a datagram socket in the abstract namespace of unix(7), named after the process. Unlike a signal, a variable or an inherited pipe,
/// that also works through `sudo`.
public final class DescendantNotice: Sendable {
    /// The kernel's default of `net.unix.max_dgram_qlen`.
    private static let queuedMin = 10

    private let descriptor: Int32

    /// Nil if the socket cannot be made, or this process has one already.
    public init?() {
        descriptor = Self.makeSocket()
        guard Self.withAddress(of: getpid(), { bind(descriptor, $0, $1) }) == 0 else { return nil }
    }

    deinit { close(descriptor) }

    /// Takes the notices, and returns the age of the last one. If the queue may have dropped later ones, that is zero.
    public func takeAge() -> Duration? {
        var (time, count) = (UInt64(0), 0)
        while count < Self.queuedMin, recv(descriptor, &time, 8, Int32(MSG_DONTWAIT)) >= 0 { count += 1 }
        let now = Clocks.boottime()
        return count == 0 ? nil : count == Self.queuedMin ? .zero : .nanoseconds(now - min(now, time))
    }

    public static func send(to receivers: Set<Int32>) {
        var time = Clocks.boottime()
        let sender = makeSocket()
        defer { close(sender) }
        for pid in receivers {
            _ = withAddress(of: pid) { sendto(sender, &time, 8, Int32(MSG_DONTWAIT), $0, $1) }
        }
    }

    private static func makeSocket() -> Int32 { socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0) }

    private static func withAddress<Result>(of pid: Int32, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Result)
        -> Result
    {
        // Containers may share these names without sharing their process IDs.
        var namespace = stat()
        _ = stat("/proc/self/ns/pid", &namespace)
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) {
            $0.copyBytes(from: "\0holdfast/\(namespace.st_ino)/\(pid)".utf8)
        }
        return withUnsafePointer(to: address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, socklen_t(MemoryLayout<sockaddr_un>.size)) }
        }
    }
}
