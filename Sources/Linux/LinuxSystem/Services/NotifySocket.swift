internal import CLinux

/// The socket on which a service manager such as systemd receives a service's state (sd_notify(3)).
public struct NotifySocket: Hashable, Sendable {
    private let name: [UInt8]

    /// `path` is the value of `NOTIFY_SOCKET`: an absolute path, or `@` and an abstract name. Returns nil for anything else.
    public init?(_ path: String) {
        var name = Array(path.utf8)
        guard name.count > 1, name.first == UInt8(ascii: "/") || name.first == UInt8(ascii: "@") else { return nil }
        if name[0] == UInt8(ascii: "@") { name[0] = 0 }
        self.name = name
    }

    /// Sends lines such as `READY=1` without blocking.
    public func send(_ state: String) throws(SystemError) {
        let bytes = Array(state.utf8)
        _ = try Syscall.perform("sendto", on: "NOTIFY_SOCKET") {
            clinux_send_datagram(name, name.count, bytes, bytes.count)
        }
    }
}
