internal import MVCC
package import Registries

/// Merges users and roles from another store, in a restore, a mirror or a takeover. No credential that has ended
/// becomes valid again.
extension AuthStore {
    /// A revoked key is never valid again, at any site.
    package mutating func addRevocations(of other: AuthStore) {
        guard let keys = other.record?.revokedKeys, keys.keys.contains(where: { record?.revokedKeys[$0] == nil })
        else { return }
        if record == nil { record = AccessRecord(validSince: revision) }
        record?.revokedKeys.merge(keys, uniquingKeysWith: max)
        revision = revision.next
    }

    /// Invalidates all logins. Call this when the revision no longer continues the one at which they were issued.
    package mutating func outdateLogins() {
        let revision = revision
        record?.outdateLogins(before: revision)
    }

    /// Copies the users and roles of a mirror's first site. Logins that are valid there stay valid.
    package mutating func follow(_ first: AuthStore) {
        let own = self
        self = first
        (revision, tokens) = (max(first.revision, own.revision.next), own.tokens)
        var followed = first.record ?? AccessRecord(validSince: .none)
        let known = own.record ?? AccessRecord(validSince: own.revision)
        followed.validSince = known.validSince
        followed.revokedKeys.merge(known.revokedKeys, uniquingKeysWith: max)
        for user in users {
            let (name, life) = (user.name, known[user.name])
            let isSame = own[name] != nil && life.certificatesAfter == followed[name].certificatesAfter
            followed[name].since = isSame ? life.since : revision
            followed[name].passwordSince =
                isSame && own[name]?.credential == user.credential ? life.passwordSince : revision
        }
        record = followed
        for user in own.users where hasEnded(Principal(user.name, at: own.revision)) { tokens.removeAll(of: user.name) }
    }

    /// This store plus the certificate revocations of a later store of the same history; nil if that has no further
    /// ones.
    public func withRevocations(of later: AuthStore) -> AuthStore? {
        var changed = self
        changed.addRevocations(of: later)
        return changed.revision == revision ? nil : changed
    }

    /// This store without the access that a later one of its history lacks; nil if it lacks none.
    ///
    /// The result depends only on what was taken away. So members agree although their later files end at different changes that add access.
    public func limited(by later: AuthStore) -> AuthStore? {
        // Without authentication every client could do everything.
        let (allowed, isOn) = (!isEnabled && later.isEnabled ? later : self, isEnabled || later.isEnabled)
        var limited = AuthStore()
        (limited.isEnabled, limited.revision) = (isOn, revision.next)
        limited.roles = allowed.roles.compactMap { role in later[role.name].map(role.limited) }
        limited.users = allowed.users.compactMap { user in
            // Root can be deleted while authentication is off. Without it nobody could manage the restored cluster.
            let isOperator = isOn && user.name == .root
            guard let now = later[user.name] ?? (isOperator ? user : nil) else { return nil }
            let roles = user.roles.filter { now.roles.contains($0) || (isOperator && $0 == .root) }
            return AuthUser(user.name, now.credential, roles: roles)
        }
        limited.countRecordBytes()
        limited.record = later.record.map { limitedRecord(by: $0, for: limited.users) } ?? record
        limited.outdateLogins()
        let hasSameCertificates =
            limited.revokedCount == revokedCount
            && users.allSatisfy { certificatesAfter(of: $0.name) == limited.certificatesAfter(of: $0.name) }
        let isSame = (limited.isEnabled, limited.users, limited.roles) == (isEnabled, users, roles)
        return isSame && hasSameCertificates ? nil : limited
    }

    package mutating func rebase(from first: AuthStore, onto other: AuthStore) {
        let last = self
        users = other.users.compactMap { user in
            guard let old = first[user.name] else { return user }
            guard let now = last[user.name] else { return nil }
            return AuthUser(
                user.name, now.credential == old.credential ? user.credential : now.credential,
                roles: user.roles.filter { now.roles.contains($0) || !old.roles.contains($0) })
        }
        roles = other.roles.compactMap { [nil, last[$0.name]].contains(first[$0.name]) ? $0 : last[$0.name] }
        countRecordBytes()
    }

    /// This store of a first site, with the passwords that its second site has set since it got the `previous` one.
    package func keepingPasswords(of second: AuthStore, setSince previous: AuthStore) -> AuthStore {
        var changed = self
        changed.users = users.map { user in
            guard previous[user.name]?.credential == user.credential, let own = second[user.name] else { return user }
            return AuthUser(user.name, own.credential, roles: user.roles)
        }
        changed.countRecordBytes()
        return changed
    }

    /// When the user's name was last deleted. It changes when a name is deleted and added again.
    package func certificatesAfter(of user: UserName) -> UInt64 { record?[user].certificatesAfter ?? 0 }

    private func limitedRecord(by later: AccessRecord, for kept: [AuthUser]) -> AccessRecord {
        var limited = later
        limited.lives = [:]
        limited.revokedKeys.merge(record?.revokedKeys ?? [:], uniquingKeysWith: max)
        for user in kept {
            let (life, own) = (later[user.name], record?[user.name] ?? AccessRecord.Life())
            limited[user.name] = own
            guard life.certificatesAfter > own.certificatesAfter else { continue }
            limited[user.name] = .init(certificatesAfter: life.certificatesAfter, accepted: life.accepted)
        }
        // A user that was deleted and added again after the backup is not restored, but its deletion is recorded.
        let names = Set(kept.map(\.name))
        for (user, life) in later.lives.sorted(by: { $0.key < $1.key })
        where life.certificatesAfter > 0 && !names.contains(user) {
            limited.endLife(of: user, atUnixSeconds: life.certificatesAfter)
        }
        // A store of another history may lack these deletions.
        for (user, time) in record?.deletions.sorted(by: { $0.key < $1.key }) ?? []
        where !names.contains(user) && time > limited.deletions[user] ?? 0 {
            limited.endLife(of: user, atUnixSeconds: time)
        }
        return limited
    }
}

extension AuthRole {
    /// The role with what both permit.
    fileprivate func limited(by later: AuthRole) -> AuthRole {
        let lasting = Set(later.permissions)
        guard !permissions.allSatisfy(lasting.contains) else { return self }
        var kept: [KeyRange: KeyPermission.Access] = [:]
        for permission in permissions {
            let parts = lasting.contains(permission) ? [permission] : later.permissions.compactMap(permission.overlap)
            for part in parts {
                kept[part.range] = kept[part.range].map { $0 == part.access ? $0 : .readWrite } ?? part.access
            }
        }
        let ordered = kept.map { KeyPermission($0.value, $0.key) }.sorted { one, other in
            one.range.key == other.range.key
                ? KeyRange.precedes(one.range.end, other.range.end) : KeyRange.precedes(one.range.key, other.range.key)
        }
        return AuthRole(name, permissions: Array(ordered.prefix(AuthLimits.permissionsPerRoleMax)))
    }
}

extension KeyPermission {
    /// What both permit; nil if that is nothing.
    fileprivate func overlap(_ other: KeyPermission) -> KeyPermission? {
        guard access == other.access || access == .readWrite || other.access == .readWrite else { return nil }
        let (single, rest) = range.isSingleKey ? (range, other.range) : (other.range, range)
        var both = single.isSingleKey ? (rest.contains(single.key) ? single : nil) : range.overlap(other.range)
        // Only a permission that begins among the keys of registries covers those.
        if let found = both, SystemKeyspace.contains(found.key),
            ![single.key, rest.key].allSatisfy(SystemKeyspace.contains)
        {
            both = found.isSingleKey ? nil : found.overlap(.from(KeyRange.prefix(SystemKeyspace.prefix).end))
        }
        return both.map { KeyPermission(access == .readWrite ? other.access : access, $0) }
    }
}
