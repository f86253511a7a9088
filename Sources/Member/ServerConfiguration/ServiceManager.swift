public import LinuxSystem

/// The requests of a service manager such as systemd, from its environment variables (sd_notify(3), sd_watchdog_enabled(3)).
public struct ServiceManager: Hashable, Sendable {
    public var socket: NotifySocket
    /// The manager's watchdog timeout in microseconds; nil if it has none.
    public var watchdogMicroseconds: Int64?

    /// Nil if there is no service manager. A watchdog for another process is ignored.
    public init?(_ environment: [String: String], pid: Int32) {
        guard let socket = environment["NOTIFY_SOCKET"].flatMap(NotifySocket.init) else { return nil }
        self.socket = socket
        let owner = environment["WATCHDOG_PID"] ?? ""
        guard owner.isEmpty || owner == String(pid), let microseconds = Int64(environment["WATCHDOG_USEC"] ?? ""),
            (1_000...86_400_000_000).contains(microseconds)
        else { return }
        watchdogMicroseconds = microseconds
    }
}
