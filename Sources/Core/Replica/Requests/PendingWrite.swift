internal import Determinism
internal import Raft

/// A write or membership change that was handed to a leader and whose entry is not applied here yet.
struct PendingWrite: Sendable {
    let id: RequestID
    let deadline: Instant
    /// The term and the leader at the time of the handover.
    let term: Term
    let leader: MemberID
    /// The request, as long as the leader may still reject it; nil once this member has appended it itself.
    var retry: Request?
    /// The sequence number in the header of its entry.
    let entry: UInt64
}
