#if Mutations
    internal import Mutations
#endif

public import MVCC

/// The permissions of principals. What no rule here allows is denied. While authentication is off, everything is allowed.
extension AuthStore {
    /// The error if a command is not permitted; nil otherwise. `attachedKeys` returns the keys that are attached to a lease.
    func rejection(
        of command: Command, by principal: Principal?, attachedKeys: (LeaseID) -> [[UInt8]]
    ) -> AuthError? {
        guard isEnabled else { return nil }
        switch command.requirement {
        case .membership: return nil
        case .administration: return adminError(principal)
        case .effects:
            return evaluate(principal) { user in command.allEffects { user.permits($0, attachedKeys) } }
        }
    }

    /// The error if the principal may not read the keys of a range, or their changes.
    public func readError(_ range: KeyRange, _ principal: Principal?) -> AuthError? {
        evaluate(principal) { $0.permits(.reads(range)) || mayTakeLock(ofEntry: range, $0) }
    }

    /// A holder watches its entry, in order to notice a deletion. So the permission to take a lock includes reading single entries of it.
    private func mayTakeLock(ofEntry range: KeyRange, _ user: RolesOfUser) -> Bool {
        guard range.isSingleKey, let (queue, token) = FencedLockQueue.place(ofKey: range.key) else { return false }
        return queue.key(of: token) == range.key && user.permits(.writes(KeyRange(key: queue.prefix)))
    }

    /// The keys outside the registries that the principal may read, as ascending ranges with an end and with gaps between them.
    public func readableRanges(_ principal: Principal?) throws(AuthError) -> [KeyRange] {
        var ranges = [KeyRange.all]
        let rejection = evaluate(principal) { user in
            ranges = KeyCoverage(user.names.flatMap { self[$0]?.readable.ranges ?? [] }).ranges
            return true
        }
        if let rejection { throw rejection }
        return ranges
    }

    /// The same for the keys of the registries.
    public func readableRangesOfRegistries(_ principal: Principal?) throws(AuthError) -> [KeyRange] {
        var ranges = [KeyRange.prefix(SystemKeyspace.prefix)]
        let rejection = evaluate(principal) { user in
            ranges = KeyCoverage(user.names.flatMap { self[$0]?.readableOfRegistries.ranges ?? [] }).ranges
            return true
        }
        if let rejection { throw rejection }
        return ranges
    }

    /// The error if the principal may not execute a transaction that only reads.
    public func readError(_ transaction: Transaction, _ principal: Principal?) -> AuthError? {
        evaluate(principal) { user in transaction.allEffects { user.permits($0) } }
    }

    /// The error if the principal may not change these keys: all of them must be writable.
    public func writeError(_ keys: [[UInt8]], _ principal: Principal?) -> AuthError? {
        evaluate(principal) { user in keys.allSatisfy { user.permits(.writes(KeyRange(key: $0))) } }
    }

    /// The error if the principal may not see the names of a lease's keys: all of them must be readable.
    public func readError(attachedKeys: [[UInt8]], _ principal: Principal?) -> AuthError? {
        evaluate(principal) { user in
            attachedKeys.allSatisfy { user.permits(.reads(KeyRange(key: $0))) }
        }
    }

    /// The error if the principal may not renew a lease. All keys that are attached to it must be writable,
    /// because a renewal determines how long they exist. As in etcd, changes of users and roles since the authentication of the principal matter only
    /// for these permissions.
    public func renewalError(_ lease: LeaseID, _ attached: LeasedKeys, _ principal: Principal?) -> AuthError? {
        guard adminError(principal) != nil else { return nil }
        if let rejection = anyUserError(principal) { return rejection }
        let keys = attached.keys(of: lease).filter { !ClaimName.isFollower($0) && !LockName.isCandidate($0) }
        guard !keys.isEmpty else { return nil }
        // The holders of locks need no new login after each change of a user.
        let current =
            keys.allSatisfy(SystemKeyspace.contains) ? principal.map { Principal($0.user, at: revision) } : principal
        return evaluate(current) { user in
            keys.allSatisfy { user.permits(.writes(KeyRange(key: $0))) || mayUseRegistry(of: $0, user) }
        }
    }

    /// A permission for the first key of a lock or group is enough to get an entry there.
    private func mayUseRegistry(of key: [UInt8], _ user: RolesOfUser) -> Bool {
        SystemKeyspace.contains(key)
            && key.indices.dropFirst(SystemKeyspace.prefix.count).contains { end in
                [0, UInt8(ascii: "/")].contains(key[end]) && user.permits(.writes(KeyRange(key: Array(key[...end]))))
            }
    }

    /// The error if the principal may not list all leases: the keys of each of them must be readable.
    public func leaseListError(_ attached: LeasedKeys, _ principal: Principal?) -> AuthError? {
        guard adminError(principal) != nil else { return nil }
        if let rejection = anyUserError(principal) { return rejection }
        for lease in attached.leases {
            let keys = Self.ownKeys(of: lease, attached)
            if !keys.isEmpty, let rejection = readError(attachedKeys: keys, principal) { return rejection }
        }
        return nil
    }

    /// The keys that clients attached to a lease, without those of registries.
    private static func ownKeys(of lease: LeaseID, _ attached: LeasedKeys) -> [[UInt8]] {
        attached.keys(of: lease).filter { !SystemKeyspace.contains($0) }
    }

    /// The error if the principal is not root. As in etcd, the principal's revision does not matter: the user must be root now.
    public func adminError(_ principal: Principal?) -> AuthError? {
        guard isEnabled else { return nil }
        guard let principal, !principal.user.isEmpty else { return .userEmpty }
        return self[principal.user]?.isRoot == true ? nil : .permissionDenied
    }

    /// The error if the principal is not an existing user.
    public func anyUserError(_ principal: Principal?) -> AuthError? {
        guard isEnabled else { return nil }
        guard let principal, !principal.user.isEmpty else { return .userEmpty }
        return self[principal.user] == nil ? .permissionDenied : nil
    }

    /// The error if the principal may not see the roles of a user. Root may see all roles, and each user its own.
    public func visibilityError(_ user: UserName, _ principal: Principal?) -> AuthError? {
        guard let rejection = adminError(principal) else { return nil }
        return user == (principal?.user ?? UserName("")) ? nil : rejection
    }

    /// The error if the principal may not see the permissions of a role. Root may see all permissions, and each user those of its own roles.
    public func visibilityError(_ role: RoleName, _ principal: Principal?) -> AuthError? {
        guard let rejection = adminError(principal) else { return nil }
        guard let principal, let user = self[principal.user] else { return rejection }
        return user.roles.contains(role) ? nil : rejection
    }

    // MARK: Rules

    @inline(__always)
    private func evaluate(_ principal: Principal?, _ isPermitted: (RolesOfUser) -> Bool) -> AuthError? {
        guard isEnabled else { return nil }
        guard let principal, principal.revision != .none else { return .userEmpty }
        guard isCurrent(principal) else { return .oldRevision }
        let place = place(of: principal.user)
        guard place < users.count, users[place].name == principal.user else { return .permissionDenied }
        return users[place].isRoot || isPermitted(RolesOfUser(names: users[place].roles, all: roles))
            ? nil : .permissionDenied
    }

    /// Whether users and roles are unchanged since the principal was authenticated.
    private func isCurrent(_ principal: Principal) -> Bool {
        let isCurrent = principal.revision >= revision
        #if Mutations
            if !isCurrent, hasMutation(.checksPermissionsByOldRevision) { return true }
        #endif
        return isCurrent
    }
}
