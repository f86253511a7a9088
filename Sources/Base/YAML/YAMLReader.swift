/// Reads the subset of YAML that configuration files need: one document of maps, lists and scalars, in block or flow style.
/// JSON is part of this subset.
///
///     readDocument ─► blockNode ─► map | list ─► blockNode …
///                         ├──────► flowNode                     { } [ ]
///                         └──────► plain, quoted, block scalar
///
/// Anchors, aliases, tags, merge keys and `?` keys are rejected with an error that names them. With them, a small file can expand to a
/// huge document or mean something other than it shows.
public struct YAMLReader {
    let bytes: [UInt8]
    var position = 0
    var line = 1
    var lineStart = 0

    /// The value of the only document in the file; nil when the file is empty or has only comments.
    public static func read(_ text: String) throws(YAMLError) -> YAMLNode? {
        var reader = YAMLReader(bytes: try YAMLText.normalized(Array(text.utf8)))
        let document: YAMLNode?
        do throws(YAMLError) {
            document = try reader.readDocument()
        } catch {
            throw reader.invisibleCause(inLine: error.line) ?? error
        }
        if let line = document?.lineWithStraySpace { throw YAMLError(line: line, Self.noBreakSpace) }
        return document
    }

    private init(bytes: [UInt8]) { self.bytes = bytes }

    private mutating func readDocument() throws(YAMLError) -> YAMLNode? {
        try skipToContent()
        while position == lineStart, byte == UInt8(ascii: "%") {
            // %YAML only declares a version and is skipped. %TAG is rejected, because tags are not supported.
            guard bytes[position...].starts(with: Array("%YAML ".utf8)) else {
                throw error("a directive is not allowed")
            }
            skipLine()
            try skipToContent()
        }
        if isAtMarker("---") {
            position += 3
            try skipToContent()
        }
        try rejectForeignComment()
        var node: YAMLNode?
        if byte != nil, !isAtMarker {
            node = try blockNode(inside: -1, depth: 0, mayBeMap: true)
            try skipToContent()
            try rejectForeignComment()
        }
        guard byte == nil || isAtMarker else { throw error("is indented less than the lines above it") }
        while isAtMarker {
            position += 3
            try skipToContent()
        }
        guard byte == nil else { throw error("a second document begins; only one is allowed") }
        return node
    }

    // MARK: Block style

    /// Reads a value that belongs to a key or `-` in column `parent`. `mayBeMap` is false after a key on the same line.
    mutating func blockNode(inside parent: Int, depth: Int, mayBeMap: Bool) throws(YAMLError) -> YAMLNode {
        try checkDepth(depth)
        try rejectUnsupported()
        let start = line
        switch byte {
        case UInt8(ascii: "-") where isBlank(at: position + 1):
            guard mayBeMap else { throw error("a list begins on a line of its own, below its key") }
            return YAMLNode(line: start, .list(try list(depth)))
        case UInt8(ascii: "{"), UInt8(ascii: "["):
            let node = try flowNode(depth)
            try endValue()
            return node
        case UInt8(ascii: "|"), UInt8(ascii: ">"):
            return YAMLNode(line: start, .scalar(YAMLScalar(try blockScalar(inside: parent), .text)))
        default: break
        }
        if isAtKey {
            guard mayBeMap else {
                throw error("a value with a colon and a space in it needs quotes")
            }
            return YAMLNode(line: start, .map(try map(depth)))
        }
        let scalar: YAMLScalar
        if let quote = byte, Self.isQuote(quote) {
            scalar = YAMLScalar(try quoted(quote), .text)
            try endValue()
        } else {
            scalar = YAMLScalar(try plain(inside: parent))
        }
        return YAMLNode(line: start, .scalar(scalar))
    }

    private mutating func map(_ depth: Int) throws(YAMLError) -> [YAMLEntry] {
        let column = self.column
        var entries: [YAMLEntry] = []
        while byte != nil, !isAtMarker, self.column == column {
            try rejectUnsupported()
            try rejectForeignComment()
            guard isAtKey else { throw error(whyNoKey) }
            let start = line
            let key = try key()
            guard key != "<<" else { throw YAMLError(line: start, "a merge key (<<) is not allowed") }
            entries.append(YAMLEntry(line: start, key: key, value: try value(ofKeyIn: column, depth)))
            try skipToContent()
        }
        guard byte == nil || isAtMarker || self.column < column else {
            throw error("is indented more than the keys above it")
        }
        return entries
    }

    /// Reads the value after a key's colon, or on the lines below the key.
    private mutating func value(ofKeyIn column: Int, _ depth: Int) throws(YAMLError) -> YAMLNode {
        let start = line
        skipBlanks()
        guard isAtLineEnd else { return try blockNode(inside: column, depth: depth + 1, mayBeMap: false) }
        try skipToContent()
        // A list may start in the same column as its key.
        let isListBelow = self.column == column && byte == UInt8(ascii: "-") && isBlank(at: position + 1)
        guard byte != nil, !isAtMarker, self.column > column || isListBelow else {
            return YAMLNode(line: start, .scalar(YAMLScalar("")))
        }
        return try blockNode(inside: isListBelow ? column - 1 : column, depth: depth + 1, mayBeMap: true)
    }

    private mutating func list(_ depth: Int) throws(YAMLError) -> [YAMLNode] {
        let column = self.column
        var items: [YAMLNode] = []
        while byte == UInt8(ascii: "-"), isBlank(at: position + 1), self.column == column, !isAtMarker {
            let start = line
            position += 1
            skipBlanks()
            if isAtLineEnd { try skipToContent() }
            if byte != nil, !isAtMarker, self.column > column {
                items.append(try blockNode(inside: column, depth: depth + 1, mayBeMap: true))
                try skipToContent()
            } else {
                items.append(YAMLNode(line: start, .scalar(YAMLScalar(""))))
            }
        }
        guard byte == nil || isAtMarker || self.column <= column else {
            throw error("is indented more than the items above it")
        }
        return items
    }

    // MARK: Keys

    /// Whether a key and its colon follow on this line.
    private var isAtKey: Bool {
        // A list item, map or list in flow style is no key.
        if byte == UInt8(ascii: "-") && isBlank(at: position + 1) || byte == UInt8(ascii: "{")
            || byte == UInt8(ascii: "[")
        {
            return false
        }
        var ahead = self
        if let quote = byte, Self.isQuote(quote) {
            guard (try? ahead.quoted(quote)) != nil, ahead.line == line else { return false }
            ahead.skipBlanks()
            return ahead.byte == UInt8(ascii: ":") && ahead.isBlank(at: ahead.position + 1)
        }
        return ahead.keyEnd != nil
    }

    /// The position of the colon after an unquoted key.
    private var keyEnd: Int? {
        var place = position
        while place < bytes.count, bytes[place] != UInt8(ascii: "\n") {
            if bytes[place] == UInt8(ascii: ":"), isBlank(at: place + 1) { return place }
            if bytes[place] == UInt8(ascii: "#"), place > 0, isBlank(at: place - 1) { return nil }
            place += 1
        }
        return nil
    }

    /// Reads a key and its colon.
    private mutating func key() throws(YAMLError) -> String {
        let key: String
        if let quote = byte, Self.isQuote(quote) {
            key = try quoted(quote)
            skipBlanks()
        } else {
            let end = keyEnd ?? position
            key = String(decoding: Self.trimmed(bytes[position..<end]), as: UTF8.self)
            position = end
        }
        position += 1
        return key
    }

    /// An error text for a line without a valid key; the most common mistakes have their own.
    private var whyNoKey: String {
        let end = bytes[position...].firstIndex(of: UInt8(ascii: "\n")) ?? bytes.count
        let text = bytes[position..<end]
        if let colon = text.firstIndex(of: UInt8(ascii: ":")), !text[..<colon].contains(UInt8(ascii: " ")) {
            return "there is no space after the colon of the key"
        }
        if text.contains(UInt8(ascii: "=")) { return "has an equals sign where a colon and a space belong" }
        return "is not of the form key: value"
    }
}

/// Normalizes the line endings of a text for the reader.
enum YAMLText {
    static func normalized(_ bytes: [UInt8]) throws(YAMLError) -> [UInt8] {
        guard bytes.count <= YAMLLimits.bytesMax else {
            throw YAMLError(line: 1, "the file is larger than \(YAMLLimits.bytesMax >> 20) MiB")
        }
        let lines = endingLines(bytes)
        var line = 1
        for (place, byte) in lines.enumerated() {
            // They end a line, and so a comment, in YAML 1.1 but not in 1.2.
            if byte >= 0xC2,
                ["\u{85}", "\u{2028}", "\u{2029}"].contains(where: { lines[place...].starts(with: $0.utf8) })
            {
                throw YAMLError(
                    line: line, "has a line separator of Unicode (U+0085, U+2028 or U+2029); use an ordinary line end")
            }
            if byte == UInt8(ascii: "\n") {
                line += 1
            } else if byte < 0x20 && byte != UInt8(ascii: "\t") || byte == 0x7F {
                throw YAMLError(line: line, "a control character (\(byte)) is not allowed")
            }
        }
        return lines
    }

    /// Replaces CR LF and single CR by LF.
    private static func endingLines(_ bytes: [UInt8]) -> [UInt8] {
        guard bytes.contains(UInt8(ascii: "\r")) else { return bytes }
        var result: [UInt8] = []
        result.reserveCapacity(bytes.count)
        var previous: UInt8 = 0
        for byte in bytes {
            if byte == UInt8(ascii: "\r") {
                result.append(UInt8(ascii: "\n"))
            } else if byte != UInt8(ascii: "\n") || previous != UInt8(ascii: "\r") {
                result.append(byte)
            }
            previous = byte
        }
        return result
    }
}
