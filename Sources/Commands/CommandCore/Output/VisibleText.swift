/// Makes keys and values safe for output to a terminal: they cannot contain control sequences.
///
/// Hidden characters are replaced by escapes of Go and C: `\n`, `\x1b`, `\u0435`. Backslashes are doubled, so that escapes are unambiguous.
package enum VisibleText {
    /// Formats a key so that different keys always look different: besides ASCII, only letters that resemble no others are shown unescaped.
    /// A space at either end is escaped.
    package static func key(_ bytes: [UInt8]) -> [UInt8] {
        write(bytes) { scalar, isAtEdge in
            guard scalar != " " else { return !isAtEdge }
            return scalar.isASCII ? scalar.isPrintable : distinctLetters.contains(scalar.value)
        }
    }

    /// Formats a value. Keeps line breaks and tabs.
    static func value(_ bytes: [UInt8]) -> [UInt8] {
        write(bytes) { scalar, _ in scalar == "\n" || scalar == "\t" || scalar.isPrintable }
    }

    /// Formats text for a table cell, on one line.
    package static func cell(_ text: String) -> String {
        String(
            decoding: write(Array(text.utf8), escapesBackslash: false) { scalar, _ in scalar.isPrintable },
            as: UTF8.self)
    }

    /// Escapes only control characters other than tabs, line separators and changes of direction, so that the text takes one line.
    static func line(_ text: String) -> String {
        guard text.utf8.contains(where: { $0 < 0x20 || $0 > 0x7E }) else { return text }
        let bytes = write(Array(text.utf8), escapesBackslash: false) { scalar, _ in
            scalar == "\t"
                || ![.control, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
                    && !isDirection(scalar)
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Escapes only characters that could control a terminal, for texts that may contain formatted parts.
    package static func harmless(_ bytes: [UInt8]) -> [UInt8] {
        write(bytes, escapesBackslash: false) { scalar, _ in
            scalar == "\n" || scalar == "\t" || scalar.properties.generalCategory != .control && !isDirection(scalar)
        }
    }

    /// Escapes only characters that change the writing direction. The escapes are also valid in JSON.
    package static func withoutDirections(_ bytes: [UInt8]) -> [UInt8] {
        guard bytes.contains(where: { $0 == 0xE2 || $0 == 0xD8 }) else { return bytes }
        return write(bytes, escapesBackslash: false) { scalar, _ in !isDirection(scalar) }
    }

    /// Accented Latin letters, except those that resemble others, and Chinese, Japanese and Korean characters.
    private static let distinctLetters: Set<UInt32> = {
        let latin = Set<UInt32>(0xC0...0x17E).subtracting([
            0xD0, 0xD7, 0xF7, 0x110, 0x138, 0x13F, 0x140, 0x149, 0x14A, 0x14B,
        ])
        return latin.union(0x3041...0x3096).union(0x4E00...0x9FA5).union(0xAC00...0xD7A3)
    }()

    /// Characters that change the writing direction of a terminal.
    private static func isDirection(_ scalar: Unicode.Scalar) -> Bool {
        (0x202A...0x202E).contains(scalar.value) || (0x2066...0x2069).contains(scalar.value)
            || [0x61C, 0x200E, 0x200F].contains(scalar.value)
    }

    private static func write(
        _ bytes: [UInt8], escapesBackslash: Bool = true, _ isShown: (Unicode.Scalar, _ isAtEdge: Bool) -> Bool
    ) -> [UInt8] {
        let isPlain = bytes.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "\\") }
        guard !isPlain else { return bytes }
        var (text, place): ([UInt8], Int) = ([], 0)
        for piece in TextPieces(bytes) {
            switch piece {
            case .invalid(let byte):
                text += Escapes.byte(byte)
                place += 1
            case .scalar(let scalar):
                let length = UTF8.width(scalar)
                let isAtEdge = place == 0 || place + length == bytes.count
                if scalar == "\\", escapesBackslash {
                    text += [UInt8(ascii: "\\"), UInt8(ascii: "\\")]
                } else if isShown(scalar, isAtEdge) {
                    text += bytes[place..<place + length]
                } else {
                    text += Escapes.scalar(scalar)
                }
                place += length
            }
        }
        return text
    }
}

/// Escapes in the form of Go, which C and shells also accept.
package enum Escapes {
    private static let letters: [Unicode.Scalar: Character] = [
        "\u{07}": "a", "\u{08}": "b", "\u{0C}": "f", "\n": "n", "\r": "r", "\t": "t", "\u{0B}": "v",
    ]

    package static func byte(_ byte: UInt8) -> [UInt8] { Array("\\x\(hexadecimal(UInt32(byte), digits: 2))".utf8) }

    static func scalar(_ scalar: Unicode.Scalar) -> [UInt8] {
        if let letter = letters[scalar] { return Array("\\\(letter)".utf8) }
        if scalar.value < 0x80 { return byte(UInt8(scalar.value)) }
        let isShort = scalar.value < 0x10000
        return Array("\\\(isShort ? "u" : "U")\(hexadecimal(scalar.value, digits: isShort ? 4 : 8))".utf8)
    }

    /// The string in double quotes, as Go's `%q` formats it.
    package static func quoted(_ bytes: [UInt8]) -> String {
        var text = "\""
        for piece in TextPieces(bytes) {
            switch piece {
            case .invalid(let value): text += String(decoding: byte(value), as: UTF8.self)
            case .scalar("\""): text += "\\\""
            case .scalar("\\"): text += "\\\\"
            case .scalar(let scalar) where scalar.isPrintable: text.unicodeScalars.append(scalar)
            case .scalar(let value): text += String(decoding: scalar(value), as: UTF8.self)
            }
        }
        return text + "\""
    }

    private static func hexadecimal(_ number: UInt32, digits: Int) -> String {
        let text = String(number, radix: 16)
        return String(repeating: "0", count: max(0, digits - text.count)) + text
    }
}
