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
    /// The module of a file that is no test: in a layer of `Sources`, in `Tests/Support`, or in a library of `cluster` or `chaos`.
    var module: String? { Self.module(in: folders) }
    /// The folder of `Sources` that contains the file.
    var layer: String? { folders.first == "Sources" ? folders.dropFirst().first : nil }

    static func module(in folders: [String]) -> String? {
        let top = folders.prefix(2).joined(separator: "/")
        if let library = libraries[top] { return library }
        guard folders.count > 2, folders[0] == "Sources" || top == "Tests/Support" else { return nil }
        return folders[2].hasSuffix("Tests") ? nil : folders[2]
    }

    private static let libraries = [
        "cluster/Core": "LocalCluster", "chaos/Core": "ChaosCore", "chaos/Network": "FaultyNetwork",
    ]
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
