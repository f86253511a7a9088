/// The description of a command, from which command lines are parsed and help and completion are generated.
struct CommandEntry: Sendable {
    /// Whether the command can start a user's program.
    enum Child: Sendable {
        case never
        /// The program follows `--`.
        case perhaps
        /// The program can also follow the arguments without `--`.
        case words
    }

    struct Example: Sendable {
        var line: String
        var meaning: String

        init(_ line: String, _ meaning: String) {
            self.line = line
            self.meaning = meaning
        }
    }

    enum Content: Sendable {
        /// Creates the command from the parsed arguments.
        case command(@Sendable (ParsedArguments) throws(UsageError) -> any ClientCommand)
        case group([CommandEntry])
        /// Another part of the program parses the command. The strings are its possible next words.
        case elsewhere([String])
    }

    let name: String
    /// The arguments, such as `KEY`. Optional ones are in brackets.
    let words: [String]
    let child: Child
    /// One line, for lists of commands.
    let summary: String
    /// Further help, printed only for the command itself.
    let details: String
    let flags: [any FlagDescription]
    let examples: [Example]
    let content: Content

    init(
        _ name: String, _ words: [String] = [], child: Child = .never, _ summary: String, details: String = "",
        flags: [any FlagDescription] = [], examples: [Example] = [],
        _ make: @escaping @Sendable (ParsedArguments) throws(UsageError) -> any ClientCommand
    ) {
        self.name = name
        self.words = words
        self.child = child
        self.summary = summary
        self.details = details
        self.flags = flags
        self.examples = examples
        content = .command(make)
    }

    /// A group of commands under one name.
    ///
    /// - Parameter flags: flags that all commands of the group have. They may also precede the subcommand.
    init(
        group name: String, _ summary: String, details: String = "", flags: [any FlagDescription] = [],
        _ commands: [CommandEntry]
    ) {
        self.name = name
        self.summary = summary
        self.flags = flags
        self.details = details
        (words, child, examples) = ([], .never, [])
        content = .group(commands)
    }

    /// A command that another part of the program handles. Listed here for help, completion and suggestions.
    init(elsewhere command: OtherCommand) {
        (name, summary) = (command.name, command.summary)
        (words, child, details, flags, examples) = ([], .never, "", [], [])
        content = .elsewhere(command.words)
    }

    var commands: [CommandEntry] {
        guard case .group(let commands) = content else { return [] }
        return commands
    }
}
