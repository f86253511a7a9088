/// The description of a command, from which command lines are parsed and help and completion are generated.
package struct CommandEntry: Sendable {
    /// Whether the command can start a user's program.
    package enum Child: Sendable {
        case never
        /// The program follows `--`.
        case perhaps
        /// The program can also follow the arguments without `--`. Every word after its name belongs to it.
        case words
    }

    package struct Example: Sendable {
        package var line: String
        package var meaning: String

        package init(_ line: String, _ meaning: String) {
            self.line = line
            self.meaning = meaning
        }
    }

    package enum Content: Sendable {
        /// Creates the command from the parsed arguments.
        case command(@Sendable (ParsedArguments) throws(UsageError) -> any ClientCommand)
        case group([CommandEntry])
        case local(@Sendable (GivenArguments) throws(UsageError) -> any LocalCommand)
        case program(help: @Sendable () -> String, run: Program)
    }

    /// Runs a command with the arguments after its name and the environment. Returns the exit code.
    package typealias Program = @Sendable ([String], [String: String]) -> Int32

    package let name: String
    /// The arguments, such as `KEY`. Optional ones are in brackets.
    package let words: [String]
    package let child: Child
    /// One line, for lists of commands.
    package let summary: String
    /// Further help, printed only for the command itself.
    package let details: String
    package let flags: [any FlagDescription]
    package let examples: [Example]
    package let content: Content
    /// For a command that the program adds to the table: help lists it beside `history`.
    package var isAboutUndo = false
    /// Further pages of the help that belong to this command.
    var topics: [HelpTopic] = []
    /// Variables of the common flags that this command does not read.
    package var ignoredVariables: Set<String> = []
    /// Changes the common flags before they are parsed, for a command in which they have other defaults or forms.
    package var adjust: @Sendable (inout GivenArguments) throws(UsageError) -> Void = { _ in }

    package init(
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
    package init(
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

    /// A command that uses no cluster. It reads no variables. The flags of all commands are accepted, and have no effect.
    package init(
        local name: String, _ words: [String], _ summary: String, details: String = "",
        flags: [any FlagDescription] = [], examples: [Example] = [],
        _ make: @escaping @Sendable (GivenArguments) throws(UsageError) -> any LocalCommand
    ) {
        (self.name, self.words, self.summary, self.details) = (name, words, summary, details)
        (child, self.flags, self.examples) = (.never, flags, examples)
        content = .local(make)
    }

    /// A command with its own parser and help text. It runs on the first thread, and handles signals itself.
    ///
    /// - Parameter words: its arguments, for completion.
    package init(
        program name: String, _ words: [String], _ summary: String, help: @escaping @Sendable () -> String,
        topics: [HelpTopic] = [], run: @escaping Program
    ) {
        (self.name, self.words, self.summary) = (name, words, summary)
        (child, details, flags, examples) = (.never, "", [], [])
        content = .program(help: help, run: run)
        self.topics = topics
    }

    package var commands: [CommandEntry] {
        guard case .group(let commands) = content else { return [] }
        return commands
    }
}
