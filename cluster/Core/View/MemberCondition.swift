internal import LinuxSystem

/// The condition of a member, as seen by the supervisor.
public enum MemberCondition: Hashable, Sendable, CustomStringConvertible {
    /// The process runs but has not responded yet.
    case starting
    case up
    /// The process runs but no longer responds.
    case unresponsive
    case paused
    /// It was added by hand, and this program cannot connect to it.
    case unknown
    case down(Reason)

    public enum Reason: Hashable, Sendable {
        /// Killed by a command of the user.
        case killed
        /// Exited by itself, or because another process requested it.
        case exited(code: Int32)
        case signal(Int32)
        /// The process could not be started.
        case notStarted
        /// It is no longer a member of the cluster.
        case removed
        case unknown
    }

    public var description: String {
        switch self {
        case .starting: "starting"
        case .up: "up"
        case .unresponsive: "unresponsive"
        case .paused: "paused"
        case .unknown: "unknown"
        case .down(.removed): "removed"
        case .down(.killed): "down (killed)"
        case .down(.exited(let code)): "down (exit code \(code))"
        case .down(.signal(let number)): "down (signal \(number))"
        case .down(.notStarted): "down (not started)"
        case .down(.unknown): "down"
        }
    }

    public var isDown: Bool {
        if case .down = self { return true }
        return false
    }
}
