package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// The group of `user` commands: users and their roles.
package enum UserCommands {
    package static let group = CommandEntry(
        group: "user", "manage users and their roles",
        UserPasswordCommand.entries + [
            CommandEntry(
                "delete", ["USER"], "delete a user", examples: [.init("user delete ann", "effective at once")]
            ) { line throws(UsageError) in
                let name = line.words[0]
                return CallCommand(
                    "User \(name) deleted", .userDelete, AuthUserDeleteRequest(name: name))
            },
            UserListCommand.entry, UserGetCommand.entry,
            CommandEntry(
                "grant-role", ["USER", "ROLE"], "grant a role to a user",
                examples: [.init("user grant-role ann reader", "all permissions of the role")]
            ) { line throws(UsageError) in
                let (name, role) = (line.words[0], line.words[1])
                return CallCommand(
                    "Role \(role) is granted to user \(name)", .userGrantRole,
                    AuthUserGrantRoleRequest(user: name, role: role))
            },
            CommandEntry(
                "revoke-role", ["USER", "ROLE"], "revoke a role from a user",
                examples: [.init("user revoke-role ann reader", "effective at once")]
            ) { line throws(UsageError) in
                let (name, role) = (line.words[0], line.words[1])
                return CallCommand(
                    "Role \(role) is revoked from user \(name)", .userRevokeRole,
                    AuthUserRevokeRoleRequest(name: name, role: role))
            },
        ])
}

/// `user list`: lists all users.
package struct UserListCommand: ResponseCommand {
    static let entry = CommandEntry("list", [], "list all users", examples: [.init("user list", "one on each line")]) {
        line throws(UsageError) in UserListCommand()
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let response: AuthUserListResponse = try await context.withClient {
            try await $0.ask(.userList, AuthUserListRequest())
        }
        try context.show(
            response, Lines(response.users), adding: [("users", .array([]))],
            table: TextTable(["users"], response.users.map { [$0] }))
        return .done
    }
}

/// `user get`: prints the roles of a user and their permissions.
package struct UserGetCommand: ResponseCommand {
    private static let detail = Flag("detail", "also print the permissions of each role")

    static let entry = CommandEntry(
        "get", ["USER"], "print the roles of a user", flags: [detail],
        examples: [.init("user get ann --detail", "all permissions of ann")]
    ) { line throws(UsageError) in
        UserGetCommand(name: line.words[0], wantsPermissions: try line.has(detail))
    }

    let name: String
    let wantsPermissions: Bool

    package func run(in context: CommandContext) async throws -> ExitCode {
        let (response, permissions) = try await context.withClient { client in
            let response: AuthUserGetResponse = try await client.ask(.userGet, AuthUserGetRequest(name: name))
            var permissions: [RolePermissions] = []
            for role in wantsPermissions ? response.roles : [] {
                var found = AuthRoleGetResponse()
                do throws(HoldfastError) {
                    found = try await client.ask(.roleGet, AuthRoleGetRequest(role: role))
                } catch {
                    // This role can be granted without being added.
                    guard role == "root", context.dialect == .holdfast, error.etcdError == .roleNotFound
                    else { throw error }
                }
                permissions.append(RolePermissions(role: role, response: found))
            }
            return (response, permissions)
        }
        let notation = context.notation
        var lines = Lines("User: \(name)")
        if context.dialect == .etcdctl, wantsPermissions {
            try context.write(lines)
            for role in permissions {
                try context.write(Lines(""))
                try context.show(role.response, role.lines(in: context), table: RolePermissions.table([role], notation))
            }
            return .done
        }
        lines.add("Roles:" + response.roles.map { " \($0)" }.joined())
        for role in permissions { lines.add(role.lines(in: context)) }
        var members: [(name: String, value: JSONValue)] = [("user", .text(name)), ("roles", .array([]))]
        if wantsPermissions { members.append(("perms", .array(permissions.map(\.json)))) }
        try context.show(
            response, lines, adding: members,
            table: wantsPermissions
                ? RolePermissions.table(permissions, notation)
                : TextTable(["user", "role"], response.roles.map { [name, $0] }))
        return .done
    }
}
