/// The reader's position in the text.
extension YAMLReader {
    var byte: UInt8? { position < bytes.count ? bytes[position] : nil }
    var column: Int { position - lineStart }

    func error(_ reason: String) -> YAMLError { YAMLError(line: line, reason) }

    /// Whether there is a space, a tab or a line feed at `place`, or the text ends there.
    func isBlank(at place: Int) -> Bool {
        guard place < bytes.count else { return true }
        return bytes[place] == UInt8(ascii: " ") || bytes[place] == UInt8(ascii: "\t")
            || bytes[place] == UInt8(ascii: "\n")
    }

    static func isQuote(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'") }

    static func trimmed(_ text: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        var text = text
        while let first = text.first, first == UInt8(ascii: " ") || first == UInt8(ascii: "\t") { text.removeFirst() }
        while let last = text.last, last == UInt8(ascii: " ") || last == UInt8(ascii: "\t") { text.removeLast() }
        return text
    }

    mutating func skipBlanks() {
        while let byte, byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") { position += 1 }
    }

    /// Whether the rest of the line is empty or a comment.
    var isAtLineEnd: Bool {
        guard let byte else { return true }
        return byte == UInt8(ascii: "\n") || isAtComment
    }

    var isAtComment: Bool { byte == UInt8(ascii: "#") && (position == lineStart || isBlank(at: position - 1)) }

    mutating func skipLine() {
        while let byte, byte != UInt8(ascii: "\n") { position += 1 }
        if byte != nil { endLine() }
    }

    /// Moves past the line feed at the current position.
    mutating func endLine() {
        position += 1
        line += 1
        lineStart = position
    }

    /// Skips spaces, tabs, comments and line breaks. In block style, indentation with tabs is an error.
    mutating func skipToContent(isFlow: Bool = false) throws(YAMLError) {
        while true {
            skipBlanks()
            guard let byte else { return }
            if byte == UInt8(ascii: "\n") {
                endLine()
            } else if isAtComment {
                skipLine()
            } else {
                break
            }
        }
        let before = bytes[lineStart..<position]
        if !isFlow, before.contains(UInt8(ascii: "\t")), before.allSatisfy({ $0 == 0x20 || $0 == 0x09 }) {
            throw error("is indented with a tab; use spaces")
        }
        if bytes[position...].starts(with: [0xC2, 0xA0]) {
            throw error(Self.noBreakSpace)
        }
    }

    /// Checks that only a comment follows the value on its line.
    mutating func endValue() throws(YAMLError) {
        skipBlanks()
        try rejectForeignComment()
        guard isAtLineEnd else { throw error("has more text behind the end of a value") }
    }

    func isAtMarker(_ marker: StaticString) -> Bool {
        guard position == lineStart, isBlank(at: position + 3) else { return false }
        return marker.withUTF8Buffer { bytes[position...].starts(with: $0) }
    }

    /// Whether there is a document marker (`---` or `...`) here.
    var isAtMarker: Bool { isAtMarker("---") || isAtMarker("...") }

    func checkDepth(_ depth: Int) throws(YAMLError) {
        guard depth < YAMLLimits.depthMax else {
            throw error("maps and lists are nested more than \(YAMLLimits.depthMax) levels deep")
        }
    }

    /// Throws an error that names the feature if an unsupported part of YAML begins here.
    func rejectUnsupported() throws(YAMLError) {
        switch byte {
        case UInt8(ascii: "&"): throw error("an anchor (&) is not allowed; a text that begins with & needs quotes")
        case UInt8(ascii: "*"): throw error("an alias (*) is not allowed; a text that begins with * needs quotes")
        case UInt8(ascii: "!"): throw error("a tag (!) is not allowed; a text that begins with ! needs quotes")
        case UInt8(ascii: "?") where isBlank(at: position + 1): throw error("a key that begins with ? is not allowed")
        case UInt8(ascii: "@"), UInt8(ascii: "`"), UInt8(ascii: "%"):
            throw error("a text that begins with @, ` or % needs quotes")
        case UInt8(ascii: ","), UInt8(ascii: "]"), UInt8(ascii: "}"):
            throw error("a value is missing; a text that begins with a comma or bracket needs quotes")
        default: break
        }
    }
}
