package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `role get`: prints the permissions of a role.
package struct RoleGetCommand: ResponseCommand {
    static let entry = CommandEntry(
        "get", ["ROLE"], "print the permissions of a role",
        examples: [.init("role get reader", "which keys it may read and write")]
    ) { line throws(UsageError) in RoleGetCommand(role: line.words[0]) }

    let role: String

    package func run(in context: CommandContext) async throws -> ExitCode {
        let response: AuthRoleGetResponse = try await context.withClient {
            try await $0.ask(.roleGet, AuthRoleGetRequest(role: role))
        }
        let (found, notation) = (RolePermissions(role: role, response: response), context.notation)
        try context.show(
            response, found.lines(in: context), adding: [("role", .text(role)), ("perm", .array([]))],
            table: RolePermissions.table([found], notation))
        return .done
    }
}

/// `role list`: lists all roles.
package struct RoleListCommand: ResponseCommand {
    static let entry = CommandEntry("list", [], "list all roles", examples: [.init("role list", "one on each line")]) {
        line throws(UsageError) in RoleListCommand()
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let response: AuthRoleListResponse = try await context.withClient {
            try await $0.ask(.roleList, AuthRoleListRequest())
        }
        try context.show(
            response, Lines(response.roles), adding: [("roles", .array([]))],
            table: TextTable(["roles"], response.roles.map { [$0] }))
        return .done
    }
}
