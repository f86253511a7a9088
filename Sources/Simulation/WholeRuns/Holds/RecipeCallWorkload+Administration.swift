internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The calls for users, roles, alarms and the status.
extension RecipeCallWorkload {
    /// Takes a new user and a new role through all changes, and reads them in between. It ends at the first error.
    func manageUsers(_ observed: ObservedClient) async throws {
        let (worker, users, start) = (observed.worker, observed.client.users, observed.start())
        // Each change makes all clients log in again.
        guard worker.happens(oneIn: 3) else { return }
        let number = lastNumber.next()
        let (user, role, hasPassword) = ("user-\(number)", "role-\(number)", !worker.happens(oneIn: 3))
        func expect(_ what: String, _ holds: Bool) {
            observed.check(.permission, since: start) { _ in holds ? nil : "\(user) and \(role): wrong \(what)" }
        }
        func expectEntry(_ what: String, _ isMeant: (AuthCommand) -> Bool) {
            expect(
                "entry of \(what)",
                start.window.applied.contains {
                    if case .auth(let change) = $0.command { isMeant(change) } else { false }
                })
        }
        try await users.add(user, password: hasPassword ? "first" : nil)
        expectEntry("a new user") {
            if case .addUser(UserName(user), let credential) = $0 {
                (credential != .noPassword) == hasPassword
            } else {
                false
            }
        }
        try await users.addRole(role)
        try await users.grant(role, to: user)
        expect("roles of the user", try await users.roles(of: user) == [role])
        let (access, stored): (Users.Access, KeyPermission.Access) = worker.pick([
            (.read, .read), (.write, .write), (.readAndWrite, .readWrite),
        ])
        let (name, isPrefix) = ("recipes/private", worker.happens(oneIn: 2))
        let range: Holdfast.KeyRange = isPrefix ? .prefix(observed.relative(name)) : .key(observed.relative(name))
        let absolute = isPrefix ? MVCC.KeyRange.prefix(Array(name.utf8)) : MVCC.KeyRange(key: Array(name.utf8))
        try await users.grantPermission(access, on: range, to: role)
        expectEntry("a permission") { $0 == .grantPermission(KeyPermission(stored, absolute), to: RoleName(role)) }
        let permissions = try await users.permissions(of: role)
        expect("permissions", permissions.map(\.access) == [access] && permissions.map(\.range) == [range])
        switch worker.draw(below: 3) {
        case 0:
            try await users.revokePermission(on: range, from: role)
            expectEntry("a revoked permission") { $0 == .revokePermission(absolute, from: RoleName(role)) }
        case 1:
            try await users.revoke(role, from: user)
            expectEntry("a revoked role") { $0 == .revokeRole(RoleName(role), from: UserName(user)) }
        default:
            try await users.changePassword(of: user, to: "second")
            expectEntry("a password") { if case .changePassword(UserName(user), _) = $0 { true } else { false } }
        }
        let (allUsers, allRoles, status) = (try await users.list(), try await users.roles(), try await users.status())
        expect("lists", allUsers.contains(user) && allRoles.contains(role) && !allUsers.contains(role))
        expect("status", status.mustLogIn == (observed.client.configuration.user != nil) && status.revision > 4)
        try await users.remove(user)
        try await users.removeRole(role)
        expectEntry("a removed user") { $0 == .deleteUser(UserName(user)) }
        expectEntry("a removed role") { $0 == .deleteRole(RoleName(role)) }
        // The other workloads need authentication to stay as it is.
        if !status.mustLogIn { try await users.disableAuthentication() }
    }

    func maintain(_ observed: ObservedClient) async throws {
        let (worker, client, start) = (observed.worker, observed.client, observed.start())
        guard worker.happens(oneIn: 3) else {
            let status =
                try await client.configuration.user == nil && worker.happens(oneIn: 4)
                ? HoldfastClient.connected(to: client.configuration.endpoints) { try await $0.status() }
                : client.status()
            return observed.check(since: start) { history in
                // A member of a cluster that was replaced may still respond.
                guard history.keys.first <= 1 else { return nil }
                return status.id.number != 0 && status.cluster != 0 && status.revision.number <= history.keys.last
                    && status.appliedIndex <= min(status.committedIndex, history.lastIndex)
                    && status.leader?.number != 0
                    ? nil : "a member has the status \(status)"
            }
        }
        // The alarm is for an ID that no member has, so it stops nothing.
        let id = UInt64(1 + worker.draw(below: InspectionWorkload.operatorAlarmsMax))
        let alarm = Holdfast.Alarm(.corrupt, of: .init(id))
        _ = try await client.change(.alarm, AlarmRequest(action: .activate, memberID: id, alarm: .corrupt))
        let before = try await client.alarms()
        try await client.disarm(alarm)
        let after = try await client.alarms()
        observed.check(since: start) { _ in
            before.contains(alarm) && !after.contains(alarm)
                ? nil : "\(alarm) is cleared, and \(before) become \(after)"
        }
    }
}
