#if Mutations
    internal import Mutations
#endif

internal import MVCC

/// Checks the permissions for an entry before it is applied.
extension CoordinationState {
    /// Nil if the command may be applied. Authentication must be on. The envelope is `inout` only to prevent a copy.
    mutating func denial(of envelope: inout CommandEnvelope) -> AuthError? {
        guard envelope.conditions.fences.isEmpty, let principal = envelope.principal,
            principal.revision >= auth.revision, principal.revision != .none, lockTable.standInCount == 0
        else { return checkPermissions(&envelope) }
        if checkedPermissions.allows(envelope.command, by: principal.user) { return nil }
        if let denial = checkPermissions(&envelope) { return denial }
        cachePermission(for: envelope.command, by: principal)
        return nil
    }

    /// Caches the range around the first key that a permitted command writes.
    @inline(never)
    private mutating func cachePermission(for command: Command, by principal: Principal) {
        var written: [UInt8]?
        _ = command.writesOnly { key, _ in
            written = key
            return false
        }
        guard let key = written, !SystemKeyspace.contains(key), !checkedPermissions.has(key, of: principal.user),
            let range = auth.writableRange(around: key, of: principal.user)
        else { return }
        checkedPermissions.note(principal.user, mayWrite: range, isReadable: auth.readError(range, principal) == nil)
    }

    /// Call this when users or roles may have changed.
    mutating func forgetPermissions() {
        #if Mutations
            if auth.isEnabled, hasMutation(.keepsRevokedPermission) { return }
        #endif
        checkedPermissions = CheckedPermissions()
    }

    /// The keys that are attached to a lease determine the permissions for it.
    @inline(never)
    private mutating func checkPermissions(_ envelope: inout CommandEnvelope) -> AuthError? {
        let command = envelope.conditions.fences.isEmpty ? envelope.command : envelope.nested
        let user = envelope.principal?.user
        func attachedKeys(_ lease: LeaseID) -> [[UInt8]] {
            let keys = leases.attached.keys(of: lease).filter { !ClaimName.isFollower($0) && !LockName.isCandidate($0) }
            return allows(.leasesOfOwners) ? keys + keys.compactMap { rulesKey(protecting: $0, from: user) } : keys
        }
        if let rejection = auth.rejection(of: command, by: envelope.principal, attachedKeys: attachedKeys) {
            return rejection
        }
        for lease in leasesBroken(byDeletionsOf: envelope.command) {
            let rejection = auth.rejection(of: .breakLease(lease), by: envelope.principal, attachedKeys: attachedKeys)
            if rejection != nil { return rejection }
        }
        return nil
    }

    /// Only those who may change a namespace's rules may end the claim of another user by its lease.
    private func rulesKey(protecting key: [UInt8], from user: UserName?) -> [UInt8]? {
        guard let name = ClaimName(claimKey: key), let rules = view.get(ClaimName.namespaceKey(name.namespace)),
            UniqueNamespace(rules.value).ownersAreUsers, view.get(key).flatMap(Claim.init)?.record.owner != user?.utf8
        else { return nil }
        return rules.key
    }
}
