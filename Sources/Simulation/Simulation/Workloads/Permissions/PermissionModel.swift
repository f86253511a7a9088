internal import Coordination
internal import MVCC

/// The expected permissions after each committed entry, computed from the log. It uses no intervals, only keys and the ends of granted ranges.
struct PermissionModel {
    /// A requested read, and the member's decision.
    struct Read {
        var principal: Principal?
        var range: KeyRange
        var rejection: AuthError?
    }

    private(set) var finding: String?
    private var reads: [UInt64: [Read]]
    private(set) var isEnabled = false
    /// Counts the changes of users and roles.
    private var revision: UInt64 = 1
    private var logins = LoginModel(AuthStore())
    private var users: [UserName: Set<RoleName>] = [:]
    private var roles: [RoleName: [KeyPermission]] = [:]

    init(reads: [UInt64: [Read]]) { self.reads = reads }

    init(_ auth: AuthStore) {
        (reads, isEnabled, revision) = ([:], auth.isEnabled, auth.revision.number)
        logins = LoginModel(auth)
        for user in auth.users { users[user.name] = Set(user.roles) }
        for role in auth.roles { roles[role.name] = role.permissions }
    }

    func hasSameRules(as other: Self, ignoringRevision: Bool = false) -> Bool {
        isEnabled == other.isEnabled && (ignoringRevision || revision == other.revision) && users == other.users
            && roles.mapValues(Set.init) == other.roles.mapValues(Set.init)
    }

    /// Whether these rules allow at most what `moment` allows, and at least what `moment` and all later rules allow in
    /// common.
    func isLimited(from moment: Self, by later: some Collection<Self>) -> Bool {
        let lasting = later.reduce(moment.grants) { $0.intersection($1.grants) }
        return (isEnabled || !moment.isEnabled) && lasting.isSubset(of: grants) && allowsNoMore(than: moment)
    }

    func allowsNoMore(than other: Self) -> Bool {
        users.allSatisfy { user, own in other.users[user].map(own.isSubset) ?? false }
            && roles.allSatisfy { role, own in
                other.roles[role].map { allowed in
                    own.allSatisfy { permission in
                        [.read, .write].allSatisfy {
                            ![$0, .readWrite].contains(permission.access) || covers(allowed, permission.range, $0)
                        }
                    }
                } ?? false
            }
    }

    private enum Grant: Hashable {
        case user(UserName, RoleName?)
        case role(RoleName, KeyPermission?)
    }

    private var grants: Set<Grant> {
        Set(users.flatMap { user, own in [Grant.user(user, nil)] + own.map { .user(user, $0) } })
            .union(roles.flatMap { role, own in [Grant.role(role, nil)] + own.map { .role(role, $0) } })
    }

    func admits(_ user: UserName?) -> Bool { user.map { isEnabled && users[$0] != nil } ?? !isEnabled }

    func mayRead(_ range: KeyRange, as user: UserName?) -> Bool {
        !isEnabled || user.map { isRoot($0) || may($0, [RequiredAccess(range, .read)]) } ?? false
    }

    private mutating func find(_ text: String) {
        if finding == nil { finding = text }
    }

    // MARK: The log

    /// - Parameter attached: returns the keys of a lease before the entry.
    mutating func record(
        _ command: Command, index: UInt64, level: UInt32, _ outcome: Outcome,
        attached: (LeaseID) -> [[UInt8]] = { _ in [] }
    ) {
        switch command {
        case .attributed(_, let command): record(command, index: index, level: level, outcome, attached: attached)
        case .authorised(let principal, .auth(let change)),
            .authorised(let principal, .conditional(_, .auth(let change))):
            let isAllowed = isRoot(principal.user) && (!logins.knowsLives || logins.holds(principal))
            if isEnabled, !isAllowed, case .success(.auth) = outcome.result {
                find("entry \(index) lets \(principal.user.text) change users or roles")
            }
            follow(change, level, outcome)
        case .auth(let change), .conditional(_, .auth(let change)): follow(change, level, outcome)
        case .authorised(let principal, let command):
            check(Self.requirements(of: command, attached), of: principal, index, outcome)
        // Members propose these.
        case .expireLeases, .registry(.partitions, nil), .registry(.unique(.convert), nil),
            .registry(.unique(.resume), nil), .registry(.deadline(.due), nil):
            break
        // The leader makes a revision with this one key, so that it can compact the revision before.
        case .policy(.reclaim(.registryHistory)) where outcome.changes.map(\.current.key) == [Reclaim.revisionKey]:
            break
        default:
            guard isEnabled, !outcome.changes.isEmpty else { return }
            find("entry \(index) changes keys without a user")
        }
    }

    private mutating func follow(_ change: AuthCommand, _ level: UInt32, _ outcome: Outcome) {
        guard case .success(.auth) = outcome.result else { return }
        if isNews(change) {
            revision += 1
            logins.follow(change, to: revision, at: level)
        }
        switch change {
        case .enable: isEnabled = true
        case .disable: isEnabled = false
        case .addUser(let user, _): users[user] = []
        case .deleteUser(let user): users[user] = nil
        case .grantRole(let role, let user): users[user]?.insert(role)
        case .revokeRole(let role, let user): users[user]?.remove(role)
        case .addRole(let role): roles[role] = []
        case .deleteRole(let role):
            roles[role] = nil
            for user in users.keys { users[user]?.remove(role) }
        case .grantPermission(let permission, let role):
            roles[role]?.removeAll { $0.range == permission.range }
            roles[role]?.append(permission)
        case .revokePermission(let range, let role): roles[role]?.removeAll { $0.range == range }
        case .changePassword, .authenticate, .extendToken, .revokeCertificate, .acceptCertificate, .noteCertificate:
            break
        }
    }

    /// Whether a successful change raises the revision. Enabling authentication does not, and neither does granting a role that the user has.
    private func isNews(_ change: AuthCommand) -> Bool {
        switch change {
        case .enable, .authenticate, .extendToken, .noteCertificate: false
        case .acceptCertificate(let certificate): logins.needsAcceptance(certificate)
        case .revokeCertificate(let certificate): !logins.isRevoked(certificate.key)
        case .disable: isEnabled
        case .grantRole(let role, let user): users[user]?.contains(role) == false
        case .addUser, .deleteUser, .changePassword, .revokeRole, .addRole, .deleteRole, .grantPermission,
            .revokePermission:
            true
        }
    }

    // MARK: R1

    /// A certificate can name a user who does not exist. Any change ends such a login.
    private func holds(_ login: Principal) -> Bool {
        logins.holds(login) && (users[login.user] != nil || login.revision.number >= revision)
    }

    private mutating func check(
        _ requirements: [RequiredAccess]?, of principal: Principal, _ index: UInt64, _ outcome: Outcome
    ) {
        let user = principal.user
        let isOutdated = outcome.result == .success(.denied(.oldRevision))
        if isEnabled, requirements != nil || (logins.knowsLives && isRoot(user)), !holds(principal) {
            if !isOutdated { find("entry \(index) accepts a login of \(user.text) that has ended") }
            return
        }
        if isOutdated { return find("entry \(index) rejects a login of \(user.text) that no change has ended") }
        let isPermitted = !isEnabled || isRoot(user) || requirements.map { may(user, $0) } ?? false
        // The model does not track individual registry keys.
        if !isPermitted, requirements?.contains(where: { $0.range == Self.registries }) == true,
            permissions(of: user).contains(where: { SystemKeyspace.contains($0.range.key) })
        {
            return
        }
        switch outcome.result {
        case .success(.denied(.permissionDenied)):
            if isPermitted { find("entry \(index) rejects \(user.text) what it may do") }
        case .success(.denied):
            if !isEnabled { find("entry \(index) rejects \(user.text) although authentication is off") }
        case .success, .failure: if !isPermitted { find("entry \(index) does for \(user.text) what it may not do") }
        }
    }

    /// Checks the reads from states that ended with this entry.
    mutating func checkReads(at index: UInt64) {
        for read in reads.removeValue(forKey: index) ?? [] {
            let user = read.principal?.user
            let hasEnded = isEnabled && read.principal.map(holds) == false
            if hasEnded != (read.rejection == .oldRevision) {
                find("a read after entry \(index) is wrong about whether the login of \(user?.text ?? "") has ended")
            }
            guard !hasEnded else { continue }
            let isPermitted = mayRead(read.range, as: user)
            switch read.rejection {
            case nil:
                if !isPermitted {
                    find("\(user?.text ?? "a client without a user") reads after entry \(index) what it may not")
                }
            case .permissionDenied:
                if isPermitted {
                    find("\(user?.text ?? "a client without a user") may not read after entry \(index) what it may")
                }
            case .some: if !isEnabled { find("a read after entry \(index) is rejected although authentication is off") }
            }
        }
    }

    private struct RequiredAccess {
        var range: KeyRange
        var access: KeyPermission.Access

        init(_ range: KeyRange, _ access: KeyPermission.Access) { (self.range, self.access) = (range, access) }
    }

    private static let registries = KeyRange.prefix(SystemKeyspace.prefix)

    /// The permissions that a command needs; nil if only root may execute it.
    private static func requirements(of command: Command, _ attached: (LeaseID) -> [[UInt8]]) -> [RequiredAccess]? {
        func of(_ lease: LeaseID) -> [RequiredAccess] {
            attached(lease).filter { !$0.starts(with: SystemKeyspace.prefix + "candidate/".utf8) }
                .map { RequiredAccess(SystemKeyspace.contains($0) ? registries : KeyRange(key: $0), .write) }
        }
        func of(_ operation: MVCC.Operation) -> [RequiredAccess] {
            switch operation {
            case .range(let query): [RequiredAccess(query.range, .read)]
            case .put(let put):
                [RequiredAccess(KeyRange(key: put.key), put.returnsPrevious ? .readWrite : .write)] + of(put.lease)
            case .deleteRange(let deletion):
                [RequiredAccess(deletion.range, deletion.returnsPrevious ? .readWrite : .write)]
            case .transaction(let nested):
                nested.comparisons.map { RequiredAccess($0.range, .read) }
                    + (nested.success + nested.failure).flatMap { of($0) }
            }
        }
        func of(_ fence: Fence) -> [RequiredAccess] {
            switch fence.resource {
            case .queue(let name): [RequiredAccess(.prefix(name + "/".utf8), .read)]
            case .item(let mark): [RequiredAccess(KeyRange(key: mark), .read)]
            case .hold, .claim, .partition: [RequiredAccess(registries, .read)]
            case .lease: []
            }
        }
        return switch command {
        case .conditional(let conditions, let command):
            requirements(of: command, attached).map { $0 + conditions.fences.flatMap { of($0) } }
        // Every user may request a client ID, and a lease.
        case .operation, .grantLease: []
        case .revokeLease(let lease), .breakLease(let lease): of(lease)
        case .put(let put): of(.put(put))
        case .deleteRange(let deletion): of(.deleteRange(deletion))
        case .transaction(let transaction): of(.transaction(transaction))
        case .registry(.key(let command), _):
            if case .add = command.action {
                [RequiredAccess(KeyRange(key: command.key), .readWrite)]
            } else {
                [RequiredAccess(KeyRange(key: command.key), .write)]
            }
        case .registry(.deadline, _), .registry(.topic(.erase), _): nil
        case .registry(.hold(let command), let transaction) where election(of: command) != nil:
            (election(of: command).map { [RequiredAccess($0, .readWrite)] } ?? [])
                + (transaction.map { of(.transaction($0)) } ?? [])
        case .registry(_, let transaction):
            [RequiredAccess(registries, .readWrite)] + (transaction.map { of(.transaction($0)) } ?? [])
        default: nil
        }
    }

    /// The keys of the election that a command is about.
    private static func election(of command: FencedLockCommand) -> KeyRange? {
        if case .election(let queue) = command.names.first { .prefix(queue.name + "/".utf8) } else { nil }
    }

    private func isRoot(_ user: UserName) -> Bool { users[user]?.contains(.root) == true }

    private func permissions(of user: UserName) -> [KeyPermission] { (users[user] ?? []).flatMap { roles[$0] ?? [] } }

    private func may(_ user: UserName, _ requirements: [RequiredAccess]) -> Bool {
        let permissions = permissions(of: user)
        return users[user] != nil
            && requirements.allSatisfy { requirement in
                (requirement.access == .write || covers(permissions, requirement.range, .read))
                    && (requirement.access == .read || covers(permissions, requirement.range, .write))
            }
    }

    /// The permitted part of a range can end only where a permission ends. So it is enough to check the range's first key and those ends.
    private func covers(
        _ permissions: [KeyPermission], _ range: KeyRange, _ access: KeyPermission.Access
    ) -> Bool {
        let counting = permissions.filter { $0.access == access || $0.access == .readWrite }.map(\.range)
            .filter { SystemKeyspace.contains($0.key) == SystemKeyspace.contains(range.key) }
        let ends = counting.map { $0.isSingleKey ? $0.key + [0] : $0.end }.filter { range.contains($0) }
        return ([range.key] + ends).allSatisfy { key in counting.contains { $0.contains(key) } }
    }
}
