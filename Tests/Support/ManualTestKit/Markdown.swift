/// Formats the generated parts of pages.
public enum Markdown {
    public static func table(_ titles: [String], _ rows: [[String]]) -> String {
        func line(_ cells: [String]) -> String {
            "| " + cells.map { $0.replacing("|", with: "\\|") }.joined(separator: " | ") + " |\n"
        }
        return line(titles) + "|" + String(repeating: "---|", count: titles.count) + "\n" + rows.map(line).joined()
    }

    /// Formats the flags, variables, patterns and paths of a plain text as code. Text in back quotes stays as it is.
    public static func prose(_ text: String) -> String {
        text.split(separator: "`", omittingEmptySubsequences: false).enumerated().map { index, part in
            guard index.isMultiple(of: 2) else { return String(part) }
            return part.split(separator: " ", omittingEmptySubsequences: false).map(word).joined(separator: " ")
        }.joined(separator: "`")
    }

    private static func word(_ word: Substring) -> String {
        guard word.hasPrefix("--") || word.contains(where: { "*_=/<\\".contains($0) }) else { return String(word) }
        var code = word.drop { $0 == "(" }
        while code.last.map(",.;:)".contains) == true { code.removeLast() }
        return "\(word[..<code.startIndex])`\(code)`\(word[code.endIndex...])"
    }
}
