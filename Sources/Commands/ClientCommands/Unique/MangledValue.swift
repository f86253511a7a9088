/// Recognizes what spreadsheets, databases and statistics programs write in place of a value.
enum MangledValue {
    /// From SQL clients, R and pandas. In quotes they are text.
    private static let missing: Set = [
        "\\N", "NULL", "null", "NA", "N/A", "<NA>", "NaN", "nan", "NaT", "None",
    ]
    private static let truthValues: Set = ["TRUE", "FALSE", "WAHR", "FALSCH", "VRAI", "FAUX", "VERDADERO", "FALSO"]
    /// In English, German, French, Spanish, Italian, Portuguese and Dutch.
    private static let months = Set(
        """
        jan feb mar apr may jun jul aug sep oct nov dec mrz mär mai okt dez janv févr mars avr juin juil août sept déc \
        ene abr ago dic gen mag giu lug set ott fev out mrt mei
        """.split(separator: " ").map(String.init))
    /// A spreadsheet keeps so many digits of a number.
    static let digitsKept = 15
    private static let asText = "export that column as text"

    /// The end of a sentence that begins with the value; nil if it looks intact.
    ///
    /// - Parameter hasEscapes: whether it comes from a format that may have backslash escapes.
    static func reason(_ text: String, isOwner: Bool, isQuoted: Bool = false, hasEscapes: Bool = false) -> String? {
        if !isQuoted, isMissing(text) {
            return "stands for a missing value; put it in quotes if it is none"
        }
        if !isQuoted, truthValues.contains(text) {
            return "is a spreadsheet's truth value; \(asText)"
        }
        let bytes = text.utf8
        // Most values end here.
        if bytes.allSatisfy({ $0 >= 0x61 && $0 <= 0x7A || isDigit($0) }), bytes.count <= digitsKept { return nil }
        // In all languages, such as #N/A, #NV, #NAME? and #¡VALOR!.
        if text.hasPrefix("#"), !text.contains(where: \.isLowercase),
            text.count < 3 || UInt64(text.dropFirst(), radix: 16) == nil
        {
            return "is an error of a spreadsheet"
        }
        if !isQuoted, bytes.allSatisfy({ $0 < 0x80 && !Character(Unicode.Scalar($0)).isLetter && !isDigit($0) }) {
            return "may stand for a missing value; put it in quotes if it is none"
        }
        if isOwner, ["[]", "{}"].contains("\(text.prefix(1))\(text.suffix(1))"), text.count < 30 { return "is a list" }
        if text.hasPrefix("=\"") && text.hasSuffix("\"") || text.hasPrefix("b'") && text.hasSuffix("'") {
            return "has the quotes of a formula or of Python"
        }
        if ["'=", "'+", "'-", "'@"].contains(where: text.hasPrefix) {
            return "has an apostrophe that protects spreadsheets from it"
        }
        if !isQuoted, text.first == "\u{A0}" || text.last == "\u{A0}" { return "has a no-break space at an end" }
        if !isQuoted, bytes.count > 1, text.hasPrefix("'"), text.hasSuffix("'") { return "has the quotes of SQL" }
        if !isQuoted,
            ["()", "[]", "{}"].contains(where: { pair in
                text.count { $0 == pair.first } != text.count { $0 == pair.last }
            })
        {
            return "has a bracket without its partner, as a part of a statement or a tuple has; export the table as CSV"
        }
        if !isQuoted, text.contains("\\\"") || ["\\r", "\\n", "\\t"].contains(where: text.hasSuffix) {
            return "may have a backslash escape; export the table as CSV"
        }
        if hasEscapes, !isQuoted,
            text.hasSuffix("\\") || ["\\\\", "\\t", "\\n", "\\r", "\\0"].contains(where: text.contains)
        {
            return "may have a backslash escape; export the table as CSV"
        }
        return number(String(text.trimmingPrefix("-")), isOwner: isOwner) ?? date(text) ?? encoding(text)
    }

    /// Whether it has one digit more than a spreadsheet keeps, and that is 0. One in ten intact IDs looks the same.
    static func mayBeRounded(_ text: String) -> Bool {
        text.utf8.count == digitsKept + 1 && text.hasSuffix("0") && isDigits(text[...])
    }

    /// Whether it has none of the quotes, escapes and marks of wrapped lines that SQL clients add in an aligned table.
    static func isPlain(_ text: String) -> Bool {
        [text.first, text.last].allSatisfy { $0.map { $0.isLetter || $0.isNumber || $0 == "_" } ?? true }
            && !text.contains { "\\\"↵…".contains($0) }
    }

    static func isMissing(_ text: String) -> Bool { missing.contains(text) || isMarker(text) }

    /// Such as `(NULL)` or `<blank>`.
    private static func isMarker(_ text: String) -> Bool {
        text.utf8.first.map("([<".utf8.contains) == true
            && ["null", "blank", "empty", "none"].contains(text.dropFirst().dropLast().lowercased())
    }

    static func isISODate(_ text: Substring) -> Bool {
        let parts = text.split(separator: "-")
        return parts.map(\.count) == [4, 2, 2] && parts.allSatisfy(isDigits)
    }

    private static func isDigit(_ byte: UInt8) -> Bool { byte >= 0x30 && byte <= 0x39 }

    private static func isDigits(_ text: Substring) -> Bool { !text.isEmpty && text.utf8.allSatisfy(isDigit) }

    private static func number(_ text: String, isOwner: Bool) -> String? {
        guard text.utf8.first.map(isDigit) == true else { return nil }
        let parts = text.split(omittingEmptySubsequences: false) { ".,'’ \u{A0}\u{202F}".contains($0) }
        let isRounded =
            (text.lowercased().contains("e+") || text.contains(".") && text.lowercased().contains("e"))
            && Double(text.replacing(",", with: ".")) != nil
            || isDigits(text[...]) && text.count > digitsKept + 1 && text.dropFirst(digitsKept).allSatisfy { $0 == "0" }
        if isRounded { return "is a number that has been rounded or rewritten; \(asText)" }
        // A short name such as 2.0 may be a version.
        guard parts.count > 1, isOwner || parts[0].count > 3, parts.allSatisfy(isDigits) else { return nil }
        if parts.count == 2, parts[1].allSatisfy({ $0 == "0" }) {
            return "is an ID that has become a decimal number; \(asText)"
        }
        let isAddress = parts.count == 4 && text.contains(".") && parts.allSatisfy { UInt8($0) != nil }
        let groups = parts.count > 2 && parts.last == "00" ? parts.dropLast() : parts[...]
        // In India the groups before the last one have two digits.
        let isGrouped =
            !isAddress && parts[0].count <= 3 && groups.last?.count == 3
            && groups.dropFirst().allSatisfy { $0.count == 3 || $0.count == 2 && text.contains(",") }
        return isGrouped ? "is a number with separators of thousands; \(asText)" : nil
    }

    /// `MARCH1` becomes `1-Mar`, and `3-1` a date of this year.
    private static func date(_ text: String) -> String? {
        let reason = "is what a spreadsheet makes of text that resembles a date; \(asText)"
        if text.hasSuffix(" 00:00:00") || isISODate(text[...]) { return reason }
        let words = text.filter { !$0.isNumber }
        if text.first?.isNumber == true, ["月日", "年月日", "월 일", ":: AM", ":: PM"].contains(words) { return reason }
        guard text.utf8.count <= 10 else { return nil }
        let parts = text.split { "-/. ".contains($0) }
        // A name such as jan-12 is common, and 12-jan is not.
        func isMonth(_ word: Substring) -> Bool {
            months.contains(word.lowercased()) && (word != parts[0] || word.first?.isUppercase == true)
        }
        let hasMonth =
            parts.count > 1 && parts.count(where: isMonth) == 1
            && parts.count(where: isDigits) == parts.count - 1
        let isNumeric =
            text.count { $0 == "/" || $0 == "." } == 2 && parts.count == 3 && parts.allSatisfy(isDigits)
            && (parts[2].count == 4 || (parts[2].count == 2 || parts[0].count == 4) && text.contains("/"))
        return hasMonth && (text.contains("-") || text.contains(". ")) || isNumeric ? reason : nil
    }

    private static func encoding(_ text: String) -> String? {
        let scalars = Array(text.unicodeScalars)
        // A question mark stands for a character that the encoding lacks, except in a URL.
        let hasLost = scalars.contains("\u{FFFD}") || scalars.contains("?") && !scalars.contains("=")
        if hasLost || text.contains("<U+") || text.contains("_x000") || hasByteOfR(text) {
            return "has lost characters; export the table as UTF-8"
        }
        // UTF-8 that was read as Windows-1252, and encoded again.
        let bytes = scalars.compactMap(CSVReader.windows1252Byte)
        if bytes.count == scalars.count, bytes.contains(where: { $0 >= 0x80 }),
            let meant = String(validating: bytes, as: UTF8.self)
        {
            return "is \(meant) in a wrong encoding; export the table as UTF-8"
        }
        // In Windows-1251 each Cyrillic letter of UTF-8 begins with one of two capitals.
        let isCyrillic =
            scalars.count >= 6
            && stride(from: 0, to: scalars.count, by: 2).allSatisfy { "РС".unicodeScalars.contains(scalars[$0]) }
        return isCyrillic || zip(scalars, scalars.dropFirst()).contains(where: showsWrongCodePage)
            ? "seems to be in a wrong encoding; export the table as UTF-8" : nil
    }

    /// R writes a byte that its locale lacks as `<e9>`.
    private static func hasByteOfR(_ text: String) -> Bool {
        text.split(separator: "<", omittingEmptySubsequences: false).dropFirst().contains {
            $0.dropFirst(2).hasPrefix(">") && UInt8($0.prefix(2), radix: 16) ?? 0 >= 0x80
        }
    }

    /// The code pages of DOS, Windows and the Mac have symbols and capitals where the others have small letters.
    private static func showsWrongCodePage(_ first: Unicode.Scalar, _ second: Unicode.Scalar) -> Bool {
        func isLetter(_ scalar: Unicode.Scalar) -> Bool { scalar.isASCII && scalar.properties.isAlphabetic }
        func isMisplaced(_ scalar: Unicode.Scalar) -> Bool {
            switch scalar.value {
            case 0..<0x80: false
            // Control characters, mathematical operators, and the parts of boxes.
            case 0x80...0x9F, 0x2200...0x22FF, 0x2500...0x259F: true
            default: "÷¬¤¦§¨¯±¶¸¼½¾‚„†‡ˆ‰˜‹›".unicodeScalars.contains(scalar)
            }
        }
        if isLetter(first), isMisplaced(second) || second == "”" { return true }
        if "ĂÃÄĹ".unicodeScalars.contains(first), (0xA0...0xBF).contains(second.value) { return true }
        if isMisplaced(first), isLetter(second) || isMisplaced(second) { return true }
        return (0x61...0x7A).contains(first.value) && (0xC0...0xDE).contains(second.value) && second != "×"
    }
}
