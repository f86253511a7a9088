public import Determinism
public import Raft

/// Identifies a client request on this member. Assigned by the caller, and unique for the lifetime of the process.
public struct RequestID: Hashable, Comparable, Sendable {
    public var number: UInt64

    @inlinable
    public init(_ number: UInt64) { self.number = number }

    @inlinable
    public static func < (a: RequestID, b: RequestID) -> Bool { a.number < b.number }
}

/// A client's request to the cluster through this member.
public struct Request: Sendable {
    public enum Operation: Sendable {
        /// An encoded command for the state machine. Checks that need no state were already done.
        /// The commands of one turn share their array.
        case write(command: ArraySlice<UInt8>)
        /// A linearizable read. The result is ``Reply/readable`` once the local state includes every write that any member acknowledged before the
        /// request arrived. Serializable reads need no request.
        case read
        /// A membership change. The result is ``Reply/configuration(_:)`` with the configuration in force,
        /// once the change is committed and any joint phase has ended.
        indirect case changeMembership(MembershipChange)
        /// Transfers leadership to another voter; nil leaves the choice to the leader.
        /// The result is ``Reply/leader(_:)`` once this member follows the new leader.
        case transferLeadership(to: MemberID?)

        public static func write(command: [UInt8]) -> Operation { .write(command: command[...]) }
    }

    /// A command of at least this length has an array of its own.
    public static let sharedCommandBytesMax = 4 << 10

    public var id: RequestID
    public var operation: Operation
    /// When the client stops waiting: the earlier of its own deadline and the member's request timeout.
    public var deadline: Instant
    /// Fail at once if there is no leader, instead of waiting for one (etcd's `hasleader` metadata).
    public var requiresLeader: Bool
    /// Whether it is admitted when the requests of clients have reached their limits. Otherwise a flood of puts could end leases.
    public var usesReserve = false
    /// Whether a read or write waits until the cluster's feature level has reached the floor. It is rejected with
    /// ``RequestFailureReason/featureLevel(needed:heldBackBy:)`` if members hold the level back.
    public var needsFloor = false
    /// For a write that its member has checked against the state at this index; otherwise 0. It is rejected with
    /// ``RequestFailureReason/noLeader`` unless the member leads with this commit index, and can append it at once.
    /// If it is then committed, no other leader had changed that state, so the check needs no linearizable read.
    public var checkedAt: UInt64 = 0
    /// The request arrived after this cluster time, in nanoseconds, as known to the member when it admitted the request.
    var cameAfter: UInt64 = 0

    public init(id: RequestID, operation: Operation, deadline: Instant, requiresLeader: Bool = false) {
        self.id = id
        self.operation = operation
        self.deadline = deadline
        self.requiresLeader = requiresLeader
    }
}
