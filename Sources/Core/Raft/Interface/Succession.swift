/// What the caller knows about the other voters, for a leader that has to hand over. It never affects safety.
public struct Succession: Hashable, Sendable {
    /// The target of a transfer that names none; nil for the active voter with the longest log.
    public var successor: MemberID?
    /// Whether the leader stays although its disk is stalled, because no other voter has a better one.
    public var toleratesStalledDisk = false

    public init() {}
}
