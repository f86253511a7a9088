/// Names mistakes that come from web pages and from other languages. YAML would read them as parts of keys and values.
extension YAMLReader {
    static let noBreakSpace = "has a no-break space (U+00A0), as web pages do; replace it by an ordinary space"

    func rejectForeignComment() throws(YAMLError) {
        guard bytes[position...].starts(with: "//".utf8) || bytes[position...].starts(with: "/*".utf8) else { return }
        throw error("has a comment with // or /*, which neither JSON nor YAML allows; remove it, or begin it with #")
    }

    func invisibleCause(inLine line: Int) -> YAMLError? {
        let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        guard lines.indices.contains(line - 1), lines[line - 1].contains([0xC2, 0xA0]) else { return nil }
        return YAMLError(line: line, Self.noBreakSpace)
    }
}

extension YAMLNode {
    /// The first line with a no-break space where an ordinary one would have separated or indented.
    var lineWithStraySpace: Int? {
        func isStray(_ text: String) -> Bool {
            let scalars = text.unicodeScalars
            return scalars.first == "\u{A0}" || scalars.last == "\u{A0}"
                || zip(scalars, scalars.dropFirst()).contains {
                    ($0 == ":" || $0 == "-") && $1 == "\u{A0}" || $0 == "\u{A0}" && $1 == "#"
                }
        }
        switch content {
        case .scalar(let scalar): return scalar.style == .plain && isStray(scalar.text) ? line : nil
        case .list(let items): return items.lazy.compactMap(\.lineWithStraySpace).min()
        case .map(let entries):
            return entries.compactMap { isStray($0.key) ? $0.line : $0.value.lineWithStraySpace }.first
        }
    }
}
