package import CommandCore
internal import EtcdAPI
internal import Holdfast

/// The group of `role` commands: roles and their permissions.
package enum RoleCommands {
    private static let rangeFlags: [any FlagDescription] =
        [KeySelection.prefix, KeySelection.fromKey] + ProtectedResource.flags
    private static let kinds: [Permission.Kind] = [.read, .write, .readWrite]

    package static let group = CommandEntry(
        group: "role", "manage roles and their permissions",
        [
            CommandEntry(
                "add", ["ROLE"], "add a role without permissions",
                examples: [.init("role add reader", "then: holdfast role grant-permission reader …")]
            ) { line throws(UsageError) in
                let role = line.words[0]
                return CallCommand(
                    "Role \(role) created", .roleAdd, AuthRoleAddRequest(name: role))
            },
            CommandEntry(
                "delete", ["ROLE"], "delete a role, and revoke it from all users",
                examples: [.init("role delete reader", "effective at once")]
            ) { line throws(UsageError) in
                let role = line.words[0]
                return CallCommand(
                    "Role \(role) deleted", .roleDelete, AuthRoleDeleteRequest(role: role))
            },
            RoleListCommand.entry, RoleGetCommand.entry,
            CommandEntry(
                "grant-permission", ["ROLE", "read|write|readwrite", "[KEY]", "[END]"],
                "allow a role to read or write keys, or to use a topic, lock, queue or other named thing",
                details:
                    "With END the keys are those from KEY up to, but not including, END. With --prefix, a flag such as --lock covers all names that begin with its value.",
                flags: rangeFlags,
                examples: [
                    .init("role grant-permission reader read config/ --prefix", "everything below config/"),
                    .init("role grant-permission owner readwrite config/region", "one key"),
                    .init("role grant-permission acme readwrite --tenant acme/", "all that a quota of acme/ counts"),
                    .init("role grant-permission mailer readwrite --topic events", "publish, subscribe and commit"),
                    .init("role grant-permission mailer readwrite --consume events", "only subscribe and commit"),
                    .init(
                        "role grant-permission cron readwrite --lock jobs/ --prefix",
                        "all locks whose names begin with jobs/"),
                ]
            ) { line throws(UsageError) in
                let role = line.words[0]
                guard let kind = kinds.first(where: { $0.name == line.words[1].lowercased() }) else {
                    throw line.problem("\(UsageError.quoted(line.words[1])): use read, write or readwrite")
                }
                if let resource = try ProtectedResource(line, at: 2) {
                    if let problem = resource.grantProblem(kind) { throw line.problem(problem) }
                    return ResourcePermissionCommand(role: role, resource: resource, access: kind)
                }
                let range = try KeySelection(line, at: 2).bounds
                let permission = Permission(kind: kind, key: range.key, rangeEnd: range.end)
                return CallCommand(
                    "Role \(role) updated", .roleGrantPermission,
                    AuthRoleGrantPermissionRequest(name: role, permission: permission))
            },
            CommandEntry(
                "revoke-permission", ["ROLE", "[KEY]", "[END]"], "revoke a permission from a role",
                details:
                    "Name the keys exactly as in `role grant-permission`, including --prefix, --from-key or a flag such as --topic.",
                flags: rangeFlags,
                examples: [
                    .init("role revoke-permission reader config/ --prefix", "undo the grant with the same arguments")
                ]
            ) { line throws(UsageError) in
                if let resource = try ProtectedResource(line, at: 1) {
                    return ResourcePermissionCommand(role: line.words[0], resource: resource, access: nil)
                }
                let (role, range) = (line.words[0], try KeySelection(line, at: 1).bounds)
                let keys = (range.end.isEmpty ? "key " : "range ") + line.options.notation.text(range.key, range.end)
                return CallCommand(
                    "Permission of \(keys) is revoked from role \(role)", .roleRevokePermission,
                    AuthRoleRevokePermissionRequest(role: role, key: range.key, rangeEnd: range.end))
            },
        ])
}
