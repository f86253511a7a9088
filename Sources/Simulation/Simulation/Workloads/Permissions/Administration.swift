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

    /// The next change. First it creates the users and roles and enables authentication.
    func change(of auth: AuthStore, _ random: inout SplitMix64) -> AuthCommand {
        guard let root = auth[UserName.root] else { return .addUser(.root, .password(hash: [1])) }
        guard root.roles.contains(.root) else { return .grantRole(.root, to: .root) }
        if let user = users.first(where: { auth[$0] == nil }) { return .addUser(user, .noPassword) }
        if let role = roles.first(where: { auth[$0] == nil }) { return .addRole(role) }
        guard auth.isEnabled else { return .enable }
        let (user, role) = (random.pick(users), random.pick(roles))
        switch random.draw(below: 20 as UInt64) {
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
