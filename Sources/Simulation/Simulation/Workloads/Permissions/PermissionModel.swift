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
    private var isEnabled = false
    /// Counts the changes of users and roles. A request that was authenticated before the last change is rejected.
    private var revision: UInt64 = 1
    private var users: [UserName: Set<RoleName>] = [:]
    private var roles: [RoleName: [KeyPermission]] = [:]

    init(reads: [UInt64: [Read]]) { self.reads = reads }

    private mutating func find(_ text: String) {
        if finding == nil { finding = text }
    }

    // MARK: The log

    mutating func record(_ command: Command, index: UInt64, _ outcome: Outcome) {
        switch command {
        case .authorised(let principal, .auth(let change)):
            if isEnabled, !isRoot(principal.user), case .success(.auth) = outcome.result {
                find("entry \(index) lets \(principal.user.text) change users or roles")
            }
            follow(change, outcome)
        case .auth(let change): follow(change, outcome)
        case .authorised(let principal, let command): check(command, of: principal, index, outcome)
        default:
            guard isEnabled, !outcome.changes.isEmpty else { return }
            find("entry \(index) changes keys without a user")
        }
    }

    private mutating func follow(_ change: AuthCommand, _ outcome: Outcome) {
        guard case .success(.auth) = outcome.result else { return }
        if isNews(change) { revision += 1 }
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
        case .changePassword, .authenticate, .extendToken: break
        }
    }

    /// Whether a successful change raises the revision. Enabling authentication does not, and neither does granting a role that the user has.
    private func isNews(_ change: AuthCommand) -> Bool {
        switch change {
        case .enable, .authenticate, .extendToken: false
        case .disable: isEnabled
        case .grantRole(let role, let user): users[user]?.contains(role) == false
        case .addUser, .deleteUser, .changePassword, .revokeRole, .addRole, .deleteRole, .grantPermission,
            .revokePermission:
            true
        }
    }

    // MARK: R1

    private mutating func check(_ command: Command, of principal: Principal, _ index: UInt64, _ outcome: Outcome) {
        let user = principal.user
        if isEnabled, Self.requirements(of: command) != nil, principal.revision.number < revision {
            if case .success(.denied(.oldRevision)) = outcome.result { return }
            return find("entry \(index) is checked by what \(user.text) might do before users or roles changed")
        }
        let isPermitted = !isEnabled || isRoot(user) || Self.requirements(of: command).map { may(user, $0) } ?? false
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
            if isEnabled, let principal = read.principal, principal.revision.number < revision {
                if read.rejection != .oldRevision {
                    find(
                        "\(principal.user.text) reads after entry \(index) by permissions of before users or roles changed"
                    )
                }
                continue
            }
            let isPermitted =
                !isEnabled || user.map { isRoot($0) || may($0, [RequiredAccess(read.range, .read)]) } ?? false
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

    /// The permissions that a command needs; nil if only root may execute it.
    private static func requirements(of command: Command) -> [RequiredAccess]? {
        switch command {
        case .conditional(let conditions, let command) where conditions.fences.isEmpty: requirements(of: command)
        // Every user may request a client ID.
        case .operation: []
        case .put(let put): requirements(ofOperation: .put(put))
        case .deleteRange(let deletion): requirements(ofOperation: .deleteRange(deletion))
        case .transaction(let transaction): requirements(ofOperation: .transaction(transaction))
        default: nil
        }
    }

    private static func requirements(ofOperation operation: MVCC.Operation) -> [RequiredAccess] {
        switch operation {
        case .range(let query): [RequiredAccess(query.range, .read)]
        case .put(let put): [RequiredAccess(KeyRange(key: put.key), put.returnsPrevious ? .readWrite : .write)]
        case .deleteRange(let deletion):
            [RequiredAccess(deletion.range, deletion.returnsPrevious ? .readWrite : .write)]
        case .transaction(let nested):
            nested.comparisons.map { RequiredAccess($0.range, .read) }
                + (nested.success + nested.failure).flatMap { requirements(ofOperation: $0) }
        }
    }

    private func isRoot(_ user: UserName) -> Bool { users[user]?.contains(.root) == true }

    private func may(_ user: UserName, _ requirements: [RequiredAccess]) -> Bool {
        let permissions = (users[user] ?? []).flatMap { roles[$0] ?? [] }
        return requirements.allSatisfy { requirement in
            (requirement.access == .write || covers(permissions, requirement.range, .read))
                && (requirement.access == .read || covers(permissions, requirement.range, .write))
        }
    }

    /// The permitted part of a range can end only where a permission ends. So it is enough to check the range's first key and those ends.
    private func covers(
        _ permissions: [KeyPermission], _ range: KeyRange, _ access: KeyPermission.Access
    ) -> Bool {
        let counting = permissions.filter { $0.access == access || $0.access == .readWrite }.map(\.range)
        let ends = counting.map { $0.isSingleKey ? $0.key + [0] : $0.end }.filter { range.contains($0) }
        return ([range.key] + ends).allSatisfy { key in counting.contains { $0.contains(key) } }
    }
}
