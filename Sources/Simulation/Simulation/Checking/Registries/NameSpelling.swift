/// How a ``NameModel`` compares names. In place of the tables of Unicode it has a small alphabet.
package struct NameSpelling: Equatable, Sendable {
    package typealias Text = [UInt8]

    private struct Letter {
        /// The letter after the normalisation step `unicode`.
        var small: String
        /// The lowercase letters that it looks like.
        var looks: String
        var script = "Latin"
        /// Whether it changes how the name is displayed.
        var deceives = false
    }

    /// The letters outside ASCII that the model knows.
    private static let letters: [Unicode.Scalar: Letter] = [
        "\u{E9}": .init(small: "\u{E9}", looks: "e\u{301}"), "\u{C9}": .init(small: "\u{E9}", looks: "e\u{301}"),
        "\u{301}": .init(small: "\u{301}", looks: "\u{301}", script: ""), "\u{FF41}": .init(small: "a", looks: "a"),
        "\u{A0}": .init(small: " ", looks: " ", script: ""), "\u{200B}": .init(small: "", looks: "", script: ""),
        "\u{202E}": .init(small: "", looks: "", script: "", deceives: true),
        "\u{2800}": .init(small: "\u{2800}", looks: "\u{2800}", script: "", deceives: true),
        // Cyrillic er, o, en and dotted i, in lowercase and uppercase.
        "\u{440}": .init(small: "\u{440}", looks: "p", script: "Cyrillic"),
        "\u{420}": .init(small: "\u{440}", looks: "p", script: "Cyrillic"),
        "\u{43E}": .init(small: "\u{43E}", looks: "o", script: "Cyrillic"),
        "\u{41E}": .init(small: "\u{43E}", looks: "o", script: "Cyrillic"),
        "\u{43D}": .init(small: "\u{43D}", looks: "\u{29C}", script: "Cyrillic"),
        "\u{41D}": .init(small: "\u{43D}", looks: "h", script: "Cyrillic"),
        "\u{456}": .init(small: "\u{456}", looks: "i", script: "Cyrillic"),
        "\u{406}": .init(small: "\u{456}", looks: "l", script: "Cyrillic"),
        // Nu and omicron.
        "\u{3BD}": .init(small: "\u{3BD}", looks: "v", script: "Greek"),
        "\u{39D}": .init(small: "\u{3BD}", looks: "n", script: "Greek"),
        "\u{3BF}": .init(small: "\u{3BF}", looks: "o", script: "Greek"),
        "\u{39F}": .init(small: "\u{3BF}", looks: "o", script: "Greek"),
    ]
    private static let imitations: [Unicode.Scalar: String] = ["0": "o", "1": "l", "I": "l", "m": "rn", "M": "rn"]

    /// The normalisation steps: any of `trim`, `ascii-lowercase`, `unicode` and `lookalike`.
    package var steps: Set<String>

    package init(_ steps: Set<String> = []) { self.steps = steps }

    private static func letter(_ scalar: Unicode.Scalar) -> Letter {
        let small = scalar.isASCII ? scalar.properties.lowercaseMapping : String(scalar)
        return letters[scalar]
            ?? Letter(
                small: small, looks: imitations[scalar] ?? small, script: scalar.properties.isAlphabetic ? "Latin" : "")
    }

    private static func scalars(_ name: Text) -> [Unicode.Scalar] {
        Array(String(decoding: name, as: UTF8.self).unicodeScalars)
    }

    private static func trimmed(_ text: Text) -> Text {
        Text(text.drop { $0 == 0x20 }.reversed().drop { $0 == 0x20 }.reversed())
    }

    /// The normalised name, which is equal for all its spellings. Nil if the name cannot be normalised.
    package func same(_ name: Text) -> Text? {
        var text = name
        if steps.contains("unicode") {
            text = Self.trimmed(Self.scalars(name).flatMap { Self.letter($0).small.utf8 })
            text.replace(Text("e\u{301}".utf8), with: Text("\u{E9}".utf8))
            if text.isEmpty { return nil }
        }
        if steps.contains("trim") { text = Self.trimmed(text) }
        return steps.contains("ascii-lowercase") ? text.map { (0x41...0x5A).contains($0) ? $0 + 0x20 : $0 } : text
    }

    /// The look-alike forms of the name: as it was typed, and in lowercase.
    func looks(_ name: Text) -> Set<Text> {
        guard steps.contains("lookalike"), let small = same(name) else { return [] }
        return Set([name, small].map { Self.trimmed(Self.scalars($0).flatMap { Self.letter($0).looks.utf8 }) })
    }

    func collide(_ one: Text, _ other: Text) -> Bool {
        same(one) != nil && same(one) == same(other) || !looks(one).isDisjoint(with: looks(other))
    }

    func collide(_ name: Text, withAnySpellingOf word: Text) -> Bool {
        guard steps.contains("lookalike"), let small = same(word) else { return collide(name, word) }
        let spellings = Self.scalars(small).reduce([Text()]) { starts, scalar in
            let ways = [Text(scalar.utf8), Text(scalar.properties.uppercaseMapping.utf8)]
            // Try a capital only if it looks different from its lowercase letter.
            return starts.flatMap { start in ways.prefix(looks(ways[1]).count > 1 ? 2 : 1).map { start + $0 } }
        }
        return (spellings + [word]).contains { collide(name, $0) }
    }

    /// False for a name with characters that change how it is displayed, or with mixed scripts, if the steps forbid
    /// those.
    func isFit(_ name: Text) -> Bool {
        let letters = Self.scalars(name).map(Self.letter)
        if steps.contains("unicode"), letters.contains(where: \.deceives) { return false }
        return !steps.contains("lookalike") || Set(letters.map(\.script)).subtracting([""]).count <= 1
    }
}
