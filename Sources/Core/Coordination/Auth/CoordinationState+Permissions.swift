internal import MVCC
internal import OldRules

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
        checkedPermissions = CheckedPermissions()
    }

    /// The keys that are attached to a lease determine the permissions for it.
    @inline(never)
    private mutating func checkPermissions(_ envelope: inout CommandEnvelope) -> AuthError? {
        let command = envelope.conditions.fences.isEmpty ? envelope.command : envelope.nested
        let user = envelope.principal?.user
        // A command over budget is not executed. Skip the check of its leases and stand-ins, which would be expensive
        // too.
        let isOverBudget = envelope.command.hasCostlyTransaction && exceedsBudget(envelope.command)
        var checked: Set<LeaseID> = []
        // The first lease that fails ends the check.
        func mayUse(_ lease: LeaseID, _ roles: RolesOfUser) -> Bool {
            isOverBudget || leases.attached.count(of: lease) == 0 || !checked.insert(lease).inserted
                || (roles.coversOwnKeys(of: lease, leases.attached, writing: true)
                    && roles.coversRegistryKeys(of: lease, leases.attached) && mayEndClaims(of: lease, user, roles))
        }
        if let rejection = auth.rejection(of: command, by: envelope.principal, mayUse: mayUse) { return rejection }
        guard lockTable.standInCount > 0, !isOverBudget else { return nil }
        for lease in leasesBroken(byDeletionsOf: envelope.command) {
            let rejection = auth.rejection(of: .breakLease(lease), by: envelope.principal, mayUse: mayUse)
            if rejection != nil { return rejection }
        }
        return nil
    }

    /// Only those who may change a namespace's rules may end the claim of another user by its lease.
    private func mayEndClaims(of lease: LeaseID, _ user: UserName?, _ roles: RolesOfUser) -> Bool {
        guard allows(.leasesOfOwners) else { return true }
        return leases.attached.allKeys(of: lease, in: Self.claims) { key in
            guard let name = ClaimName(claimKey: key) else { return KeyRange(key: key) }
            guard let rules = view.get(ClaimName.namespaceKey(name.namespace)),
                UniqueNamespace(rules.value).ownersAreUsers, !roles.permits(.writes(KeyRange(key: rules.key)))
            else { return .prefix(Array(key.dropLast(name.value.count))) }
            return view.get(key).flatMap(Claim.init)?.record.owner == user?.utf8 ? KeyRange(key: key) : nil
        }
    }

    static let claims = KeyRange.prefix(ClaimName.root + Array("c/".utf8))
}
