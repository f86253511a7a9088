/// Reads the words of a line as etcdctl does. A word that begins with a quote ends with that quote; any other is taken as it is, up to a space.
///
/// Double quotes allow the escapes of Go's string literals, such as `\n`, `\"` and `\x23`. What etcdctl would drop or split unseen is an error.
struct ScriptWords {
    struct Failure: Error, Hashable {
        var problem: String
    }

    /// Bytes, because a `Character` would join a quote or a space with a combining mark behind it.
    private var rest: ArraySlice<UInt8>
    private let quotes: String

    init(_ line: ArraySlice<UInt8>, quotes: String = "\"'") { (rest, self.quotes) = (line, quotes) }

    static func split(_ line: ArraySlice<UInt8>) throws(Failure) -> [String] {
        var (reader, words) = (ScriptWords(line), [String]())
        while let word = try reader.next() { words.append(word) }
        return words
    }

    static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 || byte == 0x0C || byte == 0x0D }

    /// The next word; nil at the end of the line.
    ///
    /// - Parameter suffix: text that must follow the word directly, and is not part of it.
    mutating func next(before suffix: String = "") throws(Failure) -> String? {
        rest = rest.drop(while: Self.isSpace)
        guard let first = rest.first else { return nil }
        let inner = quotes.utf8.contains(first) ? try quoted() : nil
        let plain = rest.prefix { !Self.isSpace($0) }
        rest = rest.dropFirst(plain.count)
        guard plain.suffix(suffix.utf8.count).elementsEqual(suffix.utf8) else {
            throw Failure(problem: "missing \(suffix)")
        }
        guard inner == nil || plain.count == suffix.utf8.count else {
            throw Failure(problem: "text follows a closing quote: put the whole word in quotes, and write \\\" in it")
        }
        let word = inner?[...] ?? plain.dropLast(suffix.utf8.count)
        guard let text = String(validating: word, as: UTF8.self) else {
            throw Failure(problem: "a word is not valid UTF-8: save the script as UTF-8, or use --hex or --base64")
        }
        return text
    }

    private mutating func quoted() throws(Failure) -> [UInt8] {
        let quote = rest.removeFirst()
        var word: [UInt8] = []
        while let byte = rest.popFirst() {
            guard byte != quote else { return word }
            if quote == UInt8(ascii: "\""), byte == UInt8(ascii: "\\") {
                word += try escaped()
            } else {
                word.append(byte)
            }
        }
        throw Failure(problem: "missing closing quote")
    }

    private static let characters: [Unicode.Scalar: UInt8] = [
        "a": 7, "b": 8, "t": 9, "n": 10, "v": 11, "f": 12, "r": 13, "\"": 0x22, "\\": 0x5C,
    ]
    private static let digitCounts: [Unicode.Scalar: Int] = ["x": 2, "u": 4, "U": 8]

    /// Reads the escape after a backslash, and returns its bytes.
    private mutating func escaped() throws(Failure) -> [UInt8] {
        if let byte = number(digits: 3, radix: 8).flatMap({ UInt8(exactly: $0) }) {
            rest = rest.dropFirst(3)
            return [byte]
        }
        guard let letter = rest.popFirst().map(Unicode.Scalar.init) else {
            throw Failure(problem: "missing closing quote")
        }
        if let byte = Self.characters[letter] { return [byte] }
        guard let count = Self.digitCounts[letter] else {
            throw Failure(problem: "unknown escape in double quotes: write a backslash as \\\\, or use single quotes")
        }
        guard let number = number(digits: count, radix: 16), let scalar = Unicode.Scalar(number) else {
            throw Failure(problem: "\\\(letter) needs \(count) hexadecimal digits of a character")
        }
        rest = rest.dropFirst(count)
        return letter == "x" ? [UInt8(number)] : Array(String(scalar).utf8)
    }

    private func number(digits count: Int, radix: Int) -> UInt32? {
        let digits = String(decoding: rest.prefix(count), as: UTF8.self)
        return digits.count == count && digits.allSatisfy(\.isHexDigit) ? UInt32(digits, radix: radix) : nil
    }
}
