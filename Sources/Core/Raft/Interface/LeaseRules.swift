/// The rules of leader leases (dissertation §6.4.1) that the caller sets. The caller has a clock and measures the leases.
///
/// A leader that recently received responses from a majority may answer reads without another round,
/// as long as no member of that majority helps to elect another leader.
public struct LeaseRules: Hashable, Sendable {
    /// For this many ticks after the last message from a leader, or after its start, this member does not campaign and does not vote.
    /// The exception is a candidate that the leader asked to take over. 0 adds no restriction to the leader stickiness of §4.2.3.
    public var voteHoldTicks = 0
    /// Whether each heartbeat of this leader starts its own round, so that the caller knows when the round was sent that a majority has responded to.
    public var numbersHeartbeats = false
    /// Whether this leader's lease is valid. The caller reads the clock for it after it has received the input of the next step.
    public var isHeld = false

    public init() {}
}
