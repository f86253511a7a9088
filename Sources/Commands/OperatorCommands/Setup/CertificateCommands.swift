internal import Bytes
internal import ClusterSetup
package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import LinuxSystem
internal import UserCommands

/// The group of `cert` commands.
package enum CertificateCommands {
    package static let group = CommandEntry(
        group: "cert", "make, revoke and inspect certificates",
        [
            CertificateIssueCommand.entry, CertificateRevokeCommand.entry, CertificateAcceptCommand.entry,
            CommandEntry(
                local: "show", ["FILE"], "print what a certificate or a key is, and when it expires",
                examples: [.init("cert show /etc/holdfast/server.crt", "the certificate of this member")]
            ) { given throws(UsageError) in CertificateShowCommand(path: try SnapshotPath.read(given)) },
        ])
}

package struct CertificateShowCommand: LocalCommand {
    let path: String

    package func run() throws -> String { try CredentialReport.text(of: path) }
}

/// `cert issue`: makes the certificate of a user, and can add the user to the cluster.
package struct CertificateIssueCommand: ClientCommand {
    private static let grant = Flag(
        "grant", .text("PREFIX"),
        "also add the user to the cluster, with a role of its name for the keys and locks that begin with PREFIX")

    static let entry = CommandEntry(
        "issue", ["DIRECTORY", "USER"], "make or renew the certificate of a user",
        details: """
            DIRECTORY is that of `holdfast setup`. Writes the certificate, its key and a file with variables to DIRECTORY/users/USER. A renewal keeps the earlier --days.

            Only with --grant does the command connect to the cluster; it needs the operator's variables then. Each further --grant adds a prefix to the user's role.
            A new user gets a random password that is not printed. For the JSON API, set one with `holdfast user passwd`.
            """,
        flags: [grant, SetupCommand.days],
        examples: [.init("cert issue prod shop --grant shop/", "a user for an application")]
    ) { line throws(UsageError) in
        let prefix = try line.value(of: grant)
        guard prefix != "" else { throw line.problem("--grant needs a prefix that is not empty") }
        if let prefix, prefix.coversSharedNames {
            throw line.problem(
                "--grant \(UsageError.quoted(prefix)) would include names that begin with holdfast/ or $, which all applications share: use another prefix"
            )
        }
        guard prefix == nil || line.words[1] != "root" else { throw line.problem("root has all permissions already") }
        return CertificateIssueCommand(
            path: try SnapshotPath.read(line.given), user: line.words[1], prefix: prefix,
            days: try line.given.value(of: SetupCommand.days))
    }

    let path: String
    let user: String
    let prefix: String?
    let days: Int64?

    package var formats: [OutputFormat] { [.simple] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let directory = try SetupDirectory(path)
        if prefix != nil { try directory.requireOperator(of: path, for: "--grant", context) }
        try directory.check(user: user)
        var revoked: [CertificateFile] = []
        if let prefix {
            do {
                try await context.withClient { client in
                    revoked = try await add(granting: Array(prefix.utf8), directory, client)
                    guard try await !client.users.status().mustLogIn else { return }
                    context.note(
                        "warning: authentication is off, so every user may do everything. Run: holdfast auth enable --add-root"
                    )
                }
            } catch let error as HoldfastError where error.code == .permissionDenied {
                throw SetupDirectory.needsOperator(of: path, for: "--grant")
            } catch let error as HoldfastError {
                throw CommandError(
                    error, after: "the user may have been added", "Run the command again to complete the user.")
            }
        }
        let (folder, expires) = try directory.issue(
            for: user, days: days, revokes: !revoked.isEmpty, isNewUser: !revoked.isEmpty)
        var lines = Lines("Wrote \(folder). The certificate expires on \(expires).")
        if !revoked.isEmpty { lines.add("The user is new, so the earlier certificates of this name are revoked.") }
        if let prefix {
            try await context.withClient { try await $0.accept(newest: try directory.certificates(of: user)) }
            lines.add("User \(user) may read and write the keys and locks that begin with \(prefix)")
        }
        try context.write(lines)
        return .done
    }

    /// The user gets its role while that is empty, so a run that was interrupted can be repeated.
    ///
    /// - Returns: the certificates that it has revoked, because they are older than the user.
    private func add(granting prefix: [UInt8], _ directory: SetupDirectory, _ client: HoldfastClient) async throws
        -> [CertificateFile]
    {
        let users = client.users
        let (exists, roleExists) = (try await users.list().contains(user), try await users.roles().contains(user))
        let roles = exists ? try await users.roles(of: user) : []
        if let other = roles.first(where: { $0 != user }) {
            throw CommandError(
                "the user \(user) has the role \(other.printable), so its certificate would allow more than --grant says. Choose another name. If the certificate may have that role, leave out --grant, and add prefixes with `holdfast role grant-permission`.\nNothing was changed."
            )
        }
        for other in roleExists ? try await users.list() : [] where other != user {
            guard try await users.roles(of: other).contains(user) else { continue }
            throw CommandError(
                "the user \(other.printable) has the role \(user), and would get the permission too. Choose another name, or use `holdfast role grant-permission`.\nNothing was changed."
            )
        }
        let earlier = exists ? [] : try directory.certificates(of: user)
        if !roles.contains(user) {
            if roleExists, try await !users.permissions(of: user).isEmpty {
                throw CommandError(
                    "a role \(user) exists, and has permissions that this user does not have. Choose another name, or \(exists ? "" : "add the user and ")run `holdfast user grant-role \(user) \(user)`.\nNothing was changed."
                )
            }
            let password = String(decoding: Base64.url.encode(SystemRandom.bytes(24)), as: UTF8.self)
            try await client.revoke(earlier)
            if !exists { try await users.add(user, password: password) }
            if !roleExists { try await users.addRole(user) }
            try await users.grant(user, to: user)
        }
        try await users.grantPermission(.readAndWrite, on: .prefix(Key(prefix)), to: user)
        let locks = ProtectedResource(kind: .lock, name: prefix, isPrefix: true)
        _ = try await ResourcePermissionCommand(role: user, resource: locks, access: .readWrite).grant(with: client)
        return earlier
    }
}
