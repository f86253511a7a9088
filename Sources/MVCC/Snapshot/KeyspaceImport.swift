/// Builds the users' keys of a store from their versions, in the order in which these were written.
public struct KeyspaceImport: Sendable {
    private(set) var keyspace = Keyspace()
    /// The registries' keys. Only a mirror has any, and only ``view`` contains them.
    private var system = Keyspace()
    /// The revision and order of the last version.
    public private(set) var last: (revision: Int64, order: UInt32) = (0, .max)

    /// - Parameter compacted: versions that no read at this revision or later can see are dropped.
    public init(compacted: Revision) {
        (keyspace.floor, keyspace.intactFrom) = (compacted, compacted)
        (system.floor, system.intactFrom) = (compacted, compacted)
    }

    /// Continues an import from its ``view``, and the position of its ``last`` version.
    public init(resuming view: StoreView, after last: (revision: Int64, order: UInt32)) {
        (keyspace, system) = (view.users, view.system)
        self.last = last
    }

    /// A store with the versions so far. Its last revision may be incomplete.
    public var view: StoreView {
        StoreView(revision: max(.initial, keyspace.floor, Revision(last.revision)), users: keyspace, system: system)
    }

    /// Drops the versions that no read at this revision or later can see. ``sweep(budget:)`` frees their memory.
    public mutating func compact(to revision: Revision) {
        if revision > keyspace.floor { keyspace.compact(to: revision) }
        if revision > system.floor { system.compact(to: revision) }
    }

    /// See ``VersionedStore/sweep(budget:)``.
    public mutating func sweep(budget: Int) -> Bool {
        _ = system.sweep(keyspace.sweep(budget))
        return keyspace.sweep == nil && system.sweep == nil
    }

    /// Adds the next version. Returns false if it is out of order, or one that no store can have.
    public mutating func add(_ version: StoredVersion) -> Bool { version.isValid && addToItsKeyspace(version) }

    /// The same, but it may also be a version of a registry's key.
    public mutating func addToItsKeyspace(_ version: StoredVersion) -> Bool {
        let position = (version.keyValue.modified.number, version.order)
        guard version.isValidInItsKeyspace, last < position else { return false }
        last = position
        insert(version)
        return true
    }

    /// Adds a key whose last change is at or before the compacted revision, in any order. Does nothing for other versions, or if the key is known.
    public mutating func fill(_ version: StoredVersion) {
        let key = version.keyValue.key
        guard version.isValidInItsKeyspace, !version.isDeletion, version.keyValue.modified <= keyspace.floor,
            view.versions(of: key, through: view.revision, atMost: 1).isEmpty
        else { return }
        insert(version)
    }

    private mutating func insert(_ version: StoredVersion) {
        let (key, new) = (version.keyValue.key, version.keyValue)
        let record =
            version.isDeletion
            ? .tombstone(modified: new.modified.number, order: version.order)
            : VersionRecord(
                value: new.value, created: new.created.number, modified: new.modified.number, version: new.version,
                lease: new.lease.rawValue, order: version.order)
        if SystemKeyspace.contains(key) {
            key.withUnsafeBytes { system.import(record, of: $0) }
        } else {
            key.withUnsafeBytes { keyspace.import(record, of: $0) }
        }
    }

    /// Removes keys from their leases if these do not exist. Returns the number of such keys.
    public mutating func detachKeys(unless leaseExists: (LeaseID) -> Bool) -> Int {
        var keys: [[UInt8]] = []
        keyspace.forEachLeasedKey { key, lease in if !leaseExists(lease) { keys.append(key) } }
        for key in keys {
            guard var record = keyspace.current(key) else { continue }
            keyspace.liveSize.add(record, keyBytes: key.count, sign: -1, isLive: true)
            record.lease = LeaseID.none.rawValue
            keyspace.liveSize.add(record, keyBytes: key.count, isLive: true)
            key.withUnsafeBytes { _ = keyspace.live.upsert(.before($0)) { _ in record } }
        }
        return keys.count
    }
}

extension StoreView {
    /// This store with the registries' keys only.
    public var withoutUsersKeys: StoreView { StoreView(revision: revision, users: Keyspace(), system: system) }

    /// A store without any keys, and without a history of the registries before `revision`.
    public init(emptyAt revision: Revision) {
        var system = Keyspace()
        (system.floor, system.intactFrom) = (revision, revision)
        self.init(revision: revision, users: Keyspace(), system: system)
    }

    /// This store at a later revision, with other users' keys. Nil if anything in either is newer than `revision`.
    public func withUsersKeys(_ keys: KeyspaceImport, at revision: Revision) -> StoreView? {
        guard max(self.revision, keys.keyspace.floor, Revision(keys.last.revision)) <= revision else { return nil }
        return StoreView(revision: revision, users: keys.keyspace, system: system)
    }

    /// Finds the keys of all leases. This reads every key.
    public func leasedKeys() -> LeasedKeys {
        var leased = LeasedKeys()
        for keyspace in [users, system] { keyspace.forEachLeasedKey { leased.attach($0, to: $1) } }
        return leased
    }
}

extension Keyspace {
    /// Makes a version or tombstone the newest of its key. Keeps only what a sweep would keep: see ``isReachable(_:_:next:at:)``.
    fileprivate mutating func `import`(_ record: VersionRecord, of key: UnsafeRawBufferPointer) {
        let previous = record.isTombstone ? live.remove(.before(key)) : live.upsert(.before(key)) { _ in record }
        if !record.isTombstone { liveSize.add(record, keyBytes: key.count, isLive: true) }
        if let previous {
            liveSize.add(previous, keyBytes: key.count, sign: -1, isLive: true)
            if record.modified > floor.number { remember(key, previous) }
        }
        guard record.modified >= floor.number else { return }
        changes.note(key, at: record.modified, order: record.order)
        if record.isTombstone { remember(key, record) }
    }

    fileprivate func forEachLeasedKey(_ visit: ([UInt8], LeaseID) -> Void) {
        var cursor = TreeCursor(live)
        while !cursor.isAtEnd {
            let lease = LeaseID(cursor.record.lease)
            if lease != .none { visit(cursor.key, lease) }
            cursor.advance()
        }
    }
}
