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

extension StoreView {
    /// The keys as they were before the last revision, each with its revisions, version and lease. The revision before must not be compacted.
    ///
    /// The result is two revisions later, and earlier revisions cannot be read.
    public func undoingLastRevision() -> StoreView {
        let changed = [[1], SystemKeyspace.prefix].flatMap { changedKeys(at: revision, ofKeysLike: $0) }
        let keys = Set(changed).sorted(by: KeyRange.precedes)
        let deleted = VersionedStore(goingOnFrom: self, at: revision.next, deleting: keys).view
        // An older version cannot follow a tombstone, and tombstones stay until a later revision is compacted.
        let swept = VersionedStore(goingOnFrom: deleted, at: deleted.revision.next, deleting: []).view
        var restored = KeyspaceImport(resuming: swept, after: (swept.revision.number, 0))
        for key in keys { if let version = versionBeforeLastRevision(of: key) { restored.fill(version) } }
        return restored.view
    }

    private func versionBeforeLastRevision(of key: [UInt8]) -> StoredVersion? {
        let keyspace = self[keyspaceOf: key]
        guard let newest = keyspace.newest(key) else { return nil }
        let (found, _) = keyspace.versions.search(from: keyspace.versions.layout(ofNewest: newest)) {
            $0.modified >= revision.number
        }
        return found.map {
            StoredVersion($0.header.keyValue(key, keyspace.versions.value(of: $0.id)), order: $0.header.order)
        }
    }
}
