/// A Swift file of the repository, separated into code, comments and string literals.
struct SourceFile {
    /// A `//` comment, not documentation.
    struct Comment: Equatable {
        var line: Int
        var text: String
    }

    /// Relative to the repository, with slashes.
    var path: String
    var text: String
    /// The text without comments and the contents of string literals; the lines keep their positions.
    var code: String
    /// The text without comments.
    var codeAndStrings: String
    var comments: [Comment]

    init(path: String, text: String) {
        self.path = path
        self.text = text
        var lexer = SwiftLexer(text)
        lexer.run()
        code = String(decoding: lexer.code, as: UTF8.self)
        codeAndStrings = String(decoding: lexer.codeAndStrings, as: UTF8.self)
        comments = lexer.comments
    }

    var folders: [String] { path.split(separator: "/").dropLast().map(String.init) }
    var fileName: String { path.split(separator: "/").last.map(String.init) ?? path }
    /// The module of a file under `Sources`, or in a library of `chaos`.
    var module: String? {
        if folders.first == "chaos" { return folders.dropFirst().first.flatMap { Self.chaosModules[$0] } }
        let folders = folders.drop { $0 == "Sources" || $0 == Self.supportFolder }
        return folders.count < self.folders.count ? folders.first : nil
    }
    /// The folder of `Sources` with the modules that test the product.
    static let supportFolder = "TestSupport"
    /// The Swift libraries in `chaos`, by folder.
    static let chaosModules = ["Core": "ChaosCore", "Network": "FaultyNetwork"]
    var lines: [Substring] { text.byLine }
    var codeLines: [Substring] { code.byLine }
    /// The number of lines, as in an editor.
    var lineCount: Int { text.utf8.reduce(0) { $0 + ($1 == UInt8(ascii: "\n") ? 1 : 0) } }

    /// The imported modules, without submodules or symbols.
    var imports: [String] {
        guard code.holds("import ") else { return [] }
        return codeLines.compactMap { line in
            guard String(line).holds("import ") else { return nil }
            let words = line.split(separator: " ")
            guard let keyword = words.firstIndex(of: "import"), keyword < words.count - 1,
                words[..<keyword].allSatisfy({ $0.hasPrefix("@") || Self.importModifiers.contains($0) })
            else { return nil }
            let symbolKind = Self.symbolKinds.contains(words[keyword + 1]) && keyword + 2 < words.count
            return words[keyword + (symbolKind ? 2 : 1)].split(separator: ".").first.map(String.init)
        }
    }

    /// Whether the file contains the entry point of a program.
    var isProgram: Bool {
        fileName == "main.swift" || (code.holds("@main") && codeLines.contains { $0.hasPrefix("@main") })
    }

    private static let importModifiers: Set<Substring> = ["public", "package", "internal", "fileprivate", "private"]
    private static let symbolKinds: Set<Substring> = ["struct", "class", "enum", "protocol", "func", "let", "var"]
}
