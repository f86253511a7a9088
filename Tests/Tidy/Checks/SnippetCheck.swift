/// Swift examples in the documentation must compile: each one must also occur in a file that the tests build, except for white space and imports.
enum SnippetCheck {
    private static let fence = "```"

    static func violations(in repository: Repository) -> [String] {
        let compiled = repository.files.filter { $0.path.hasSuffix("Snippets.swift") }.map { dense($0.text) }
        return repository.articles.sorted { $0.key < $1.key }.flatMap { name, text in
            snippets(in: text).filter { snippet in !compiled.contains { $0.holds(dense(snippet)) } }
                .map { "\(name) shows code that no test compiles: \($0.byLine.first { !$0.isEmpty } ?? "")" }
        }
    }

    static func snippets(in text: String) -> [String] {
        var (snippets, current): ([String], [Substring]?) = ([], nil)
        for line in text.byLine {
            if let lines = current {
                if line == fence {
                    snippets.append(lines.joined(separator: "\n"))
                    current = nil
                } else if !line.hasPrefix("import ") {
                    current?.append(line)
                }
            } else if line == fence + "swift" {
                current = []
            }
        }
        return snippets
    }

    private static func dense(_ text: String) -> String {
        String(decoding: text.utf8.filter { $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: "\n") }, as: UTF8.self)
    }
}
