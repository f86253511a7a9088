/// Generated text, without line ends.
typealias Lines = [String]

extension Lines {
    /// A documentation comment of Swift.
    static func documentation(_ comment: [String]) -> Lines { comment.map { "///" + $0 } }

    /// Indents the body between two lines.
    static func block(_ start: String, _ body: Lines, end: String = "}", indentation: String = "    ") -> Lines {
        if body.isEmpty { return [start + end] }
        return [start] + body.map { $0.isEmpty ? $0 : indentation + $0 } + [end]
    }

    /// An array literal with one element in a line. `start` ends with the opening bracket.
    static func list(_ start: String, _ elements: [String], end: String = "]") -> Lines {
        block(start, elements.map { $0 + "," }, end: end)
    }

    /// Puts an empty line between the parts that have lines.
    static func paragraphs(_ parts: [Lines]) -> Lines { Array(parts.filter { !$0.isEmpty }.joined(separator: [""])) }

    var text: String { joined(separator: "\n") + "\n" }
}

extension [String] {
    /// An array literal of strings, in one line.
    var literal: String { "[" + map { "\"\($0)\"" }.joined(separator: ", ") + "]" }
}
