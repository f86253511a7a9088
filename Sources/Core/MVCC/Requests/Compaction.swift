/// Removes all versions that reads at `revision` or later cannot see.
public struct Compaction: Hashable, Sendable {
    public var revision: Revision
    /// etcd's flag. It is stored in the entry but has no effect: the versions are unreachable when the response is sent,
    /// and their memory is freed soon after.
    public var physical: Bool

    public init(revision: Revision, physical: Bool = false) {
        self.revision = revision
        self.physical = physical
    }
}
