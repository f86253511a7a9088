#if Mutations
    internal import Mutations
#endif

internal import Bytes

/// The users, roles and quotas of a cluster. They are not keys, so no watch reports their changes.
public struct AccessRules: Hashable, Sendable {
    /// Without tokens.
    public let auth: AuthStore
    let quotas: [Quota]

    public init(auth: AuthStore, quotas: [Quota] = []) {
        var auth = auth
        auth.tokens = TokenTable()
        (self.auth, self.quotas) = (auth, quotas)
    }

    /// Changes with the rules, within one history. Never 0.
    public var version: UInt64 {
        var (hash, bytes) = (StableHash(), [UInt8(auth.isEnabled ? 1 : 0)])
        bytes.appendVarint(auth.revision.number)
        for quota in quotas { quota.encode(to: &bytes) }
        hash.add(bytes)
        return max(hash.value, 1)
    }

    /// The format: users and roles, then the quotas, both as in a snapshot.
    public func encode() -> [UInt8] {
        var bytes = auth.encode()
        for quota in quotas { quota.encode(to: &bytes) }
        return bytes
    }

    public init?(decoding bytes: [UInt8]) {
        let rules: Self? = bytes.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            guard let auth = try? AuthStore(&reader) else { return nil }
            return reader.cursor.isAtEnd
                ? Self(auth: auth) : (try? QuotaTable(&reader)).map { Self(auth: auth, quotas: $0.quotas) }
        }
        guard let rules else { return nil }
        self = rules
    }
}

extension CoordinationState {
    public var accessRules: AccessRules { AccessRules(auth: auth, quotas: quotas.quotas) }

    /// Whether clients must log in: now, or after the takeover if this is a mirror.
    public var willAuthenticate: Bool { mirrorsUsers || auth.isEnabled }

    /// Whether a takeover would enable the users of the first site.
    public var mirrorsUsers: Bool {
        if case .copying(let copy) = migration { copy.rules?.auth.isEnabled == true } else { false }
    }

    /// Takes the rules of another cluster, whose keys follow. Authentication stays enabled if either cluster has it.
    mutating func adopt(_ rules: AccessRules) {
        for quota in rules.quotas { _ = quotas.set(quota, in: view) }
        var other = rules.auth
        if allows(.lastingAuthentication), !other.isEnabled,
            auth.isEnabled || (other.users.isEmpty && other.roles.isEmpty)
        {
            return
        }
        #if Mutations
            if other.isEnabled, hasMutation(.takeoverDropsUsers) { return }
        #endif
        // So that no token of an old user passes for a new user of the same name.
        if !auth.isPristine { other.revision = AuthRevision(max(other.revision.number, auth.revision.number &+ 1)) }
        auth = other
    }
}
