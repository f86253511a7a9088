internal import JSON
internal import LinuxSystem

/// The part of a message that decides its partition in a consumer group.
enum MessageKey: Hashable, Sendable, CustomStringConvertible {
    /// Counted from 1.
    case word(Int)
    /// The names of nested members of a JSON object.
    case member([String])

    init?(_ text: String) {
        let path = text.split(separator: ".").map(String.init)
        guard !path.isEmpty, Int(text) ?? 1 > 0 else { return nil }
        self = Int(text).map(Self.word) ?? .member(path)
    }

    var description: String {
        switch self {
        case .word(let number): "\(number)"
        case .member(let path): "." + path.joined(separator: ".")
        }
    }

    /// Empty if the message has no such part.
    func bytes(in message: [UInt8]) -> [UInt8] {
        let text = FileText.unmarked(message[...])
        switch self {
        case .word(let number):
            let words = text.split(maxSplits: number, whereSeparator: " \t\r\n".utf8.contains)
            return words.count >= number ? Array(words[number - 1]) : []
        case .member(let path): return Self.plain(path.reduce(text) { Self.member($1, in: $0) })
        }
    }

    /// Follows only quotes and brackets. A strict parser would lose the key because of another member, such as a `NaN` or text in Latin-1.
    private static func member(_ wanted: String, in object: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let text = object.drop { $0 <= 0x20 }
        guard text.first == UInt8(ascii: "{") else { return [] }
        var (start, depth) = (text.startIndex + 1, 0)
        var (isInString, isEscaped, isWanted) = (false, false, false)
        for index in text.indices.dropFirst() {
            switch Unicode.Scalar(text[index]) {
            case _ where isEscaped: isEscaped = false
            case "\\": isEscaped = true
            case "\"": isInString.toggle()
            case _ where isInString: break
            case "{", "[": depth += 1
            case "}" where depth > 0, "]" where depth > 0: depth -= 1
            case _ where depth > 0: break
            case ":":
                (isWanted, start) = (String(decoding: plain(text[start..<index]), as: UTF8.self) == wanted, index + 1)
            case ",", "}":
                if isWanted { return text[start..<index] }
                start = index + 1
            default: break
            }
        }
        return []
    }

    /// The number 7 and the string "7" are one key.
    private static func plain(_ value: ArraySlice<UInt8>) -> [UInt8] {
        let string: [UInt8]? = value.withUnsafeBytes {
            var reader = JSONReader($0)
            return (try? reader.peek()) == .string ? try? reader.readStringBytes() : nil
        }
        return string ?? value.filter { $0 > 0x20 }
    }
}
