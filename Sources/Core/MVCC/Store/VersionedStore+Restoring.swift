/// Creates a store that continues another one.
extension VersionedStore {
    /// The highest revision that a snapshot may have.
    public static let revisionMax = SnapshotFormat.numberMax

    /// Creates a store with the keys of `view` at a later revision. The listed changes are made at that revision,
    /// and earlier revisions cannot be read.
    public init(
        goingOnFrom view: StoreView, at revision: Revision, deleting keys: [[UInt8]], putting puts: [PutOperation] = []
    ) {
        var before = view
        before.revision = Revision(revision.number - 1)
        var store = VersionedStore(before)
        var unlimited = Int.max
        _ = store.delete(keys, putting: puts, budget: &unlimited)
        var after = store.view
        // Set it also if none of the keys existed.
        after.revision = revision
        after.users.compact(to: revision)
        after.system.compact(to: revision)
        self.init(after)
        while !sweep(budget: .max) {}
    }
}
