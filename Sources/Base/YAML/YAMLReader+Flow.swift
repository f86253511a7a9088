/// Flow style: lists in brackets and maps in braces, as in JSON. Line breaks and indentation have no meaning there.
extension YAMLReader {
    mutating func flowNode(_ depth: Int) throws(YAMLError) -> YAMLNode {
        try checkDepth(depth)
        try rejectUnsupported()
        let start = line
        switch byte {
        case UInt8(ascii: "["): return YAMLNode(line: start, .list(try flowList(depth)))
        case UInt8(ascii: "{"): return YAMLNode(line: start, .map(try flowMap(depth)))
        case let quote? where Self.isQuote(quote):
            return YAMLNode(line: start, .scalar(YAMLScalar(try quoted(quote), .text)))
        default: return YAMLNode(line: start, .scalar(YAMLScalar(try flowPlain())))
        }
    }

    private mutating func flowList(_ depth: Int) throws(YAMLError) -> [YAMLNode] {
        let start = line
        position += 1
        var items: [YAMLNode] = []
        while true {
            try skipInside("[", since: start)
            if take("]") { return items }
            items.append(try flowNode(depth + 1))
            try skipInside("[", since: start)
            if take(":") { throw error("a map within [ ] needs { }") }
            guard take(",") || byte == UInt8(ascii: "]") else { throw error("a comma or ] is missing") }
        }
    }

    private mutating func flowMap(_ depth: Int) throws(YAMLError) -> [YAMLEntry] {
        let start = line
        position += 1
        var entries: [YAMLEntry] = []
        while true {
            try skipInside("{", since: start)
            if take("}") { return entries }
            let keyLine = line
            guard case .scalar(let key) = try flowNode(depth + 1).content else {
                throw YAMLError(line: keyLine, "a key must be a text")
            }
            guard key.text != "<<" else { throw YAMLError(line: keyLine, "a merge key (<<) is not allowed") }
            try skipInside("{", since: start)
            var value = YAMLNode(line: keyLine, .scalar(YAMLScalar("")))
            if take(":") {
                try skipInside("{", since: start)
                if byte != UInt8(ascii: ","), byte != UInt8(ascii: "}") { value = try flowNode(depth + 1) }
                try skipInside("{", since: start)
            }
            entries.append(YAMLEntry(line: keyLine, key: key.text, value: value))
            guard take(",") || byte == UInt8(ascii: "}") else { throw error("a comma or } is missing") }
        }
    }

    private mutating func take(_ expected: Unicode.Scalar) -> Bool {
        guard byte == UInt8(ascii: expected) else { return false }
        position += 1
        return true
    }

    private mutating func skipInside(_ bracket: String, since start: Int) throws(YAMLError) {
        try skipToContent(isFlow: true)
        try rejectForeignComment()
        guard byte != nil, !isAtMarker else { throw YAMLError(line: start, "\(bracket) is never closed") }
    }

    /// Reads a plain (unquoted) scalar, which ends at a comma, a bracket, a comment, or the colon after a key.
    private mutating func flowPlain() throws(YAMLError) -> String {
        var text: [UInt8] = []
        while let byte {
            let next = position + 1
            if Self.isFlowSign(byte) || isAtComment { break }
            if isBlank(at: position - 1) { try rejectForeignComment() }
            if byte == UInt8(ascii: ":"), isBlank(at: next) || Self.isFlowSign(bytes[next]) { break }
            if byte == UInt8(ascii: "\n") {
                text = Array(Self.trimmed(text[...])) + [UInt8(ascii: " ")]
                endLine()
                skipBlanks()
            } else {
                text.append(byte)
                position += 1
            }
        }
        let trimmed = Self.trimmed(text[...])
        guard !trimmed.isEmpty else { throw error("a value is missing") }
        return String(decoding: trimmed, as: UTF8.self)
    }

    private static func isFlowSign(_ byte: UInt8) -> Bool { ",[]{}".utf8.contains(byte) }
}
