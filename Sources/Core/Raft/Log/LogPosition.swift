/// Index, term and stamp of an entry: what the log keeps of the last entry that it dropped.
public struct LogPosition: Hashable, Sendable {
    public var index: LogIndex
    public var term: Term
    public var stamp: ClusterTime

    public init(index: LogIndex, term: Term, stamp: ClusterTime) {
        self.index = index
        self.term = term
        self.stamp = stamp
    }
}
