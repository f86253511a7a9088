/// Recognizes what spreadsheets, databases and statistics programs write in place of a value.
enum MangledValue {
    /// What is known of the field that has the value.
    struct Field: OptionSet {
        let rawValue: Int

        static let unquoted = Self(rawValue: 1)
        static let owner = Self(rawValue: 2)
        /// It is not from a ``NameExport``, which has escapes of its own.
        static let foreign = Self(rawValue: 4)
        static let betweenTabs = Self(rawValue: 8)
    }

    private static let asText = "export that column as text"
    /// What Windows-1252 makes of most later bytes of a character in UTF-8.
    private static let symbol = "(\((0x80...0xBF).map { String(Unicode.Scalar(UInt8($0))) }.joined(separator: "|")))"
    private static let escape = "may have a backslash escape; put it in quotes if it has none"

    private static let table: [(needs: Field, expression: String, reason: String)] = [
        (
            .unquoted, #"^(\\N|NULL|null|N/?A|NaN|nan|NaT|None|[(<[](NA|NULL|null|blank|empty)[])>]|[[:punct:]]+)$"#,
            "stands for a missing value; put it in quotes if it is none"
        ),
        (
            .unquoted, "^(TRUE|FALSE|WAHR|FALSCH|VRAI|FAUX|VERDADERO|FALSO)$",
            "is a spreadsheet's truth value; \(asText)"
        ),
        ([], "^#(N/[A-Z]|NV|[^a-z]+[!?]|#+)$", "is an error of a spreadsheet"),
        (
            [], #"^-?([0-9]+[eE]\+[0-9]+|[0-9]+[.,][0-9]+[eE][-+]?[0-9]+|[0-9]{15}00+|[0-9]{4,}[.,]0+)$"#,
            "is a number that has been rounded or rewritten; \(asText)"
        ),
        (
            .owner,
            "^-?([0-9]+[.,]0+|[0-9]{1,3}(\\.[0-9]{3}){1,2}(,00)?|[0-9]{1,3}(,[0-9]{2})*((,|'|’| |\u{A0}|\u{202F})[0-9]{3})+(\\.00)?)$",
            "is an ID that has been formatted as a number; \(asText)"
        ),
        (
            [],
            "^([0-9]{1,2}(-|\\. )[A-Z][a-z]{2}|[A-Z][a-z]{2}-[0-9]{2}|[0-9]{4}-[0-9]{2}-[0-9]{2}( 00:00:00)?|[0-9]+/[0-9]{1,2}/[0-9]+|[0-9]{2}\\.[0-9]{2}\\.[0-9]{4})$",
            "is what a spreadsheet makes of text that resembles a date; \(asText)"
        ),
        (
            [],
            "\u{FFFD}|^[^=]*\\?[^=]*$|<U\\+|_x000|Ã[^ -~]|â€|(Â|Ä|Å|Ă|Ð|Ñ|[^ -~]\(symbol))\(symbol)|[A-Za-z](”|‚|√|├|÷)",
            "has lost characters, or is in a wrong encoding; export the table as UTF-8"
        ),
        (
            [.foreign, .unquoted], #"^(=?".*"|\(?b?'.*'|'[-=+@].*)$"#,
            "has the quotes of a formula, of SQL or of Python"
        ),
        ([.foreign, .unquoted], #"\\([\x"]|[nrt]?$)"#, escape),
        ([.foreign, .unquoted, .betweenTabs], #"\\[nrt0]"#, escape),
        (
            .foreign, "[[:cntrl:]]|^\u{A0}|\u{A0}$",
            "has a line break, a control character, or a no-break space at an end"
        ),
        ([.foreign, .owner], "^ | $", "has spaces around it"),
        ([.foreign, .owner], "^([A-Za-z]+[ _.-])*(u|uu|gu|U|UU|GU)?(id|Id|ID)$", "may be a title in a header"),
        (.foreign, "(^| )(Total|TOTAL|Summe|Ergebnis|Gesamtergebnis):?$|^# ", "may belong to a total or a comment"),
    ]
    private static let patterns = table.map { Pattern($0.expression) }
    /// Most values need only this one.
    private static let anyPattern = Pattern(table.map(\.expression).joined(separator: "|"))

    /// The end of a sentence that begins with the value; nil if it looks intact.
    static func reason(_ text: String, in field: Field) -> String? {
        guard anyPattern.occurs(in: text) else { return nil }
        return zip(table, patterns).first { field.isSuperset(of: $0.needs) && $1.occurs(in: text) }?.0.reason
    }
}
