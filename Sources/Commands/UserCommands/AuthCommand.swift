package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `auth …`: enables or disables authentication.
package struct AuthCommand: ClientCommand {
    private enum Action: Sendable {
        /// With the password of a user root that is to be added.
        case enable(PasswordInput?)
        case disable
    }

    private static let addsRoot = Flag("add-root", "first add the user root, or give it its first password")

    package static let group = CommandEntry(
        group: "auth", "turn authentication on or off",
        details: """
            Without authentication every client may do everything. It is off in a new cluster, unless that comes from `holdfast setup`. Create the user root before you turn it on:
              holdfast user add root
              holdfast auth enable
              holdfast --user root auth status
            Other users get permissions through roles: see `holdfast help user` and `holdfast help role`.
            """,
        [
            CommandEntry(
                "enable", [], "turn on authentication; clients must then log in",
                details:
                    "Requires a user named root, which gets the role root with all permissions. With --add-root: \(PasswordInput.details)",
                flags: [addsRoot],
                examples: [.init("auth enable", "after: holdfast user add root")]
            ) { line throws(UsageError) in
                AuthCommand(action: .enable(try line.has(addsRoot) ? PasswordInput(line) : nil))
            },
            CommandEntry(
                "disable", [], "turn off authentication; all clients then have all permissions",
                examples: [
                    .init(
                        "auth disable --user root", "prompts for the password of root, unless HOLDFAST_PASSWORD is set")
                ]
            ) { line throws(UsageError) in AuthCommand(action: .disable) },
            AuthStatusCommand.entry,
        ])

    private let action: Action

    package var changesData: Bool { true }
    package var formats: [OutputFormat] { OutputFormat.allCases }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try await context.withClient { client in
            switch action {
            case .enable(let password):
                if let password, try await !client.users.list().contains("root") {
                    try await client.users.add("root", password: password.read(for: "root", context))
                } else if let password {
                    try await checkExistingRoot(password, client, context)
                }
                try await enable(client.users)
                try show("Authentication Enabled", isOn: true, context)
            case .disable:
                try await client.users.disableAuthentication()
                try show("Authentication Disabled", isOn: false, context)
            }
        }
        return .done
    }

    /// Any client may have added root while authentication was off. Once it is on, the command can be repeated with the same password.
    ///
    /// A cluster of `setup` begins with a root that has no password.
    private func checkExistingRoot(_ password: PasswordInput, _ client: HoldfastClient, _ context: CommandContext)
        async throws
    {
        if try await client.ask(.authStatus, AuthStatusRequest()).enabled {
            let request = AuthenticateRequest(name: "root", password: try await password.read(for: "root", context))
            do throws(HoldfastError) {
                _ = try await client.ask(.authenticate, request)
                return
            } catch {
                if error.code == .failedPrecondition, error.etcdError == nil {
                    return try await client.users.changePassword(of: "root", to: request.password)
                }
                guard ![.unavailable, .cancelled, .limit].contains(error.kind) else { throw error }
            }
        }
        throw CommandError(
            "user root exists already, so --add-root cannot set its password. Set it with `holdfast user passwd root`, and run `holdfast auth enable` without --add-root.\nNothing was changed."
        )
    }

    private func enable(_ users: Users) async throws {
        guard try await users.list().contains("root") else {
            throw CommandError(
                "user root does not exist, and is required to manage users. Add it with: holdfast user add root\nNothing was changed."
            )
        }
        if try await !users.roles(of: "root").contains("root") {
            // Creates the role as etcdctl does, so that `role get root` finds it.
            if try await !users.roles().contains("root") { try await users.addRole("root") }
            try await users.grant("root", to: "root")
        }
        try await users.enableAuthentication()
    }

    private func show(_ text: String, isOn: Bool, _ context: CommandContext) throws(OutputClosed) {
        if try context.showAsEtcdctl(text) { return }
        guard OutputFormat.common.contains(context.options.format) else { return try context.write(Lines(text)) }
        try context.show(
            Lines(text), json: .members(["enabled": .flag(isOn)]), table: TextTable(["enabled"], [["\(isOn)"]]))
    }
}

/// `auth status`: prints whether authentication is enabled.
package struct AuthStatusCommand: ResponseCommand {
    static let entry = CommandEntry(
        "status", [], "print whether authentication is on", examples: [.init("auth status", "needs no login")]
    ) { line throws(UsageError) in AuthStatusCommand() }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let response: AuthStatusResponse = try await context.withClient {
            try await $0.ask(.authStatus, AuthStatusRequest())
        }
        try context.show(
            response, Lines("Authentication Status: \(response.enabled)", "AuthRevision: \(response.authRevision)"),
            adding: [("enabled", .flag(response.enabled))],
            table: TextTable(["enabled", "revision"], [["\(response.enabled)", "\(response.authRevision)"]]))
        return .done
    }
}
