public import MVCC
public import Registries

/// The permissions of principals. What no rule here allows is denied. While authentication is off, everything is allowed.
extension AuthStore {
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

    /// Like ``readableRanges(_:)``, for the keys of the registries.
    public func readableRangesOfRegistries(_ principal: Principal?) throws(AuthError) -> [KeyRange] {
        var ranges = [KeyRange.prefix(SystemKeyspace.prefix)]
        let rejection = evaluate(principal) { user in
            ranges = KeyCoverage(user.names.flatMap { self[$0]?.readableOfRegistries.ranges ?? [] }).ranges
            return true
        }
        if let rejection { throw rejection }
        return ranges
    }

    /// The error if the principal may not change these keys: all of them must be writable.
    public func writeError(_ keys: [[UInt8]], _ principal: Principal?) -> AuthError? {
        evaluate(principal) { user in keys.allSatisfy { user.permits(.writes(KeyRange(key: $0))) } }
    }

    /// The error if the principal may not see the names of a lease's keys: all of them outside the registries must be readable.
    public func readError(keysOf lease: LeaseID, _ attached: LeasedKeys, _ principal: Principal?) -> AuthError? {
        evaluate(principal) { $0.coversOwnKeys(of: lease, attached, writing: false) }
    }

    /// The error if the principal may not see the names of these keys.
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
        guard attached.count(of: lease) > 0 else { return nil }
        // A lease with only registry keys, such as locks, is checked at the current revision. Otherwise every lock
        // holder would need a new login after each change of a user.
        let current = attached.hasOwnKeys(lease) ? principal : principal.map { Principal($0.user, at: revision) }
        return evaluate(current) { user in
            user.coversOwnKeys(of: lease, attached, writing: true)
                && user.coversRegistryKeys(of: lease, attached) { usableRegistry(of: $0, user) }
        }
    }

    /// The keys of the lock or group that `key` belongs to, if the user may join it; nil otherwise. Joining needs only
    /// the permission for its first key.
    private func usableRegistry(of key: [UInt8], _ user: RolesOfUser) -> KeyRange? {
        key.indices.dropFirst(SystemKeyspace.prefix.count).first { end in
            [0, UInt8(ascii: "/")].contains(key[end]) && user.permits(.writes(KeyRange(key: Array(key[...end]))))
        }.map { .prefix(Array(key[...$0])) }
    }

    /// The error if the principal may not list all leases: the keys of each of them must be readable.
    public func leaseListError(_ attached: LeasedKeys, _ principal: Principal?) -> AuthError? {
        guard adminError(principal) != nil else { return nil }
        if let rejection = anyUserError(principal) { return rejection }
        guard attached.leases.contains(where: attached.hasOwnKeys) else { return nil }
        return evaluate(principal) { user in
            attached.leases.allSatisfy { user.coversOwnKeys(of: $0, attached, writing: false) }
        }
    }

    /// The error if the principal is not root. Without an ``AccessRecord``, the principal's revision does not matter, as in etcd.
    public func adminError(_ principal: Principal?) -> AuthError? {
        guard isEnabled else { return nil }
        guard let principal, !principal.user.isEmpty else { return .userEmpty }
        guard self[principal.user]?.isRoot == true else { return .permissionDenied }
        return record == nil || isCurrent(principal) ? nil : .oldRevision
    }

    /// The error if the principal is not an existing user.
    public func anyUserError(_ principal: Principal?) -> AuthError? {
        guard isEnabled else { return nil }
        guard let principal, !principal.user.isEmpty else { return .userEmpty }
        return hasLifeEnded(principal) ? .permissionDenied : nil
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
    package func evaluate(_ principal: Principal?, _ isPermitted: (RolesOfUser) -> Bool) -> AuthError? {
        guard isEnabled else { return nil }
        guard let principal, principal.revision != .none else { return .userEmpty }
        guard isCurrent(principal) else { return .oldRevision }
        let place = place(of: principal.user)
        guard place < users.count, users[place].name == principal.user else { return .permissionDenied }
        return users[place].isRoot || isPermitted(RolesOfUser(names: users[place].roles, all: roles))
            ? nil : .permissionDenied
    }
}

extension LeasedKeys {
    /// Whether the lease has keys outside the registries.
    fileprivate func hasOwnKeys(_ lease: LeaseID) -> Bool {
        count(of: lease) > count(of: lease, in: SystemKeyspace.range)
    }
}
