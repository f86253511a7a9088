/// One version of a key with its position among the changes of its revision. A deletion has version 0.
public struct StoredVersion: Hashable, Sendable {
    public var keyValue: KeyValue
    public var order: UInt32

    public init(_ keyValue: KeyValue, order: UInt32) {
        self.keyValue = keyValue
        self.order = order
    }

    public var isDeletion: Bool { keyValue.version == 0 }

    /// Whether the users' keyspace of a store can have this version.
    public var isValid: Bool { isValidInItsKeyspace && !SystemKeyspace.contains(keyValue.key) }

    /// Like ``isValid``, but the version may also be of a registry's key.
    public var isValidInItsKeyspace: Bool {
        let (key, modified) = (keyValue.key, keyValue.modified.number)
        return (1...SnapshotFormat.numberMax).contains(modified) && !key.isEmpty
            && key.count + keyValue.value.count <= SnapshotFormat.lengthMax
            && (0...SnapshotFormat.numberMax).contains(keyValue.version)
            && (isDeletion || (1...modified).contains(keyValue.created.number))
    }
}

/// All readable versions of the users' keys, in the order in which they were written. ``KeyspaceImport`` is the reverse.
///
/// The change log has those from the compaction floor on. Each key may also have one from before, and these are sorted first:
/// 24 bytes for each, of which 8 stay. A copy that is made after ``prepare(budget:)`` shares the order.
public struct VersionsByRevision: Sendable {
    private struct Reference: Sendable {
        var modified: Int64
        var order: UInt32
        var id: VersionID
    }

    private struct Order: RunOrder {
        func precedes(_ a: Reference, _ b: Reference) -> Bool { (a.modified, a.order) < (b.modified, b.order) }
    }

    private let keyspace: Keyspace
    /// The keys whose versions before the floor are still to be found.
    private var trees: [TreeCursor] = []
    private var sorted = SortedRuns(Order())
    /// The versions from before the floor in order, and how many of them were returned.
    private var older: [VersionID] = []
    private var returned = 0
    private var changes: ChangeLog.Cursor

    public init(_ view: StoreView) {
        keyspace = view.users
        if keyspace.floor > .initial { trees = [TreeCursor(keyspace.live), TreeCursor(keyspace.deleted)] }
        changes = ChangeLog.Cursor(keyspace.changes, from: keyspace.floor.number, through: view.revision.number)
    }

    /// Collects or sorts up to `budget` versions. Returns whether all are sorted, and ``next()`` may be called.
    public mutating func prepare(budget: Int) -> Bool {
        for _ in 0..<budget {
            if let last = trees.indices.last {
                if trees[last].isAtEnd { trees.removeLast() } else { collect(from: last) }
            } else if let reference = sorted.next() {
                older.append(reference.id)
            } else {
                sorted = SortedRuns(Order())
                return true
            }
        }
        return false
    }

    public mutating func next() -> StoredVersion? {
        nextRecord().map { StoredVersion($0.keyValue, order: $0.header.order) }
    }

    /// Like ``next()``, without a copy: `body` gets the key and the value separately from the version. Returns false at
    /// the end.
    public mutating func withNext(
        _ body: (StoredVersion, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Void
    ) -> Bool {
        guard let record = nextRecord() else { return false }
        let version = StoredVersion(record.header.keyValue([], []), order: record.header.order)
        record.withKey { key in record.withValue { body(version, key, $0) } }
        return true
    }

    private mutating func nextRecord() -> VersionRecord? {
        while let id = returned < older.count ? older[returned] : changes.next(in: keyspace.changes) {
            returned += 1
            if let record = keyspace.versions[id] { return record }
        }
        return nil
    }

    private mutating func collect(from tree: Int) {
        let (newest, floor) = (keyspace.versions.layout(ofNewest: trees[tree].id), keyspace.floor.number)
        trees[tree].advance()
        let (found, later) = keyspace.versions.search(from: newest) { $0.modified >= floor }
        guard let found, !found.header.isTombstone, later?.header.modified != floor else { return }
        sorted.add(Reference(modified: found.header.modified, order: found.header.order, id: found.id))
    }
}
