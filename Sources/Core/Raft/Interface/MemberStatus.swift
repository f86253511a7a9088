/// What a leader knows about a member's log.
public struct MemberStatus: Hashable, Sendable {
    public enum Flow: Hashable, Sendable {
        case probe
        case replicate
        /// The leader is sending the snapshot with this index. The log after it should not be compacted until the transfer ends.
        case snapshot(LogIndex, offset: UInt64)
    }

    public var member: MemberID
    public var match: LogIndex
    public var next: LogIndex
    public var flow: Flow
    /// Whether the leader received a message from the member within the last election timeout.
    public var isRecentlyActive: Bool
    /// Whether `isRecentlyActive` is true and the member's log keeps up: within an election timeout, it received everything that was in the leader's log
    /// (dissertation §4.2.1).
    public var isCaughtUp: Bool
}
