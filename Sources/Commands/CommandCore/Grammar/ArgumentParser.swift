/// Parses command lines according to the command tables.
///
///     holdfast [FLAG…] COMMAND [SUBCOMMAND] [WORD or FLAG]… [-- PROGRAM…]
package struct ArgumentParser: Sendable {
    package enum Request {
        case run(Make, ParsedArguments)
        case local(any LocalCommand)
        /// Run a command that has its own parser, with these arguments.
        case program(CommandEntry.Program, [String])
        /// Print help about a command, or about the program if the path is empty.
        case help([CommandEntry])
        case topic(HelpTopic)
    }

    package typealias Make = @Sendable (ParsedArguments) throws(UsageError) -> any ClientCommand

    private static let syntax = FlagSyntax(
        repetition: .rejected, switchesTakeValues: true, acceptsEmptyValues: true,
        unknownFlagHint: "; put -- before a word that begins with -")

    /// Commands of other programs, and ours that do the same. The first that exists at that place is suggested.
    private static let synonyms = [
        "status": ["check", "list"], "health": ["check"], "set": ["put", "configure"], "create": ["add", "configure"],
        "delete": ["del", "remove"], "remove": ["del", "delete"], "rm": ["del", "delete", "remove"],
        "ls": ["list", "get"], "list": ["get"],
    ]

    package let commands: [CommandEntry]
    /// Variables that set the common flags if these are not given.
    package let environment: [String: String]
    package var dialect = Dialect.holdfast

    package init(commands: [CommandEntry], environment: [String: String], dialect: Dialect = Dialect.holdfast) {
        self.commands = commands
        self.environment = environment
        self.dialect = dialect
    }

    package func parse(_ arguments: [String]) throws(UsageError) -> Request {
        var line = ParsedArguments()
        var path: [CommandEntry] = []
        var rest = arguments[...]
        var isHelp = false
        while let argument = rest.popFirst() {
            let entry = path.last
            let isLeaf = entry.map(\.commands.isEmpty) ?? false
            if argument == "--", isLeaf {
                if rest.isEmpty, entry?.child != .never { throw line.problem("missing program after --") }
                takeRest(rest, into: &line, of: entry)
                break
            }
            if argument == "--help" || argument == "-h" || (argument == "help" && !isLeaf) {
                isHelp = true
            } else if FlagSyntax.isFlag(argument) {
                try takeFlag(argument, &rest, into: &line, of: entry)
            } else if let entry, entry.child == .words, line.words.count == entry.words.count {
                // etcdctl takes flags from among the program's words, so its scripts may mean either.
                if dialect == .etcdctl, let flag = rest.first(where: FlagSyntax.isFlag) {
                    throw line.problem(
                        "\(UsageError.quoted(flag)) follows the program: write the flags of the command, then --, then the program"
                    )
                }
                line.child = [argument] + rest
                break
            } else if isLeaf {
                line.words.append(argument)
            } else if isHelp, path.isEmpty, let topic = topic(named: argument) {
                return .topic(topic)
            } else {
                path.append(try command(argument, after: path))
                line.given.command = path.map(\.name).joined(separator: " ")
                if case .program = path.last?.content { break }
            }
        }
        // Among arguments, -h may be a value or a flag of a program, so that line must not succeed.
        if isHelp, !line.words.isEmpty, arguments.first != "help" {
            throw line.problem("-h and --help take no arguments\(Self.syntax.unknownFlagHint ?? "")")
        }
        guard !isHelp, let entry = path.last else { return .help(path) }
        switch entry.content {
        case .command(let make):
            try checkWords(&line, of: entry)
            try addOptions(to: &line, of: entry)
            return .run(make, line)
        case .local(let make):
            try checkWords(&line, of: entry)
            return .local(try make(line.given))
        case .program(_, let run):
            guard line.flags.isEmpty else { throw line.problem("put the flags after the command") }
            return .program(run, Array(rest))
        case .group(let commands):
            throw line.problem("missing subcommand; use \(commands.map(\.name).joined(separator: ", "))")
        }
    }

    private func topic(named name: String) -> HelpTopic? { HelpTopic.all(with: commands).first { $0.name == name } }

    private func addOptions(to line: inout ParsedArguments, of entry: CommandEntry) throws(UsageError) {
        let variables = environment.filter { !entry.ignoredVariables.contains($0.key) }
        try VariableReader(environment: variables, dialect: dialect).add(to: &line)
        try entry.adjust(&line.given)
        line.options = try ClientOptions(line)
    }

    private func command(_ name: String, after path: [CommandEntry]) throws(UsageError) -> CommandEntry {
        let candidates = path.last?.commands ?? commands
        if let found = candidates.first(where: { $0.name == name }) { return found }
        let names = candidates.map(\.name)
        let meant = Self.synonyms[name]?.first(where: names.contains) ?? name
        let suggestion = Suggestion.text(for: meant, among: names)
        let rest = suggestion.isEmpty ? ": use \(names.joined(separator: ", "))" : suggestion
        throw UsageError(
            path.map(\.name).joined(separator: " "), "unknown command \(UsageError.quoted(name))\(rest)")
    }

    private func takeRest(_ rest: ArraySlice<String>, into line: inout ParsedArguments, of entry: CommandEntry?) {
        if let entry, entry.child != .never { line.child = Array(rest) } else { line.words += rest }
    }

    private func takeFlag(
        _ argument: String, _ rest: inout ArraySlice<String>, into line: inout ParsedArguments, of entry: CommandEntry?
    ) throws(UsageError) {
        var argument = argument
        let (spelling, value) = FlagSyntax.split(argument)
        if dialect == .etcdctl, spelling == "--\(ClientOptions.hex.name)" {
            argument = "--\(ClientOptions.printsHex.name)" + (value.map { "=\($0)" } ?? "")
        }
        let known = (entry?.flags ?? []) + ClientOptions.flags
        try line.given.takeFlag(argument, from: &rest, among: known, syntax: Self.syntax)
    }

    private func checkWords(_ line: inout ParsedArguments, of entry: CommandEntry) throws(UsageError) {
        let needed = entry.words.filter { !$0.hasPrefix("[") }
        guard line.words.count >= needed.count else {
            throw line.problem("missing \(needed[line.words.count])")
        }
        guard line.words.count <= entry.words.count else {
            let excess = UsageError.quoted(line.words[entry.words.count])
            let hint = entry.child == .never ? "" : ": put -- before a program to run"
            throw line.problem("unexpected argument \(excess)\(hint)")
        }
    }
}
