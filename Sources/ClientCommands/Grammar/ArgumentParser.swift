/// Parses command lines according to the command tables.
///
///     holdfast [FLAG…] COMMAND [SUBCOMMAND] [WORD or FLAG]… [-- PROGRAM…]
struct ArgumentParser: Sendable {
    enum Request {
        case run(Make, ParsedArguments)
        /// Print help about a command, or about the program if the path is empty.
        case help([CommandEntry])
    }

    typealias Make = @Sendable (ParsedArguments) throws(UsageError) -> any ClientCommand

    let commands: [CommandEntry]
    /// Variables that set the common flags if these are not given.
    let environment: [String: String]
    var dialect = Dialect.holdfast

    func parse(_ arguments: [String]) throws(UsageError) -> Request {
        var line = ParsedArguments(command: "")
        var path: [CommandEntry] = []
        var rest = arguments[...]
        var isHelp = false
        while let argument = rest.popFirst() {
            let entry = path.last
            let isLeaf = entry.map(\.commands.isEmpty) ?? false
            if argument == "--", isLeaf {
                takeRest(rest, into: &line, of: entry)
                break
            }
            if argument == "--help" || argument == "-h" || (argument == "help" && !isLeaf) {
                isHelp = true
            } else if argument.hasPrefix("-"), argument != "-" {
                try takeFlag(argument, &rest, into: &line, of: entry)
            } else if isLeaf {
                line.words.append(argument)
            } else {
                path.append(try command(argument, after: path))
                line.command = path.map(\.name).joined(separator: " ")
            }
        }
        guard !isHelp, let entry = path.last else { return .help(path) }
        let make: Make
        switch entry.content {
        case .command(let known): make = known
        case .group(let commands):
            throw line.problem("missing subcommand; use \(commands.map(\.name).joined(separator: ", "))")
        case .elsewhere: throw line.problem("put the flags after the command")
        }
        try checkWords(&line, of: entry)
        var variables = VariableReader(environment)
        try variables.add(to: &line)
        line.notes = variables.notes
        line.options = try ClientOptions(line)
        return .run(make, line)
    }

    private func command(_ name: String, after path: [CommandEntry]) throws(UsageError) -> CommandEntry {
        let candidates = path.last?.commands ?? commands
        if let found = candidates.first(where: { $0.name == name }) { return found }
        let names = candidates.map(\.name)
        let suggestion = Suggestion.text(for: name, among: names)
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
        let known = (entry?.flags ?? []) + ClientOptions.flags
        var parts = Self.parts(of: argument, known)
        if dialect == .etcdctl, parts[0] == "--\(ClientOptions.hex.name)" {
            parts[0] = "--\(ClientOptions.printsHex.name)"
        }
        guard let flag = known.first(where: { $0.spellings.contains(parts[0]) }) else {
            let suggestion = Suggestion.text(for: parts[0], among: known.flatMap(\.spellings))
            let hint = suggestion.isEmpty ? "; put -- before a word that begins with -" : suggestion
            throw line.problem("unknown flag \(parts[0])\(hint)")
        }
        let text: String
        if parts.count == 2 {
            text = parts[1]
        } else if flag.isSwitch {
            text = "true"
        } else {
            guard let next = rest.popFirst() else { throw line.problem("\(parts[0]) requires a value") }
            text = next
        }
        let given = ParsedArguments.Given(text: text, origin: parts[0])
        guard let before = line.flags.updateValue(given, forKey: flag.name) else { return }
        guard flag.name == ClientOptions.endpoints.name else {
            throw line.problem("--\(flag.name) is given twice")
        }
        line.flags[flag.name]?.text = "\(before.text),\(text)"
    }

    /// The flag, and its value if both are in one argument: `--limit=3`, `-w=json`, `-wjson`.
    private static func parts(of argument: String, _ known: [any FlagDescription]) -> [String] {
        let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        let letter = String(argument.prefix(2))
        guard !argument.hasPrefix("--"), parts[0].count > 2,
            known.contains(where: { !$0.isSwitch && $0.spellings.contains(letter) })
        else { return parts }
        return [letter, String(argument.dropFirst(2))]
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
        _ given: ParsedArguments.Given?, _ found: [(name: String, text: String)], _ flag: any FlagDescription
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
