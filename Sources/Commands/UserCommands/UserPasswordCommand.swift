package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import LinuxSystem

/// `user add` and `user passwd`: create a user, or change a password.
package struct UserPasswordCommand: ResponseCommand {
    private static let certified = Flag("no-password", "add a user without a password, who logs in with a certificate")

    static let entries = [
        CommandEntry(
            "add", ["USER"], "add a user without permissions",
            details: "\(PasswordInput.details) USER can also be NAME:PASSWORD.",
            flags: PasswordInput.flags + [certified],
            examples: [
                .init("user add ann", "then: holdfast user grant-role ann ROLE"),
                .init("user add backup --interactive=false < password.txt", "from a script"),
            ]
        ) { line throws(UsageError) in
            // As in etcdctl, the name may contain a colon if a flag says what the password is.
            let isWhole = try line.has(certified) || line.flags[PasswordInput.text.name] != nil
            let parts = line.words[0].split(
                separator: ":", maxSplits: isWhole ? 0 : 1, omittingEmptySubsequences: false
            )
            .map(String.init)
            if try line.has(certified) {
                try line.reject([certified, PasswordInput.text])
                return CallCommand(
                    "User \(parts[0]) created", .userAdd,
                    AuthUserAddRequest(name: parts[0], options: UserAddOptions(noPassword: true)))
            }
            return UserPasswordCommand(
                name: parts[0], isNew: true, password: try PasswordInput(line, parts.count == 2 ? parts[1] : nil))
        },
        CommandEntry(
            "passwd", ["USER"], "change the password of a user",
            details: "\(PasswordInput.details) Clients that logged in with the old password must log in again.",
            flags: PasswordInput.flags, examples: [.init("user passwd ann", "prompts for the new password")]
        ) { line throws(UsageError) in
            UserPasswordCommand(name: line.words[0], isNew: false, password: try PasswordInput(line))
        },
    ]

    let name: String
    let isNew: Bool
    let password: PasswordInput

    package var changesData: Bool { true }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let password = try await password.read(for: name, context)
        guard isNew else {
            return try await CallCommand(
                "Password updated", .userChangePassword, AuthUserChangePasswordRequest(name: name, password: password)
            ).run(in: context)
        }
        return try await CallCommand(
            "User \(name) created", .userAdd, AuthUserAddRequest(name: name, password: password)
        ).run(in: context)
    }
}

/// A user's new password: from the command line, from a prompt on the terminal, or from standard input.
package struct PasswordInput: Sendable {
    static let text = Flag(
        "new-user-password", .text("PASSWORD"), "new password; process lists show it")
    private static let interactive = Flag(
        "interactive", "ask for the password at the terminal; =false reads it from standard input")
    static let flags: [any FlagDescription] = [text, interactive]
    static let details = """
        Asks for the password at the terminal, twice. If standard input is not a terminal, reads the password from its first line. A password can have 72 bytes.
        """

    private let given: String?
    private let mayPoll: Bool

    /// - Parameter password: a password that was given in another way than by a flag.
    init(_ line: ParsedArguments, _ password: String? = nil) throws(UsageError) {
        given = try line.value(of: Self.text) ?? password
        mayPoll = try line.value(of: Self.interactive) ?? true
    }

    func read(for user: String, _ context: CommandContext) async throws -> String {
        let password = if let given { given } else { try await ask(for: user, context) ?? line(context) }
        guard !password.isEmpty else { throw CommandError("the password is empty\nNothing was changed.") }
        // Members reject it too, but those of earlier releases and of etcd 3.4 do not.
        guard password.utf8.count <= 72 else {
            throw CommandError(
                "a password can have at most 72 bytes, because bcrypt ignores the rest: choose a shorter one\nNothing was changed."
            )
        }
        return password
    }

    /// Prompts for the password; nil if standard input is not a terminal.
    private func ask(for user: String, _ context: CommandContext) async throws -> String? {
        guard mayPoll else { return nil }
        // Handles signals, so that the terminal's settings are restored before the program ends.
        return try await context.interruption.cancelling {
            guard let first = try context.console.readSecret("Password of \(user): ") else { return nil }
            guard !first.isEmpty else { return "" }
            let second = try context.console.readSecret("Type password of \(user) again for confirmation: ")
            guard first == second else { throw CommandError("the two passwords differ\nNothing was changed.") }
            return try Self.text(of: first)
        }
    }

    /// Reads the first line only, as etcdctl does, so that a pipe that stays open does not block the command.
    private func line(_ context: CommandContext) throws -> String {
        let line = Array(FileText.unmarked(try (context.console.readLine() ?? [])[...]))
        return try Self.text(of: line.last == UInt8(ascii: "\r") ? line.dropLast() : line)
    }

    private static func text(of bytes: [UInt8]) throws -> String {
        guard let text = String(validating: bytes, as: UTF8.self) else {
            throw CommandError("the password is not valid UTF-8\nNothing was changed.")
        }
        return text
    }
}
