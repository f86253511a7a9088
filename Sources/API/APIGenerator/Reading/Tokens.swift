/// The words, strings and punctuation of a definition, which the parser takes one after the other.
struct Tokens {
    private struct Token {
        let text: String
        let line: Int
        /// The lines of the comment above it, without their slashes.
        let comment: [String]
    }

    private let path: String
    private var rest: ArraySlice<Token> = []
    private var lastLine = 1

    init(_ text: String, path: String) throws(GeneratorError) {
        self.path = path
        var comment: [String] = []
        for (index, bytes) in text.utf8.split(separator: .init(ascii: "\n"), omittingEmptySubsequences: false)
            .enumerated()
        {
            lastLine = index + 1
            var line = Substring(bytes).drop(while: \.isWhitespace)
            if line.hasPrefix("//") {
                comment.append(String(line.dropFirst(2)))
                continue
            }
            while !line.isEmpty {
                let token = try Self.firstToken(of: line, at: Place(path: path, line: lastLine))
                rest.append(Token(text: String(token), line: lastLine, comment: comment))
                comment = []
                line = line[token.endIndex...].drop(while: \.isWhitespace)
            }
        }
    }

    var isAtEnd: Bool { rest.isEmpty }
    /// The place of the next token.
    var place: Place { Place(path: path, line: rest.first?.line ?? lastLine) }
    /// The comment above the next token.
    var comment: [String] { rest.first?.comment ?? [] }

    /// Takes the next token if it is this one.
    mutating func skip(_ text: String) -> Bool {
        guard rest.first?.text == text else { return false }
        rest.removeFirst()
        return true
    }

    mutating func expect(_ texts: String...) throws(GeneratorError) {
        for text in texts where !skip(text) { throw unexpected(instead: text) }
    }

    /// Takes a name, which may have dots.
    mutating func name() throws(GeneratorError) -> String {
        guard rest.first?.text.first?.isLetter == true else { throw unexpected(instead: "a name") }
        return rest.removeFirst().text
    }

    mutating func number() throws(GeneratorError) -> Int {
        guard let number = rest.first.flatMap({ Int($0.text) }) else { throw unexpected(instead: "a number") }
        rest.removeFirst()
        return number
    }

    /// Takes a string, and returns it without its quotes; or takes a name.
    mutating func value() throws(GeneratorError) -> String {
        guard rest.first?.text.first == "\"" else { return try name() }
        return String(rest.removeFirst().text.dropFirst().dropLast())
    }

    func unexpected(instead wanted: String) -> GeneratorError {
        GeneratorError("expected \(wanted), found \(rest.first?.text ?? "the end of the file")", at: place)
    }

    private static func firstToken(of line: Substring, at place: Place) throws(GeneratorError) -> Substring {
        guard line.first != "/" else { throw GeneratorError("a comment needs // and a line of its own", at: place) }
        if line.first == "\"" {
            guard let end = line.dropFirst().firstIndex(of: "\"") else {
                throw GeneratorError("the string does not end in its line", at: place)
            }
            return line[...end]
        }
        let word = line.prefix { $0.isLetter || $0.isNumber || $0 == "_" || $0 == "." }
        return word.isEmpty ? line.prefix(1) : word
    }
}
