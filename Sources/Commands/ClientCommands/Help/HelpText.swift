/// The help of the program and of its commands, generated from the command tables.
struct HelpText {
    private var page = HelpPage()
    /// The help of a command that has its own parser.
    private var own: String?

    var text: String { own ?? page.text }

    /// Help for the last command of the path, or for the program if the path is empty.
    init(_ table: CommandTable, _ path: [CommandEntry]) {
        guard let entry = path.last else {
            addProgram(table)
            return
        }
        let names = path.map(\.name).joined(separator: " ")
        switch entry.content {
        case .command:
            addCommand(entry, names)
            page.add("\nFlags of all commands, such as --endpoints, --user and -w: `holdfast help flags`")
        case .local: addCommand(entry, names)
        case .group(let commands):
            page.add("holdfast \(names): \(entry.summary)\n")
            page.list(commands.map { (Self.usage($0), $0.summary) })
            addDetails(entry)
            page.add("\n`holdfast help \(names) COMMAND` explains one of them.")
        case .program(let help, _): own = help()
        }
    }

    private mutating func addProgram(_ table: CommandTable) {
        page.add("Holdfast: a replicated, durable coordination store that speaks the etcd v3 API.")
        page.add("\nUsage: holdfast COMMAND [ARGUMENT…] [FLAG…]")
        for section in table.sections where !section.commands.isEmpty {
            page.add("\n\(section.title):")
            page.list(section.commands.map { ($0.name, $0.summary) })
        }
        page.add("\nTo begin, run `holdfast serve` in one terminal, and `holdfast put greeting hello` in another.\n")
        page.list(
            [("holdfast help COMMAND", "explains a command, with examples")]
                + HelpTopic.all(with: table.commands).map { ("holdfast help \($0.name)", $0.summary) })
    }

    private mutating func addCommand(_ entry: CommandEntry, _ names: String) {
        let prefix = names.dropLast(entry.name.count)
        page.add(HelpPage.wrapped("holdfast \(prefix)\(Self.usage(entry)): \(entry.summary)", indent: 4))
        addDetails(entry)
        if !entry.flags.isEmpty {
            let shared = entry.flags.filter(SupervisedProgram.isExplainedInTopic)
            page.add("\nFlags:")
            page.list(entry.flags.filter { !SupervisedProgram.isExplainedInTopic($0) })
            if !shared.isEmpty {
                page.add("  " + shared.map { "--\($0.name)" }.joined(separator: ", ") + ":")
                page.add("      see `holdfast help programs`, which also says when the program is stopped")
            }
        }
        if !entry.examples.isEmpty { page.add("\nExamples:") }
        for example in entry.examples { page.add("  # \(example.meaning)\n  holdfast \(example.line)") }
    }

    private mutating func addDetails(_ entry: CommandEntry) {
        guard !entry.details.isEmpty else { return }
        page.add("")
        page.addParagraphs(entry.details)
    }

    static func usage(_ entry: CommandEntry) -> String {
        let words = entry.commands.isEmpty ? entry.words : ["COMMAND"]
        return ([entry.name] + words + (entry.child != .never ? ["[-- PROGRAM…]"] : [])).joined(separator: " ")
    }
}
