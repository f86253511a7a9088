/// Parses command lines according to the command tables.
///
///     holdfast [FLAG…] COMMAND [SUBCOMMAND] [WORD or FLAG]… [-- PROGRAM…]
struct ArgumentParser: Sendable {
    enum Request {
        case run(Make, ParsedArguments)
        case local(any LocalCommand)
        /// Run a command that has its own parser, with these arguments.
        case program(CommandEntry.Program, [String])
        /// Print help about a command, or about the program if the path is empty.
        case help([CommandEntry])
    }

    typealias Make = @Sendable (ParsedArguments) throws(UsageError) -> any ClientCommand

    private static let syntax = FlagSyntax(
        repetition: .rejected, switchesTakeValues: true, acceptsEmptyValues: true,
        unknownFlagHint: "; put -- before a word that begins with -")

    /// Commands of other programs, and ours that do the same. The first that exists at that place is suggested.
    private static let synonyms = [
        "status": ["check", "list"], "health": ["check"], "set": ["put", "configure"], "create": ["add", "configure"],
        "delete": ["del", "remove"], "remove": ["del", "delete"], "rm": ["del", "delete", "remove"],
        "ls": ["list", "get"], "list": ["get"],
    ]

    let commands: [CommandEntry]
    /// Variables that set the common flags if these are not given.
    let environment: [String: String]
    var dialect = Dialect.holdfast

    func parse(_ arguments: [String]) throws(UsageError) -> Request {
        var line = ParsedArguments()
        var path: [CommandEntry] = []
        var rest = arguments[...]
        var isHelp = false
        while let argument = rest.popFirst() {
            let entry = path.last
            let isLeaf = entry.map(\.commands.isEmpty) ?? false
            let hasProgram = entry?.child == .words && line.words.count > entry?.words.count ?? 0
            if hasProgram, dialect == .holdfast, argument == "--" || FlagSyntax.isFlag(argument) {
                let name = FlagSyntax.split(argument).0
                line.notes.append("the program does not get \(name): put flags before the program, and -- between them")
            }
            if argument == "--", isLeaf {
                if rest.isEmpty, entry?.child != .never, !hasProgram { throw line.problem("missing program after --") }
                takeRest(rest, into: &line, of: entry)
                break
            }
            if argument == "--help" || argument == "-h" || (argument == "help" && !isLeaf) {
                isHelp = true
            } else if FlagSyntax.isFlag(argument) {
                try takeFlag(argument, &rest, into: &line, of: entry)
            } else if isLeaf {
                line.words.append(argument)
            } else {
                path.append(try command(argument, after: path))
                line.given.command = path.map(\.name).joined(separator: " ")
                if case .program = path.last?.content { break }
            }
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

    private func addOptions(to line: inout ParsedArguments, of entry: CommandEntry) throws(UsageError) {
        var variables = VariableReader(environment.filter { !entry.ignoredVariables.contains($0.key) })
        try variables.add(to: &line)
        line.notes += variables.notes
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
        if entry.child == .words, line.words.count > entry.words.count {
            line.child = line.words[entry.words.count...] + line.child
            line.words.removeLast(line.words.count - entry.words.count)
        }
        guard line.words.count <= entry.words.count else {
            let excess = UsageError.quoted(line.words[entry.words.count])
            let hint = entry.child == .never ? "" : ": put -- before a program to run"
            throw line.problem("unexpected argument \(excess)\(hint)")
        }
    }
}

/// Reads the common flags from environment variables: both `HOLDFAST_ENDPOINTS` and `ETCDCTL_ENDPOINTS` set `--endpoints`.
///
/// A flag takes precedence over its `HOLDFAST_…` variable, and that over etcdctl's. If two of them differ, a warning names both.
struct VariableReader {
    private let environment: [String: String]
    private(set) var notes: [String] = []

    init(_ environment: [String: String]) { self.environment = environment }

    /// Variables that etcdctl or one of its commands reads and that have no flag.
    private static let otherVariables: Set = ["ETCDCTL_API", "ETCDCTL_WATCH_KEY", "ETCDCTL_WATCH_RANGE_END"]
    /// Flags for output and timeouts. Overriding their variables for a single command is normal and causes no warning.
    private static let harmless: Set = [
        ClientOptions.format.name, ClientOptions.timeout.name, ClientOptions.hex.name, ClientOptions.base64.name,
        ClientOptions.printsHex.name, ClientOptions.connectTimeout.name, ClientOptions.keepAliveInterval.name,
        ClientOptions.keepAliveTimeout.name, ClientOptions.isVerbose.name,
    ]

    mutating func add(to line: inout ParsedArguments) throws(UsageError) {
        let notations: Set = [ClientOptions.hex.name, ClientOptions.base64.name, ClientOptions.printsHex.name]
        let hasNotation = !notations.isDisjoint(with: line.flags.keys)
        for flag in ClientOptions.flags {
            // A notation flag on the command line overrides the variables of all notation flags.
            if hasNotation, notations.contains(flag.name) { continue }
            let names = [flag.variable, flag.etcdctlVariable].compactMap(\.self)
            let found = names.compactMap { name in
                environment[name].flatMap { $0.isEmpty ? nil : (name: name, text: $0) }
            }
            compare(line.flags[flag.name], found, flag)
            guard line.flags[flag.name] == nil, let first = found.first else { continue }
            line.flags[flag.name] = .init(text: first.text, origin: first.name, isVariable: true)
        }
        try checkOthers(line)
    }

    private mutating func compare(
        _ given: GivenArguments.Value?, _ found: [(name: String, text: String)], _ flag: any FlagDescription
    ) {
        var all = found.map { (name: $0.name, text: $0.text) }
        if let given, !Self.harmless.contains(flag.name) { all.insert((given.origin, given.text), at: 0) }
        guard let first = all.first, let other = all.dropFirst().first(where: { $0.text != first.text }) else { return }
        // Does not print the values, because one may be a password.
        notes.append("\(first.name) and \(other.name) differ; using \(first.name)")
    }

    private mutating func checkOthers(_ line: ParsedArguments) throws(UsageError) {
        let known = Set(ClientOptions.flags.compactMap(\.etcdctlVariable)).union(Self.otherVariables)
        for name in environment.keys.filter({ $0.hasPrefix("ETCDCTL_") }).sorted() where !known.contains(name) {
            notes.append("unknown variable \(name) is ignored")
        }
        if let version = environment["ETCDCTL_API"], !["", "3"].contains(version) {
            throw line.problem("ETCDCTL_API \(version): only version 3 of the API is supported")
        }
    }
}
