/// A snapshot that this member is receiving.
struct IncomingSnapshot: Hashable, Sendable {
    let metadata: SnapshotMetadata
    /// All bytes before this offset are stored.
    var offset: UInt64 = 0

    /// One leader's snapshots of an index have the same bytes.
    func isOf(_ other: SnapshotMetadata) -> Bool {
        metadata.index == other.index && metadata.term == other.term
    }
}
