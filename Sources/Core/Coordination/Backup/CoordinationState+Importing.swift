public import MVCC

/// Separates and joins the parts of a state that etcd has too (keys, leases, users and roles) and those that only Holdfast has.
extension CoordinationState {
    /// This state without the users' keys. It is only fit for being encoded.
    public var withoutUsersKeys: CoordinationState {
        var state = self
        state.replaceStore(with: view.withoutUsersKeys)
        return state
    }

    /// The reverse of ``withoutUsersKeys``. Nil if a key is newer than the state, or names a lease that does not exist.
    public func withUsersKeys(_ keys: KeyspaceImport) -> CoordinationState? {
        guard let view = view.withUsersKeys(keys, at: revision) else { return nil }
        let attached = view.leasedKeys()
        guard attached.leases.allSatisfy({ leases[$0] != nil }) else { return nil }
        var state = self
        state.replaceStore(with: view)
        state.leases.attach(attached)
        state.buildIndexes()
        return state
    }

    /// Removes all keys and request IDs. Sequences stay, and so do the counters of offsets, leases and client IDs,
    /// so that no number is used twice.
    public mutating func removeRegistries(at revision: Revision) {
        replaceStore(with: revision > self.revision ? counters(at: revision) : StoreView(emptyAt: revision))
        leases.attach(LeasedKeys())
        buildIndexes()
        registryHistory = RegistryHistory()
        let issued = operations.issued
        operations = ClientRequestTable()
        operations.issued = issued
    }

    private func counters(at revision: Revision) -> StoreView {
        let sequences = ClaimName.sequenceKey([])
        var others: [[UInt8]] = []
        view.scan(.prefix(SystemKeyspace.prefix)) { key, _ in
            let isCounter = key.starts(with: sequences) || key.elementsEqual(TopicEnd.floorKey)
            if !isCounter, !key.elementsEqual(Topic.deletedKey) { others.append(Array(key)) }
            return true
        }
        let end = TopicEnd.highest(in: view)
        let puts = end > 1 ? [TopicEnd.storingDeleted(end)] : []
        let kept = VersionedStore(goingOnFrom: view, at: view.revision.next, deleting: others, putting: puts).view
        // Advancing to a later revision drops the tombstones.
        let swept = kept.revision < revision ? VersionedStore(goingOnFrom: kept, at: revision, deleting: []).view : kept
        return swept.withoutUsersKeys
    }

    /// Replaces the users' keys, the leases, users and roles by those of an etcd.
    ///
    /// Leases that etcd has ended may still hold locks or names. They are revoked, which takes a revision for each.
    ///
    /// - Returns: the number of keys that were removed from a lease that does not exist; nil if anything is newer than `revision`.
    public mutating func `import`(
        _ keys: KeyspaceImport, at revision: Revision, leases imported: [(id: LeaseID, timeToLive: TimeToLive)],
        auth: AuthStore
    ) -> Int? {
        guard leases.grants <= Self.grantsMax, revision.number <= VersionedStore.revisionMax - Int64(leases.count)
        else { return nil }
        var table = LeaseTable(grants: leases.grants)
        for (id, timeToLive) in imported {
            // A lease that was ours keeps its generation, which is a fencing token, and the milliseconds of its TTL.
            if let ours = leases[id], ours.timeToLive.wholeSeconds == timeToLive.wholeSeconds {
                table.insert(id, ours)
            } else {
                _ = table.grant(id, timeToLive, at: time)
            }
        }
        var keys = keys
        let detached = keys.detachKeys { table[$0] != nil }
        guard let view = view.withUsersKeys(keys, at: revision) else { return nil }
        let attached = view.leasedKeys()
        let ended = attached.leases.filter { table[$0] == nil }.sorted()
        for id in ended { if let lease = leases[id] { table.insert(id, lease) } }
        table.attach(attached)
        replaceStore(with: view)
        // etcd's files have no access record, so keep this cluster's.
        var auth = auth
        auth.record = self.auth.record
        auth.outdateLogins()
        (leases, self.auth) = (table, auth)
        buildIndexes()
        for id in ended {
            var unlimited = Int.max
            _ = revoke(id, at: Place(index: appliedIndex, term: appliedTerm, stamp: time), about: [], &unlimited)
        }
        inheritLocks()
        return detached
    }
}

extension AuthStore {
    /// A store with these users and roles, which must be in ascending order of names. It has no tokens.
    public init(isEnabled: Bool, revision: AuthRevision, users: [AuthUser], roles: [AuthRole]) throws(AuthError) {
        self.init()
        (self.isEnabled, self.revision, self.users, self.roles) = (isEnabled, revision, users, roles)
        countRecordBytes()
        try checkRoom(for: 0)
        let names = users.map(\.name.utf8) + roles.map(\.name.utf8)
        guard names.allSatisfy({ $0.count <= AuthLimits.nameBytesMax }) else { throw .nameTooLong }
        guard users.allSatisfy({ $0.roles.count <= AuthLimits.rolesPerUserMax }) else { throw .tooManyRoles }
        guard roles.allSatisfy({ $0.permissions.count <= AuthLimits.permissionsPerRoleMax }) else {
            throw .tooManyPermissions
        }
        for case .password(let hash) in users.map(\.credential) { try Self.checkHash(hash) }
    }
}
