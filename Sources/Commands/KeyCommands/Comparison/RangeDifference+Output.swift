internal import CommandCore
internal import JSON

extension RangeDifference {
    /// `missing`, `extra` or `changed`.
    var name: String {
        switch self {
        case .missing: "missing"
        case .extra: "extra"
        case .changed: "changed"
        }
    }

    /// One line with a word and the key. In a pipe too the key is escaped, so that it cannot pass for further lines.
    func line(_ word: String? = nil, in notation: ByteNotation) -> [UInt8] {
        Array("\((word ?? name).padded(to: 7)) ".utf8) + (notation == .text ? .visible : notation).writeKey(key)
    }

    /// The key and both values are in base64. A side that lacks the key has no member.
    func json(_ word: String? = nil) -> JSONValue {
        .members([
            "difference": .text(word ?? name), "key": .bytes(key), "expected": expected.map { .bytes($0.value) },
            "actual": actual.map { .bytes($0.value) },
        ])
    }
}

extension CommandContext {
    /// Prints one line for each difference: as text, or with `-w json` as an object.
    ///
    /// - Parameter word: what to call a difference.
    func show(_ differences: some Collection<RangeDifference>, word: (RangeDifference) -> String = \.name)
        throws(OutputClosed)
    {
        guard !differences.isEmpty else { return }
        var lines = Lines()
        for difference in differences {
            if options.format == .json {
                lines.add(difference.json(word(difference)).encoded)
            } else {
                lines.add(difference.line(word(difference), in: notation))
            }
        }
        showProgress("")
        try write(lines)
    }
}
