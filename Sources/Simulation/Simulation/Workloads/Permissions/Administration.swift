internal import Coordination
internal import Determinism
internal import MVCC

/// The administrator of users and roles. It compares them with a member's state, and requests what is missing or a random change.
struct Administration {
    private let users: [UserName]
    private let roles: [RoleName]
    private let keys: Int

    init(_ options: PermissionWorkloadOptions, keys: Int) {
        users = (0..<options.users).map { UserName("user\($0)") }
        roles = (0..<options.roles).map { RoleName("role\($0)") }
        self.keys = keys
    }

    /// The user of a client's request.
    func user(of client: Int, number: Int) -> UserName {
        number % 3 == 0 ? .root : users[client % users.count]
    }

    func login(of user: UserName, withCertificate: Bool, in state: CoordinationState) -> Principal {
        let key = withCertificate && state.allows(.accessRecord) ? certificate(of: user, state.auth).key : 0
        return Principal(user, at: state.auth.revision, certificateKey: key)
    }

    /// The user's first certificate that is not revoked.
    private func certificate(of user: UserName, _ auth: AuthStore) -> UserCertificate {
        let owner = UInt8(truncatingIfNeeded: users.firstIndex(of: user) ?? -1)
        var hash = [owner, 0, 1]
        while true {
            let certificate = UserCertificate(of: user, keyHash: hash, CertificateValidity(begins: 0, ends: 1 << 32))
            guard auth.isRevoked(certificate.key) else { return certificate }
            hash = hash[2] < .max ? [owner, hash[1], hash[2] + 1] : [owner, hash[1] + 1, 0]
        }
    }

    /// The next change. First it creates the users and roles and enables authentication.
    func change(of state: CoordinationState, _ random: inout SplitMix64) -> AuthCommand {
        let auth = state.auth
        guard let root = auth[UserName.root] else { return .addUser(.root, .password(hash: [1])) }
        guard root.roles.contains(.root) else { return .grantRole(.root, to: .root) }
        if let user = users.first(where: { auth[$0] == nil }) { return .addUser(user, .password(hash: [1])) }
        if let role = roles.first(where: { auth[$0] == nil }) { return .addRole(role) }
        guard auth.isEnabled else { return .enable }
        let (user, role) = (random.pick(users), random.pick(roles))
        switch random.draw(below: 23 as UInt64) {
        case 20 where state.allows(.accessRecord): return .revokeCertificate(certificate(of: user, auth))
        case 21: return .changePassword(user, hash: [UInt8(random.draw(below: 200 as UInt64))])
        case 22: return .deleteUser(user)
        case 0: return .disable
        case 1: return .deleteRole(role)
        case 2: return .deleteUser(user)
        case 3, 4: return .revokeRole(role, from: user)
        case 5..<10: return .grantRole(role, to: user)
        case 10..<13:
            guard let permission = auth[role]?.permissions.first else { return .grantRole(role, to: user) }
            return .revokePermission(permission.range, from: role)
        default:
            return .grantPermission(KeyPermission(random.pick([.read, .write, .readWrite]), range(&random)), to: role)
        }
    }

    private func range(_ random: inout SplitMix64) -> KeyRange {
        let key = KeyValueWorkload.key(random.draw(below: keys))
        return switch random.draw(below: 5 as UInt64) {
        case 0: .prefix(KeyValueWorkload.prefix)
        case 1: .from(key)
        case 2: KeyRange(key: KeyValueWorkload.prefix, end: key)
        default: KeyRange(key: key)
        }
    }
}
