internal import LinuxSystem

/// `completion`: prints a script with which a shell completes the names of commands and flags.
struct CompletionCommand: ClientCommand {
    /// - Parameter table: returns the table of all commands. A closure, because the table contains this entry.
    static func entry(_ table: @escaping @Sendable () -> CommandTable) -> CommandEntry {
        CommandEntry(
            "completion", [Shell.allCases.map(\.rawValue).joined(separator: "|")],
            "print a shell script that completes commands and flags",
            examples: [
                .init(
                    "completion bash > ~/.local/share/bash-completion/completions/holdfast",
                    "install it for bash")
            ]
        ) { line throws(UsageError) in
            guard let shell = Shell(rawValue: line.words[0]) else {
                throw line.problem("\(UsageError.quoted(line.words[0])): use bash, zsh or fish")
            }
            return CompletionCommand(shell: shell, table: table)
        }
    }

    let shell: Shell
    let table: @Sendable () -> CommandTable

    func run(in context: CommandContext) async throws -> ExitCode {
        let script = shell.script(for: CompletionRow.rows(of: table()))
        guard context.console.write(Array(script.utf8), .output) else { throw OutputClosed() }
        return .done
    }
}
