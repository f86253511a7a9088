public import Coordination
public import Raft

/// The result of a request.
public enum Reply: Sendable {
    /// The write was applied at its position in the log, with this outcome.
    case applied(Outcome)
    /// The local state is recent enough. Read it now.
    case readable
    /// The membership change is committed, and this configuration is in force.
    indirect case configuration(Configuration)
    /// This member is now the leader.
    case leader(MemberID)
    case rejected(RequestFailureReason)
}

/// Why a request got no result from the state machine, and what that means for the data.
public enum RequestFailureReason: Hashable, Sendable {
    /// There is no leader, and the client asked not to wait for one. Not applied.
    case noLeader
    /// The deadline passed before the request was handed to a leader. Not applied.
    case timedOutBeforeHandOver
    /// The deadline passed after the request was handed to a leader. Unknown: it may still be applied.
    case timedOut
    /// The leader that had the request lost its leadership. Unknown: it may still be applied.
    case leaderLost
    /// Too many requests are pending. Not applied.
    case tooManyRequests
    /// The command is longer than a log entry may be. Not applied.
    case tooLarge
    /// The disk is full. Not applied.
    case diskFull
    /// The membership change or leadership transfer is not possible. Not applied.
    case membership(MembershipError)
    /// The request needs a higher feature level than the cluster has, because the listed members run an older release. Not applied.
    case featureLevel(needed: UInt32, heldBackBy: [MemberID])
    /// The member is stopping. If `handedOver` is true, the write may still be applied.
    case stopping(handedOver: Bool)

    /// Whether it is certain that the request was not applied and will not be.
    public var isDefinite: Bool {
        switch self {
        case .noLeader, .timedOutBeforeHandOver, .tooManyRequests, .tooLarge, .diskFull, .membership, .featureLevel:
            true
        case .timedOut, .leaderLost: false
        case .stopping(let handedOver): !handedOver
        }
    }
}
