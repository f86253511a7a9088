/// The state that a member must keep across restarts besides its log. Dissertation figure 3.1, "persistent state".
public struct HardState: Hashable, Sendable {
    public var term: Term
    /// The member that this member voted for in `term`.
    public var vote: MemberID?
    /// A commit index known at the time of writing. A restarted member can apply entries up to it at once. It may lag behind.
    public var commit: LogIndex
    /// The end of the log before the disk lost a part of it. Set until the log reaches that far again; nil if nothing is missing.
    ///
    /// This member has acknowledged entries up to here. It votes as if its log still ended here, and does not campaign.
    public var promisedEnd: LogEnd?

    @inlinable
    public init(term: Term, vote: MemberID?, commit: LogIndex, promisedEnd: LogEnd? = nil) {
        self.term = term
        self.vote = vote
        self.commit = commit
        self.promisedEnd = promisedEnd
    }

    public static let initial = HardState(term: .zero, vote: nil, commit: .zero)
}
