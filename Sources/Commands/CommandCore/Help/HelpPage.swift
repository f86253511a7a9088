/// Lays out paragraphs and lists for a terminal.
package struct HelpPage {
    static let columns = 100
    private static let nameColumnsMax = 24

    package private(set) var text = ""

    package init() {}

    package mutating func add(_ line: String) { text += line + "\n" }

    /// Joins consecutive lines into a paragraph. Indented lines are unchanged.
    package mutating func addParagraphs(_ details: String) {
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

    package mutating func list(_ flags: [any FlagDescription]) { list(flags.map { ($0.usage, $0.summary) }) }

    /// Two columns. If the first text is too long for its column, the second one starts on the next line.
    package mutating func list(_ rows: [(String, String)]) {
        let width = rows.map(\.0.count).filter { $0 <= Self.nameColumnsMax }.max() ?? Self.nameColumnsMax
        for (name, meaning) in rows {
            let text = Self.wrapped(meaning, indent: width + 4)
            let isLong = name.count > width
            let first = isLong ? "\(name)\n" + String(repeating: " ", count: width + 4) : name.padded(to: width + 2)
            add("  \(first)\(text)")
        }
    }

    /// Wraps the text between words. All lines except the first are indented.
    package static func wrapped(_ text: String, indent: Int) -> String {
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

extension FlagDescription {
    /// All forms of the flag and its value, such as `-w, --write-out FORMAT`.
    var usage: String { spellings.joined(separator: ", ") + (isSwitch ? "" : " \(placeholder)") }
}
