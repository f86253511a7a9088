/// Builds a keyspace from keys and versions in order. Rejects data that no encoder writes.
struct KeyspaceBuilder: Sendable {
    private let revision: Int64
    private let isSystem: Bool
    private var live = TreeBuilder(versions: false)
    private var history = TreeBuilder(versions: true)
    private var keyspace = Keyspace()
    private(set) var leased = LeasedKeys()
    private var key: [UInt8] = []
    /// The newest version of the key so far. It belongs to the history only if another version follows.
    private var newest: VersionRecord?

    /// `leased` contains the attached keys of the previous keyspaces.
    init(revision: Int64, floor: Int64, isSystem: Bool, leased: LeasedKeys = LeasedKeys()) {
        self.leased = leased
        self.revision = revision
        self.isSystem = isSystem
        keyspace.floor = Revision(floor)
        keyspace.intactFrom = Revision(floor)
    }

    /// Starts a key. Returns false if it is out of order or in the other keyspace, or if the previous key has no version.
    mutating func begin(_ next: [UInt8]) -> Bool {
        guard !next.isEmpty, SystemKeyspace.contains(next) == isSystem, key.isEmpty || newest != nil else {
            return false
        }
        guard KeyRange.precedes(key, next) else { return false }
        endKey()
        key = next
        return true
    }

    /// Adds a version to the key. Returns false if it is out of order or inconsistent.
    mutating func add(_ record: VersionRecord) -> Bool {
        guard !key.isEmpty, record.modified >= 1, record.modified <= revision else { return false }
        guard record.isTombstone || (record.created >= 1 && record.created <= record.modified) else { return false }
        if let newest {
            guard (newest.modified, newest.order) < (record.modified, record.order) else { return false }
            remember(newest)
        }
        newest = record
        if record.modified >= keyspace.floor.number {
            key.withUnsafeBytes { keyspace.changes.note($0, at: record.modified, order: record.order) }
        }
        return true
    }

    /// Returns the keyspace, or nil if its last key has no version.
    mutating func finish() -> Keyspace? {
        guard key.isEmpty || newest != nil else { return nil }
        endKey()
        keyspace.live = live.finish()
        keyspace.history = history.finish()
        return keyspace
    }

    private mutating func endKey() {
        guard let record = newest else { return }
        newest = nil
        guard !record.isTombstone else {
            remember(record)
            return
        }
        keyspace.liveSize.add(record, keyBytes: key.count, isLive: true)
        leased.attach(key, to: LeaseID(record.lease))
        key.withUnsafeBytes { live.append(.before($0), record) }
    }

    private mutating func remember(_ record: VersionRecord) {
        keyspace.historySize.add(record, keyBytes: key.count, isLive: false)
        key.withUnsafeBytes { history.append(record.position(of: $0), record) }
    }
}
