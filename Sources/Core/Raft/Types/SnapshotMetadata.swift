/// The prefix of the log that a snapshot replaces.
public struct SnapshotMetadata: Hashable, Sendable {
    /// The index of the last entry that the snapshot includes.
    public var index: LogIndex
    /// The term of that entry.
    public var term: Term
    /// The stamp of that entry.
    public var stamp: ClusterTime
    /// The latest configuration at or below `index`, which may be joint.
    public var configuration: Configuration

    public init(index: LogIndex, term: Term, stamp: ClusterTime, configuration: Configuration) {
        self.index = index
        self.term = term
        self.stamp = stamp
        self.configuration = configuration
    }
}
