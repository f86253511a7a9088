/// Plain scalars and block scalars of block style, and quoted scalars of both styles.
extension YAMLReader {
    /// Reads a plain (unquoted) scalar. Following lines that are indented more than its key continue it; line breaks become spaces.
    mutating func plain(inside parent: Int) throws(YAMLError) -> String {
        var text = takePlainLine()
        while true {
            var ahead = self
            var emptyLines = -1
            while ahead.byte == UInt8(ascii: "\n") {
                emptyLines += 1
                ahead.endLine()
                while ahead.byte == UInt8(ascii: " ") { ahead.position += 1 }
                // A line of spaces and tabs counts as empty.
                var blanks = ahead
                blanks.skipBlanks()
                if blanks.byte == UInt8(ascii: "\n") { ahead = blanks }
            }
            guard emptyLines >= 0, let next = ahead.byte, next != UInt8(ascii: "#"), next != UInt8(ascii: "\t"),
                ahead.column > parent, !ahead.isAtMarker
            else { break }
            self = ahead
            let more = takePlainLine()
            if let colon = more.firstIndex(of: UInt8(ascii: ":")), colon + 1 == more.count || more[colon + 1] == 0x20 {
                throw error("is indented more than the key above it")
            }
            text += emptyLines == 0 ? [0x20] : [UInt8](repeating: UInt8(ascii: "\n"), count: emptyLines)
            text += more
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// Reads the rest of the line, without its comment.
    private mutating func takePlainLine() -> [UInt8] {
        let start = position
        while let byte, byte != UInt8(ascii: "\n"), !isAtComment { position += 1 }
        let text = Self.trimmed(bytes[start..<position])
        while let byte, byte != UInt8(ascii: "\n") { position += 1 }
        return Array(text)
    }

    // MARK: Quoted scalars

    /// Reads a quoted string, which may span several lines: a line break becomes a space, an empty line a line feed.
    mutating func quoted(_ quote: UInt8) throws(YAMLError) -> String {
        let start = line
        position += 1
        var text: [UInt8] = []
        // Spaces and tabs before a line break are removed, except those before this offset: they come from escapes or earlier lines.
        var kept = 0
        while let byte {
            position += 1
            switch byte {
            case quote where quote == UInt8(ascii: "'") && self.byte == quote:
                position += 1
                text.append(quote)
            case quote: return String(decoding: text, as: UTF8.self)
            case UInt8(ascii: "\\") where quote == UInt8(ascii: "\""):
                try takeEscape(into: &text)
                kept = text.count
            case UInt8(ascii: "\n"):
                position -= 1
                while text.count > kept, let last = text.last, last == 0x20 || last == 0x09 { text.removeLast() }
                text += takeLineEnds()
                guard !isAtMarker else { throw YAMLError(line: start, "a quote is never closed") }
                kept = text.count
            default: text.append(byte)
            }
        }
        throw YAMLError(line: start, "a quote is never closed")
    }

    /// Skips a line break and the empty lines after it; returns what they stand for inside quotes.
    private mutating func takeLineEnds() -> [UInt8] {
        var count = 0
        while byte == UInt8(ascii: "\n") {
            count += 1
            endLine()
            if !isAtMarker { skipBlanks() }
        }
        return count == 1 ? [0x20] : [UInt8](repeating: UInt8(ascii: "\n"), count: count - 1)
    }

    private mutating func takeEscape(into text: inout [UInt8]) throws(YAMLError) {
        guard let byte else { throw error("a quote is never closed") }
        position += 1
        let scalar: UInt32
        switch byte {
        case UInt8(ascii: "0"): scalar = 0
        case UInt8(ascii: "a"): scalar = 7
        case UInt8(ascii: "b"): scalar = 8
        case UInt8(ascii: "t"), 0x09: scalar = 9
        case UInt8(ascii: "n"): scalar = 10
        case UInt8(ascii: "v"): scalar = 11
        case UInt8(ascii: "f"): scalar = 12
        case UInt8(ascii: "r"): scalar = 13
        case UInt8(ascii: "e"): scalar = 27
        case UInt8(ascii: " "), UInt8(ascii: "\""), UInt8(ascii: "/"), UInt8(ascii: "\\"): scalar = UInt32(byte)
        case UInt8(ascii: "N"): scalar = 0x85
        case UInt8(ascii: "_"): scalar = 0xA0
        case UInt8(ascii: "L"): scalar = 0x2028
        case UInt8(ascii: "P"): scalar = 0x2029
        case UInt8(ascii: "x"): scalar = try takeHexDigits(2)
        case UInt8(ascii: "u"): scalar = try takeSurrogates(try takeHexDigits(4))
        case UInt8(ascii: "U"): scalar = try takeHexDigits(8)
        case UInt8(ascii: "\n"):
            // An escaped line break: the string continues with the next line, without a space.
            position -= 1
            endLine()
            skipBlanks()
            return
        default:
            throw error(
                "a backslash within double quotes begins an escape that is not known; write \\\\, or use single quotes")
        }
        guard let character = Unicode.Scalar(scalar) else { throw error("an escape is not a valid Unicode character") }
        text += Array(String(Character(character)).utf8)
    }

    /// Combines a surrogate pair: JSON writes characters above U+FFFF as two escapes.
    private mutating func takeSurrogates(_ first: UInt32) throws(YAMLError) -> UInt32 {
        guard (0xD800..<0xDC00).contains(first), bytes[position...].starts(with: Array("\\u".utf8)) else {
            return first
        }
        position += 2
        let second = try takeHexDigits(4)
        guard (0xDC00..<0xE000).contains(second) else { return first }
        return 0x10000 + (first - 0xD800) << 10 + (second - 0xDC00)
    }

    private mutating func takeHexDigits(_ count: Int) throws(YAMLError) -> UInt32 {
        let digits = bytes[position...].prefix(count)
        let isHex = digits.allSatisfy {
            (0x30...0x39).contains($0) || (0x41...0x46).contains($0) || (0x61...0x66).contains($0)
        }
        guard digits.count == count, isHex, let value = UInt32(String(decoding: digits, as: UTF8.self), radix: 16)
        else {
            throw error("an escape needs \(count) hexadecimal digits")
        }
        position += count
        return value
    }

    // MARK: Block scalars

    /// Reads a block scalar after `|` (keeps line breaks) or `>` (joins lines), indented more than its key.
    mutating func blockScalar(inside parent: Int) throws(YAMLError) -> String {
        let isFolded = byte == UInt8(ascii: ">")
        position += 1
        var indentation: Int?
        var chomping: UInt8?
        while let byte, !isBlank(at: position) {
            if (0x31...0x39).contains(byte), indentation == nil {
                indentation = max(parent, 0) + Int(byte - 0x30)
            } else if byte == UInt8(ascii: "+") || byte == UInt8(ascii: "-"), chomping == nil {
                chomping = byte
            } else {
                throw error("only a digit, + and - may follow | and >; a text that begins with | or > needs quotes")
            }
            position += 1
        }
        try endValue()
        skipLine()
        var lines = takeBlockLines(inside: parent, indentation)
        var emptyAtEnd = 0
        while lines.last?.isEmpty == true {
            lines.removeLast()
            emptyAtEnd += 1
        }
        var text = isFolded ? Self.folded(lines) : Array(lines.joined(separator: [UInt8(ascii: "\n")]))
        switch chomping {
        case UInt8(ascii: "-"): break
        case UInt8(ascii: "+"):
            text += [UInt8](repeating: UInt8(ascii: "\n"), count: emptyAtEnd + (lines.isEmpty ? 0 : 1))
        default: if !lines.isEmpty { text.append(UInt8(ascii: "\n")) }
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// Reads the lines without their indentation, which is `given` or else that of the first line.
    private mutating func takeBlockLines(inside parent: Int, _ given: Int?) -> [ArraySlice<UInt8>] {
        var indentation = given
        var lines: [ArraySlice<UInt8>] = []
        while byte != nil, !isAtMarker {
            var start = position
            while start < bytes.count, bytes[start] == 0x20, start - position < indentation ?? .max { start += 1 }
            let end = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) ?? bytes.count
            if start < end {
                let found = start - position
                guard found > parent, found >= indentation ?? 0 else { break }
                indentation = found
            }
            lines.append(bytes[start..<end])
            skipLine()
        }
        return lines
    }

    /// Joins lines with spaces. Keeps empty lines and the line breaks around lines that are indented further.
    private static func folded(_ lines: [ArraySlice<UInt8>]) -> [UInt8] {
        var text: [UInt8] = []
        var breaks = 0
        // Whether the last non-empty line was indented; nil before the first one.
        var wasIndented: Bool?
        for line in lines {
            guard let first = line.first else {
                breaks += 1
                continue
            }
            let isIndented = first == 0x20 || first == 0x09
            if let wasIndented {
                if isIndented || wasIndented { breaks += 1 }
                if breaks == 0 { text.append(0x20) }
            }
            text += [UInt8](repeating: UInt8(ascii: "\n"), count: breaks) + line
            wasIndented = isIndented
            breaks = 0
        }
        return text
    }
}
