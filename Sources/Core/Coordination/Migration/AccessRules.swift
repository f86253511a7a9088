internal import Bytes
internal import MVCC
internal import OldRules

/// The users, roles, quotas and audited ranges of a cluster. They are not keys, so no watch reports their changes.
public struct AccessRules: Hashable, Sendable {
    /// Users and roles, without auth tokens.
    public let auth: AuthStore
    let quotas: [Quota]
    /// The enabled ranges. From ``Feature/accessRecord`` on.
    let audited: [AuditSettings]

    /// Precedes audited ranges in the format. The flags of users and roles are lower.
    private static let auditedMark: UInt8 = 128

    public init(auth: AuthStore, quotas: [Quota] = [], audited: [AuditSettings] = []) {
        var auth = auth
        auth.tokens = TokenTable()
        (self.auth, self.quotas, self.audited) = (auth, quotas, audited)
    }

    /// Whether only a cluster with ``Feature/accessRecord`` can take them.
    public var needsAccessRecord: Bool { auth.record != nil || !audited.isEmpty }

    /// A number that changes whenever the rules change within one history. Never 0.
    public var version: UInt64 {
        var (hash, bytes) = (StableHash(), [UInt8(auth.isEnabled ? 1 : 0)])
        bytes.appendVarint(auth.revision.number)
        for quota in quotas { quota.encode(to: &bytes) }
        for range in audited { range.encode(to: &bytes) }
        hash.add(bytes)
        return max(hash.value, 1)
    }

    /// The format: each audited range after a mark, users and roles, then the quotas, all as in a snapshot.
    public func encode() -> [UInt8] {
        var bytes: [UInt8] = []
        for range in audited {
            bytes.append(Self.auditedMark)
            range.encode(to: &bytes)
        }
        bytes += auth.encode()
        for quota in quotas { quota.encode(to: &bytes) }
        return bytes
    }

    public init?(decoding bytes: [UInt8]) {
        let rules: Self? = bytes.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            var audited: [AuditSettings] = []
            while reader.cursor.rest.first == Self.auditedMark {
                guard (try? reader.byte()) != nil, let range = try? AuditSettings(&reader) else { return nil }
                audited.append(range)
            }
            guard let auth = try? AuthStore(&reader),
                let quotas = reader.cursor.isAtEnd ? [] : (try? QuotaTable(&reader))?.quotas
            else { return nil }
            return Self(auth: auth, quotas: quotas, audited: audited)
        }
        guard let rules else { return nil }
        self = rules
    }
}

extension CoordinationState {
    public var accessRules: AccessRules {
        let audited = allows(.accessRecord) ? audit.ranges.map(\.settings).filter(\.isEnabled) : []
        return AccessRules(auth: auth, quotas: quotas.quotas, audited: audited)
    }

    /// Whether clients must log in: now, or after the takeover if this is a mirror.
    public var willAuthenticate: Bool { mirrorsUsers || auth.isEnabled }

    /// Whether a takeover would enable the users of the first site.
    public var mirrorsUsers: Bool {
        if case .copying(let copy) = migration { copy.rules?.auth.isEnabled == true } else { false }
    }

    /// Applies the first site's rules to the mirror's copy. A second site with authentication of its own keeps its
    /// users until the takeover.
    mutating func protect(_ copy: inout MigrationCopy, by rules: AccessRules) {
        let followed = copy.users(of: rules, beside: auth)
        if allows(.accessRecord) { copy.keepEarlierUsers(before: rules.auth) }
        copy.rules = rules
        guard allows(.accessRecord) else { return }
        if rules.auth.isEnabled, copy.lendsUsers || !auth.isEnabled {
            auth.follow(followed)
            copy.lendsUsers = true
        } else {
            auth.addRevocations(of: rules.auth)
            removeLentUsers(of: &copy)
        }
    }

    mutating func removeLentUsers(of copy: inout MigrationCopy) {
        if copy.lendsUsers { auth.follow(AuthStore()) }
        copy.lendsUsers = false
    }

    /// Takes the rules of another cluster, whose keys follow. Authentication stays enabled if either cluster has it.
    mutating func adopt(_ rules: AccessRules) {
        for quota in rules.quotas { _ = quotas.set(quota, in: view) }
        for range in rules.audited {
            _ = audit.configure(range, at: time, revision: revision, sparesRecords: true, considersOuter: false)
        }
        var other = rules.auth
        if allows(.lastingAuthentication), !other.isEnabled,
            auth.isEnabled || (other.users.isEmpty && other.roles.isEmpty)
        {
            return
        }
        // Raise the revision, so that no auth token of an old user is valid for a new user of the same name.
        if !auth.isPristine { other.revision = AuthRevision(max(other.revision.number, auth.revision.number &+ 1)) }
        other.addRevocations(of: auth)
        other.outdateLogins()
        auth = other
    }
}

extension MigrationCopy {
    /// A password that was set at the second site lasts until the first site sets another.
    func users(of next: AccessRules, beside own: AuthStore) -> AuthStore {
        guard lendsUsers, let rules else { return next.auth }
        return next.auth.keepingPasswords(of: own, setSince: rules.auth)
    }

    func rules(forTakeoverOf own: AuthStore) -> AccessRules? {
        guard let rules else { return nil }
        let ofKeys = earlierUsers.first { $0.until > complete }.map { AccessRules(auth: $0.auth) } ?? rules
        return AccessRules(auth: users(of: ofKeys, beside: own), quotas: rules.quotas, audited: rules.audited)
    }
}
