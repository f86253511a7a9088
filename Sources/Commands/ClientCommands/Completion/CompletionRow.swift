/// The possible completions after a command. Derived from the command tables for the shell scripts.
struct CompletionRow {
    struct Choice {
        var name: String
        var meaning: String
    }

    /// The command so far, such as `lease grant`. Empty at the start of a line.
    let path: [String]
    let commands: [Choice]
    let flags: [any FlagDescription]

    var choices: [Choice] {
        commands + flags.flatMap { flag in flag.spellings.map { Choice(name: $0, meaning: flag.summary) } }
    }

    /// One row for the program and one for each command.
    static func rows(of table: CommandTable) -> [CompletionRow] {
        let commands = table.commands
        return [CompletionRow(path: [], commands: commands.map(choice), flags: ClientOptions.flags)]
            + commands.flatMap { rows(of: $0, after: []) }
    }

    private static func rows(of entry: CommandEntry, after path: [String]) -> [CompletionRow] {
        let path = path + [entry.name]
        return switch entry.content {
        case .command:
            [
                CompletionRow(
                    path: path, commands: choices(entry.words.first ?? ""), flags: entry.flags + ClientOptions.flags)
            ]
        case .group(let commands):
            [CompletionRow(path: path, commands: commands.map(choice), flags: [])]
                + commands.flatMap { rows(of: $0, after: path) }
        case .local, .program:
            [CompletionRow(path: path, commands: choices(entry.words.first ?? ""), flags: entry.flags)]
        }
    }

    /// The alternatives of an argument such as `bash|zsh|fish`; empty for other arguments.
    private static func choices(_ word: String) -> [Choice] {
        word.contains("|") ? word.split(separator: "|").map { Choice(name: String($0), meaning: "") } : []
    }

    private static func choice(_ entry: CommandEntry) -> Choice { Choice(name: entry.name, meaning: entry.summary) }
}
