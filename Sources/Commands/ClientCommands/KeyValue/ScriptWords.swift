/// Splits lines into words as etcdctl does. Quotes keep words together. Double quotes allow the escapes of Go's string literals, such as `\n`,
/// `\"` and `\x23`.
enum ScriptWords {
    struct Failure: Error, Hashable {
        var problem: String
    }

    static func split(_ line: Substring) throws(Failure) -> [String] {
        var words: [String] = []
        var rest = line.drop(while: isSpace)
        while !rest.isEmpty {
            words.append(try word(&rest))
            rest = rest.drop(while: isSpace)
        }
        return words
    }

    private static func isSpace(_ character: Character) -> Bool { character == " " || character == "\t" }

    private static func word(_ rest: inout Substring) throws(Failure) -> String {
        // Collects bytes, because several escapes can form one character.
        var word: [UInt8] = []
        var quote: Character?
        while let character = rest.popFirst() {
            if character == quote {
                quote = nil
            } else if quote == nil, character == "'" || character == "\"" {
                quote = character
            } else if quote == nil, isSpace(character) {
                break
            } else if quote == "\"", character == "\\" {
                word += try escaped(&rest)
            } else {
                word += character.utf8
            }
        }
        guard quote == nil else { throw Failure(problem: "missing closing quote") }
        guard let text = String(validating: word, as: UTF8.self) else {
            throw Failure(problem: "the escapes are not valid UTF-8: use --hex or --base64")
        }
        return text
    }

    private static let characters: [Character: UInt8] = [
        "a": 7, "b": 8, "t": 9, "n": 10, "v": 11, "f": 12, "r": 13,
    ]
    private static let digitCounts: [Character: Int] = ["x": 2, "u": 4, "U": 8]

    /// Reads the escape after a backslash, and returns its bytes.
    private static func escaped(_ rest: inout Substring) throws(Failure) -> [UInt8] {
        let octal = rest.prefix(3)
        if octal.count == 3, octal.allSatisfy({ ("0"..."7").contains($0) }), let byte = UInt8(octal, radix: 8) {
            rest = rest.dropFirst(3)
            return [byte]
        }
        guard let character = rest.popFirst() else { throw Failure(problem: "missing closing quote") }
        if let byte = characters[character] { return [byte] }
        guard let count = digitCounts[character] else { return Array(character.utf8) }
        let digits = rest.prefix(count)
        guard digits.count == count, digits.allSatisfy(\.isHexDigit), let number = UInt32(digits, radix: 16),
            let scalar = Unicode.Scalar(number)
        else { throw Failure(problem: "\\\(character) needs \(count) hexadecimal digits of a character") }
        rest = rest.dropFirst(count)
        return character == "x" ? [UInt8(number)] : Array(String(scalar).utf8)
    }
}
