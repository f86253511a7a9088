/// The messages that the manual explains must exist in the programs. This finds rows that must change together with a message.
///
/// A row of a table starts with messages formatted as code. `…` stands for variable text.
enum MessageCheck {
    static let page = "Sources/Manual/reference/troubleshooting.md"

    static func violations(in repository: Repository) -> [String] {
        let sources = repository.sources.map { $0.codeAndStrings.replacing("\\\"", with: "\"") }
        return messages(in: repository.articles[page] ?? "").flatMap { message in
            fragments(of: message).filter { fragment in !sources.contains { $0.holds(fragment) } }
                .map { "\(page) explains a message that no program prints: \($0)" }
        }
    }

    /// Returns the text formatted as code in the first column of the tables.
    static func messages(in text: String) -> [String] {
        text.byLine.filter { $0.hasPrefix("| `") }.flatMap { line in
            line.dropFirst(2).prefix { $0 != "|" }.split(separator: "`", omittingEmptySubsequences: false)
                .enumerated().filter { $0.offset % 2 == 1 }.map { String($0.element) }
        }
    }

    /// Returns the constant parts of a message, without the name of the `/readyz` check before it.
    static func fragments(of message: String) -> [String] {
        var message = message[...]
        if message.hasPrefix("[-]"), let end = message.ranges(of: " failed: ").first {
            message = message[end.upperBound...]
        }
        return message.split(separator: "…").map { part in
            String(part.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
        }.filter { $0.utf8.count > 1 }
    }
}
