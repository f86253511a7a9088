/// References in documentation pages are valid: other pages and their headings, Swift files, symbols in double back quotes, and the functions that a
/// table of the manual assigns to a file.
enum PageCheck {
    static func violations(in repository: Repository) -> [String] {
        let all = repository.articles
        let words = Set(repository.files.flatMap { $0.code[...].identifiers })
        return all.sorted { $0.key < $1.key }.flatMap { path, text in
            let prose = proseLines(of: text)
            return links(in: prose, of: path, to: all) + missingFiles(in: prose, of: path, repository.files)
                + missingSymbols(in: prose, of: path, words) + misplacedFunctions(in: prose, of: path, repository.files)
        }
    }

    /// Returns the lines outside of fenced and indented blocks.
    private static func proseLines(of text: String) -> [Substring] {
        var isInBlock = false
        return text.byLine.filter { line in
            if line.drop(while: { $0 == " " }).hasPrefix("```") && !line.dropFirst(3).contains("`") {
                isInBlock.toggle()
                return false
            }
            return !isInBlock && !line.hasPrefix("    ")
        }
    }

    // MARK: Links

    private static func links(in lines: [Substring], of page: String, to pages: [String: String]) -> [String] {
        lines.filter { String($0).holds("](") }.flatMap { line in
            line.split(separator: "](", omittingEmptySubsequences: false).dropFirst().compactMap { rest in
                let target = rest.prefix { $0 != ")" }
                guard !String(target).holds("://") else { return nil }
                let parts = target.split(separator: "#", omittingEmptySubsequences: false)
                let path = parts[0].isEmpty ? page : resolved(parts[0], from: page)
                // Only pages are known here, not other files.
                guard path.hasSuffix(".md") else { return nil }
                guard let text = pages[path] else { return "\(page) links to \(target), which is not there" }
                let anchor = parts.count > 1 ? parts[1] : ""
                let isThere = anchor.isEmpty || headings(of: text).contains(String(anchor))
                return isThere ? nil : "\(page) links to \(target), which has no such heading"
            }
        }
    }

    static func resolved(_ target: Substring, from page: String) -> String {
        var folders = page.split(separator: "/").dropLast()
        for part in target.split(separator: "/") {
            if part == ".." { _ = folders.popLast() } else if part != "." { folders.append(part) }
        }
        return folders.joined(separator: "/")
    }

    /// Returns the anchors that web sites create for a page's headings.
    static func headings(of text: String) -> Set<String> {
        Set(
            proseLines(of: text).filter { $0.hasPrefix("#") }.map { line in
                let title = line.drop { $0 == "#" }.drop { $0 == " " }.lowercased()
                return String(
                    title.filter { $0.isLetter || $0.isNumber || " -_".contains($0) }.map { $0 == " " ? "-" : $0 })
            })
    }

    // MARK: Files and symbols

    /// Returns the texts in single back quotes.
    static func quoted(in line: Substring) -> [Substring] {
        let parts = line.split(separator: "`", omittingEmptySubsequences: false)
        return parts.indices.filter { $0 % 2 == 1 }.map { parts[$0] }
    }

    private static func missingFiles(in lines: [Substring], of page: String, _ files: [SourceFile]) -> [String] {
        lines.filter { String($0).holds(".swift`") }.flatMap(quoted).filter { $0.hasSuffix(".swift") && $0 != manifest }
            .filter { name in !files.contains { isNamed($0, name) } }
            .map { "\(page) names the file \($0), which is not there" }
    }

    private static func isNamed(_ file: SourceFile, _ name: Substring) -> Bool {
        file.path == name || file.path.hasSuffix("/\(name)")
    }

    /// The only Swift file outside of the folders that are read.
    private static let manifest = "Package.swift"

    /// Checks DocC links such as ``Array/append(_:)``.
    private static func missingSymbols(in lines: [Substring], of page: String, _ words: Set<Substring>) -> [String] {
        lines.filter { String($0).holds("``") }.flatMap { line in
            let parts = line.split(separator: "``", omittingEmptySubsequences: false)
            return parts.indices.filter { $0 % 2 == 1 }.flatMap { parts[$0].identifiers }
                .filter { !words.contains($0) && !page.hasSuffix("/\($0).md") }
                .map { "\(page) names the symbol \($0), which is not there" }
        }
    }

    /// In tables with the columns Function and File, each function must be declared in the file of its row.
    private static func misplacedFunctions(in lines: [Substring], of page: String, _ files: [SourceFile]) -> [String] {
        var columns: (function: Int, file: Int)?
        return lines.flatMap { line -> [String] in
            guard line.hasPrefix("|") else {
                columns = nil
                return []
            }
            let cells = line.split(separator: "|").map { $0.drop { $0 == " " } }
            if let function = cells.firstIndex(where: { $0.hasPrefix("Function") }),
                let file = cells.firstIndex(where: { $0.hasPrefix("File") })
            {
                columns = (function, file)
                return []
            }
            guard let columns, max(columns.function, columns.file) < cells.count else { return [] }
            let places = files.filter { file in quoted(in: cells[columns.file]).contains { isNamed(file, $0) } }
            return quoted(in: cells[columns.function]).compactMap { $0.identifiers.last }
                .filter { name in !places.isEmpty && !places.contains { $0.code.holds("func \(name)") } }
                .map { "\(page) places \($0) in a file that does not declare it" }
        }
    }
}
