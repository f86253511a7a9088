/// The help texts, generated from the command tables.
struct HelpText {
    private(set) var text = ""

    /// Help for the last command of the path, or for the program if the path is empty.
    init(_ table: CommandTable, _ path: [CommandEntry]) {
        guard let entry = path.last else {
            addProgram(table)
            return
        }
        let name = "holdfast " + path.map(\.name).joined(separator: " ")
        switch entry.content {
        case .command:
            addCommand(entry, name)
            add("\nFlags of all commands:")
            list(ClientOptions.flags.map { (Self.spelling($0), $0.summary) })
        case .local: addCommand(entry, name)
        case .group(let commands):
            add("\(name): \(entry.summary)\n")
            list(commands.map { (Self.usage($0), $0.summary) })
            if !entry.details.isEmpty {
                add("")
                addParagraphs(entry.details)
            }
            add("\n`holdfast help \(path.map(\.name).joined(separator: " ")) COMMAND` explains one of them.")
        case .program(let help, _): text = help()
        }
    }

    private mutating func addProgram(_ table: CommandTable) {
        add("Holdfast: a replicated, durable coordination store that speaks the etcd v3 API.")
        add("\nUsage: holdfast COMMAND [ARGUMENT…] [FLAG…]")
        add("\nStart a member in one terminal, and use it in another:")
        add("  holdfast serve")
        add("  holdfast put greeting hello")
        add("  holdfast get greeting")
        for section in table.sections where !section.commands.isEmpty {
            add("\n\(section.title):")
            list(section.commands.map { ($0.name, $0.summary) })
        }
        add("\nFlags of all commands that use a cluster:")
        list(ClientOptions.flags.map { (Self.spelling($0), $0.summary) })
        add("")
        addParagraphs(Self.notes)
        add("\nExit codes:")
        list(Self.exitCodes)
        add("\n`holdfast help COMMAND` explains a command, with examples.")
    }

    static let exitCodes = [
        ("0", "success"),
        (
            "1",
            "error; after a failed write the message says whether it was applied. `cas`: the key was different. `check`: warnings"
        ),
        ("2", "invalid command line, nothing was changed. `check`: critical problems"),
        ("3", "`mirror verify`, `feed verify`: keys differ"),
        ("75", "`lock --wait`: another process holds the lock"),
        ("128 + N", "ended by signal N"),
        ("others", "exit code of the program that the command ran"),
    ]

    private static let notes = """
        Environment variables can replace these flags: HOLDFAST_ENDPOINTS sets --endpoints, and so on. The variables of etcdctl work as well: ETCDCTL_ENDPOINTS, ETCDCTL_CACERT, ETCDCTL_USER, …
        A flag overrides both variables, and HOLDFAST_ overrides ETCDCTL_.

        The commands and flags of etcdctl 3.5 work and print the same output, with these exceptions: --hex also reads hexadecimal (--print-hex only prints it);
        --keys-only prints no empty lines; `lease list` prints no title; `user get --detail` also lists the roles; `watch` with a program does not print the changes; `lock` and `elect` print a fencing token; `lease revoke` lets a holder stop before its lease ends.
        If the program is started through a link named etcdctl, it behaves like etcdctl in these cases, too.
        """

    private mutating func addCommand(_ entry: CommandEntry, _ name: String) {
        let prefix = name.dropLast(entry.name.count)
        add(Self.wrapped("\(prefix)\(Self.usage(entry)): \(entry.summary)", indent: 4))
        if !entry.details.isEmpty {
            add("")
            addParagraphs(entry.details)
        }
        if !entry.flags.isEmpty {
            add("\nFlags:")
            list(entry.flags.map { (Self.spelling($0), $0.summary) })
        }
        if !entry.examples.isEmpty { add("\nExamples:") }
        for example in entry.examples { add("  # \(example.meaning)\n  holdfast \(example.line)") }
    }

    static func usage(_ entry: CommandEntry) -> String {
        let words = entry.commands.isEmpty ? entry.words : ["COMMAND"]
        return ([entry.name] + words + (entry.child != .never ? ["[-- PROGRAM…]"] : [])).joined(separator: " ")
    }

    private static func spelling(_ flag: any FlagDescription) -> String {
        flag.spellings.joined(separator: ", ") + (flag.isSwitch ? "" : " \(flag.placeholder)")
    }

    private mutating func add(_ line: String) { text += line + "\n" }

    /// Joins consecutive lines into a paragraph. Indented lines are unchanged.
    private mutating func addParagraphs(_ details: String) {
        var paragraph: [Substring] = []
        func flush(_ text: inout String) {
            if !paragraph.isEmpty { text += Self.wrapped(paragraph.joined(separator: " "), indent: 0) + "\n" }
            paragraph = []
        }
        for line in details.split(separator: "\n", omittingEmptySubsequences: false) {
            guard line.isEmpty || line.hasPrefix(" ") else {
                paragraph.append(line)
                continue
            }
            flush(&text)
            text += line + "\n"
        }
        flush(&text)
    }

    /// Two columns. If the first text is too long for its column, the second one starts on the next line.
    private mutating func list(_ rows: [(String, String)]) {
        let width = min(rows.map(\.0.count).max() ?? 0, 28)
        for (name, meaning) in rows {
            let text = Self.wrapped(meaning, indent: width + 4)
            let isLong = name.count > width
            let first = isLong ? "\(name)\n" + String(repeating: " ", count: width + 4) : name.padded(to: width + 2)
            add("  \(first)\(text)")
        }
    }

    private static let columns = 100

    /// Wraps the text between words. All lines except the first are indented.
    private static func wrapped(_ text: String, indent: Int) -> String {
        var (lines, width) = ("", indent)
        for word in text.split(separator: " ") {
            if width > indent, width + 1 + word.count > columns {
                lines += "\n" + String(repeating: " ", count: indent)
                width = indent
            } else if width > indent {
                lines += " "
                width += 1
            }
            lines += word
            width += word.count
        }
        return lines
    }
}
