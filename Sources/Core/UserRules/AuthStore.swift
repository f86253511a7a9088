public import Bytes
internal import MVCC
public import Registries

/// Users, roles and auth tokens, and whether authentication is enabled.
///
/// This is part of the replicated state. Only ``AuthCommand``s change it, and every change of users and roles raises
/// ``revision``. Users and roles can be created while authentication is off; permissions are checked only while it is
/// on.
public struct AuthStore: Hashable, Sendable {
    public package(set) var isEnabled = false
    public package(set) var revision = AuthRevision.initial
    /// In ascending order of names.
    public package(set) var users: [AuthUser] = []
    /// In ascending order of names.
    public package(set) var roles: [AuthRole] = []
    package var tokens = TokenTable()
    package var record: AccessRecord?
    /// The bytes that count towards ``AuthLimits/recordBytesMax``.
    package var recordBytes = 0

    public init() {}

    public var tokenCount: Int { tokens.count }

    /// Whether nothing was ever changed. Such a store is not written into snapshots.
    package var isPristine: Bool { self == AuthStore() }

    public subscript(user: UserName) -> AuthUser? {
        let place = place(of: user)
        return place < users.count && users[place].name == user ? users[place] : nil
    }

    public subscript(role: RoleName) -> AuthRole? {
        let place = place(of: role)
        return place < roles.count && roles[place].name == role ? roles[place] : nil
    }

    /// The auth token with this digest, if it has not expired at `time`.
    public func token(_ digest: SHA256Digest, at time: UInt64) -> AuthToken? {
        guard let token = tokens[digest], token.expiry > time else { return nil }
        return token
    }

    package mutating func countRecordBytes() {
        recordBytes = users.reduce(0) { $0 + $1.recordBytes } + roles.reduce(0) { $0 + $1.recordBytes }
    }

    // MARK: Binary search

    func place(of user: UserName) -> Int { Self.place(users.count) { users[$0].name < user } }

    func place(of role: RoleName) -> Int { Self.place(roles.count) { roles[$0].name < role } }

    /// The first index for which `isBefore` is false.
    @inline(__always)
    static func place(_ count: Int, _ isBefore: (Int) -> Bool) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if isBefore(middle) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

/// Encodes users, roles and tokens as a section of a snapshot:
///
///     flags (1 enabled, 2 has a record) · revision · users: count · each · roles: count · each
///     · users with tokens: count · name · count · digest (32 bytes), index, lifetime, expiry of each · ``AccessRecord``
///
/// Names and digests are in ascending order. Users and roles have the same format as in commands.
extension AuthStore {
    package func encode() -> [UInt8] {
        var bytes: [UInt8] = [(isEnabled ? 1 : 0) | (record == nil ? 0 : 2)]
        bytes.appendVarint(revision.number)
        bytes.appendVarint(UInt64(users.count))
        for user in users { bytes.append(user) }
        bytes.appendVarint(UInt64(roles.count))
        for role in roles { bytes.append(role) }
        let ordered = tokens.ordered
        bytes.appendVarint(UInt64(ordered.count))
        for (user, tokens) in ordered {
            bytes.appendLengthPrefixed(user.utf8)
            bytes.appendVarint(UInt64(tokens.count))
            for (digest, token) in tokens {
                bytes += digest.bytes
                for number in [token.index, token.lifetime, token.expiry] { bytes.appendVarint(number) }
            }
        }
        record?.encode(to: &bytes)
        return bytes
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let flags = try reader.flags(3)
        isEnabled = flags & 1 != 0
        revision = AuthRevision(try reader.varint())
        for _ in 0..<(try reader.varint()) { users.append(try reader.user()) }
        for _ in 0..<(try reader.varint()) { roles.append(try reader.role()) }
        for _ in 0..<(try reader.varint()) {
            let user = try reader.userName()
            for _ in 0..<(try reader.varint()) {
                let digest = try reader.digest()
                guard tokens[digest] == nil else { throw CommandReader.Malformed() }
                let token = AuthToken(
                    user: user, index: try reader.varint(), lifetime: try reader.varint(), expiry: try reader.varint())
                tokens.restore(token, digest)
            }
        }
        if flags & 2 != 0 { record = try AccessRecord(&reader) }
        countRecordBytes()
        guard zip(users, users.dropFirst()).allSatisfy({ $0.name < $1.name }),
            zip(roles, roles.dropFirst()).allSatisfy({ $0.name < $1.name }),
            users.allSatisfy({ user in zip(user.roles, user.roles.dropFirst()).allSatisfy { $0 < $1 } })
        else { throw CommandReader.Malformed() }
    }
}

/// Changes of roles.
extension AuthStore {
    mutating func addRole(_ name: RoleName, _ hash: inout StableHash) throws(AuthError) {
        guard !name.isEmpty else { throw .roleEmpty }
        guard name.utf8.count <= AuthLimits.nameBytesMax else { throw .nameTooLong }
        guard self[name] == nil else { throw .roleExists }
        let role = AuthRole(name)
        try checkRoom(for: role.recordBytes)
        recordBytes += role.recordBytes
        roles.insert(role, at: place(of: name))
        changed(role, &hash)
    }

    mutating func deleteRole(_ name: RoleName, _ hash: inout StableHash) throws(AuthError) {
        if isEnabled, name == .root { throw .invalidManagement }
        guard let role = self[name] else { throw .roleNotFound }
        recordBytes -= role.recordBytes
        roles.remove(at: place(of: name))
        hash.add(name.utf8)
        revokeFromAll(name, &hash)
        revision = revision.next
    }

    mutating func grant(
        _ permission: KeyPermission, to name: RoleName, _ hash: inout StableHash
    ) throws(AuthError) {
        guard permission.isValid else { throw .invalidManagement }
        guard var role = self[name] else { throw .roleNotFound }
        role.grant(permission)
        guard role.permissions.count <= AuthLimits.permissionsPerRoleMax else { throw .tooManyPermissions }
        try replace(role, &hash)
    }

    mutating func revoke(_ range: KeyRange, from name: RoleName, _ hash: inout StableHash) throws(AuthError) {
        guard var role = self[name] else { throw .roleNotFound }
        guard role.revoke(range) else { throw .permissionNotGranted }
        try replace(role, &hash)
    }

    private mutating func replace(_ role: AuthRole, _ hash: inout StableHash) throws(AuthError) {
        let place = place(of: role.name)
        let growth = role.recordBytes - roles[place].recordBytes
        try checkRoom(for: growth)
        recordBytes += growth
        roles[place] = role
        changed(role, &hash)
    }

    private mutating func changed(_ role: AuthRole, _ hash: inout StableHash) {
        var record: [UInt8] = []
        record.append(role)
        hash.add(record)
        revision = revision.next
    }
}
