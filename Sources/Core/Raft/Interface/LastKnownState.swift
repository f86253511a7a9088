/// The latest state of a member that another member has seen.
///
/// A disk can be reset to an earlier copy: a virtual machine returns to a snapshot, or a backup of the data directory is restored.
/// The disk itself does not show this, so members exchange what they know about each other when they connect.
public struct LastKnownState: Hashable, Sendable {
    /// The last entry that the member acknowledged to the sender; zero for none.
    public var acknowledged: LogEnd
    /// The term in which the member acknowledged that entry.
    public var acknowledgedIn: Term
    /// The last term in which the member voted for the sender; zero for none.
    public var votedIn: Term

    public init(acknowledged: LogEnd = LogEnd(.zero, .zero), acknowledgedIn: Term = .zero, votedIn: Term = .zero) {
        self.acknowledged = acknowledged
        self.acknowledgedIn = acknowledgedIn
        self.votedIn = votedIn
    }
}
