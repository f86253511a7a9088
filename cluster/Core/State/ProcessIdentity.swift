internal import Glibc
public import LinuxSystem

/// Identifies a process, even if its PID is reused later.
public struct ProcessIdentity: Hashable, Sendable {
    public var pid: Int32
    /// The start time, from ``LinuxSystem/ProcessStatistics/startedAt``.
    public var startedAt: UInt64

    public init(pid: Int32, startedAt: UInt64) {
        self.pid = pid
        self.startedAt = startedAt
    }

    /// The process that has this PID now; nil if there is none.
    public init?(of pid: Int32) {
        guard let statistics = try? ProcessStatistics(pid: pid) else { return nil }
        self.init(pid: pid, startedAt: statistics.startedAt)
    }

    /// The kernel's statistics of the process; nil once it has ended, even if it has not been reaped yet.
    public var statistics: ProcessStatistics? {
        guard let statistics = try? ProcessStatistics(pid: pid), statistics.startedAt == startedAt,
            statistics.state != "Z", statistics.state != "X"
        else { return nil }
        return statistics
    }

    public var isAlive: Bool { statistics != nil }
}

extension ProcessIdentity {
    /// Kills the process, unless it has ended and another one has its PID.
    public func kill() {
        guard isAlive else { return }
        _ = Glibc.kill(pid, SIGKILL)
    }
}
