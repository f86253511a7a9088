internal import JSON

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
        switch self {
        case .word(let number):
            let words = message.split(maxSplits: number, whereSeparator: " \t\r\n".utf8.contains)
            return words.count >= number ? Array(words[number - 1]) : []
        case .member(let path): return message.withUnsafeBytes { try? Self.member(path, in: $0) } ?? []
        }
    }

    /// False if the key may be there, but behind something that is no JSON.
    func isReadable(in message: [UInt8]) -> Bool {
        guard case .member(let path) = self else { return !message.starts(with: [0xEF, 0xBB, 0xBF]) }
        return message.withUnsafeBytes { try? Self.member(path, in: $0) } != nil
    }

    /// The number 7 and the string "7" are one key.
    private static func member(_ path: [String], in text: UnsafeRawBufferPointer) throws -> [UInt8] {
        var reader = JSONReader(text)
        for wanted in path {
            try reader.beginObject()
            while true {
                guard let name = try reader.nextName() else { return [] }
                if name == wanted { break }
                try reader.skipValue()
            }
        }
        if try reader.peek() == .string { return try reader.readStringBytes() }
        let start = reader.offset
        try reader.skipValue()
        return text[start..<reader.offset].filter { $0 > 0x20 }
    }
}
