/// Builds the users' keys of a store from their versions, in the order in which these were written.
public struct KeyspaceImport: Sendable {
    private(set) var keyspace: Keyspace
    /// The registries' keys. Only a mirror has any, and only ``view`` contains them.
    private var system: Keyspace
    /// The revision and order of the last version.
    public private(set) var last: (revision: Int64, order: UInt32) = (0, .max)

    /// - Parameter compacted: versions that no read at this revision or later can see are dropped.
    public init(compacted: Revision) {
        (keyspace, system) = (Keyspace(floor: compacted), Keyspace(floor: compacted))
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

    /// Like ``add(_:)``, but the version may also be of a registry's key.
    public mutating func addToItsKeyspace(_ version: StoredVersion) -> Bool {
        let position = (version.keyValue.modified.number, version.order)
        guard version.isValidInItsKeyspace, last < position else { return false }
        last = position
        insert(version)
        return true
    }

    /// Adds a key whose last change is at or before the compacted revision, in any order. Returns false for other versions, or if the key is known.
    @discardableResult
    public mutating func fill(_ version: StoredVersion) -> Bool {
        let key = version.keyValue.key
        guard version.isValidInItsKeyspace, !version.isDeletion, version.keyValue.modified <= keyspace.floor,
            view.versions(of: key, through: view.revision, atMost: 1).isEmpty
        else { return false }
        insert(version)
        return true
    }

    /// Adds a version of a registry's key that has the revision and order of the user's version which was just added or filled.
    public mutating func addBeside(_ version: StoredVersion) {
        guard version.isValidInItsKeyspace, SystemKeyspace.contains(version.keyValue.key) else { return }
        insert(version)
    }

    private mutating func insert(_ version: StoredVersion) {
        if SystemKeyspace.contains(version.keyValue.key) { system.import(version) } else { keyspace.import(version) }
    }

    /// Removes keys from their leases if these do not exist. Returns the number of such keys.
    public mutating func detachKeys(unless leaseExists: (LeaseID) -> Bool) -> Int {
        var detached: [VersionID] = []
        keyspace.forEachLeasedKey { if !leaseExists(LeaseID($0.lease)) { detached.append($0.id) } }
        for id in detached {
            keyspace.liveSize.add(keyspace.versions.layout(ofNewest: id), sign: -1)
            keyspace.versions.clearLease(of: id)
            keyspace.liveSize.add(keyspace.versions.layout(ofNewest: id))
        }
        return detached.count
    }
}

extension StoreView {
    /// This store with the registries' keys only.
    public var withoutUsersKeys: StoreView { StoreView(revision: revision, users: Keyspace(), system: system) }

    /// A store without any keys, and without a history of the registries before `revision`.
    public init(emptyAt revision: Revision) {
        self.init(revision: revision, users: Keyspace(), system: Keyspace(floor: revision))
    }

    /// This store at a later revision, with other users' keys. Nil if anything in either is newer than `revision`.
    public func withUsersKeys(_ keys: KeyspaceImport, at revision: Revision) -> StoreView? {
        guard max(self.revision, keys.keyspace.floor, Revision(keys.last.revision)) <= revision else { return nil }
        return StoreView(revision: revision, users: keys.keyspace, system: system)
    }

    /// Finds the keys of all leases. This reads every key.
    public func leasedKeys() -> LeasedKeys {
        var leased = LeasedKeys()
        for keyspace in [users, system] { keyspace.forEachLeasedKey { leased.attach($0.key, to: LeaseID($0.lease)) } }
        return leased
    }
}

extension Keyspace {
    /// Makes a version or tombstone the newest of its key. Keeps only what a sweep would keep.
    fileprivate mutating func `import`(_ version: StoredVersion) {
        let (new, id) = (version.keyValue, versions.nextID)
        var header = VersionHeader.tombstone(modified: new.modified.number, order: version.order)
        if !version.isDeletion {
            (header.created, header.version, header.lease) = (new.created.number, new.version, new.lease.rawValue)
        }
        new.key.withUnsafeBytes { key in
            if let last = version.isDeletion ? makeNextVersionTombstone(key) : makeNextVersionLive(key) {
                header.link = versions.link(after: last.header, last.id)
            }
            let value = version.isDeletion ? [] : new.value
            value.withUnsafeBytes { append(header, key: key, value: $0, shared: value, isLive: !version.isDeletion) }
        }
        guard new.modified <= floor, version.isDeletion || header.link.depth > 0 else { return }
        removeUnreachable(through: id, at: floor.number)
        var budget = 1
        _ = versions.pack(&budget)
    }

    private mutating func makeNextVersionTombstone(_ key: UnsafeRawBufferPointer) -> VersionLayout? {
        if let id = deleted.set(versions.nextID, for: key) { return versions.layout(ofNewest: id) }
        deletedKeyBytes += key.count
        return live.remove(key).map { moveToHistory($0) }
    }

    fileprivate func forEachLeasedKey(_ visit: (VersionRecord) -> Void) {
        guard liveSize.leasedBytes > 0 else { return }
        var cursor = TreeCursor(live)
        while !cursor.isAtEnd {
            let record = versions.newest(cursor.id)
            if record.lease != 0 { visit(record) }
            cursor.advance()
        }
    }
}
