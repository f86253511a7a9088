/// Reads CSV as spreadsheets and databases save it: RFC 4180 with any usual separator and line ending, in UTF-8 or UTF-16.
struct CSVReader {
    struct Row: Equatable {
        /// The line in which it begins, counted from 1.
        var line: Int
        /// Without empty ones at the end.
        var fields: [String] = []
        /// The number of fields, with those.
        var width = 0
        /// The places of the fields in quotes.
        var quoted: [Int] = []
        /// The places of the other fields from which spaces were removed.
        var padded: [Int] = []
        var followsEmptyRow = false

        func field(_ column: Int) -> String { column < fields.count ? fields[column] : "" }
    }

    /// For files without a byte order mark.
    enum Encoding: String, CaseIterable, Sendable {
        case utf8 = "utf-8"
        case windows1252 = "windows-1252"
    }

    private static let separators = Array(",;\t|".utf8)
    private static let (quote, space) = (UInt8(ascii: "\""), UInt8(ascii: " "))
    private static let (lineFeed, carriageReturn) = (UInt8(ascii: "\n"), UInt8(ascii: "\r"))

    static let advice = "if quotes are ordinary text in this file, add --no-quotes"

    private let bytes: [UInt8]
    private(set) var separator = UInt8(ascii: ",")
    /// Whether a line of dashes under titles has been read, as SQL clients print it in an aligned table.
    private(set) var isAligned = false
    private(set) var hasQuotes: Bool
    private var place = 0
    private var line = 1

    /// - Parameter hasQuotes: false if quotes are ordinary text, as they also are in an aligned table.
    init(_ file: [UInt8], encoding: Encoding = .utf8, separator given: UInt8? = nil, hasQuotes: Bool = true)
        throws(CommandError)
    {
        bytes = try Self.utf8(file, encoding)
        self.hasQuotes = hasQuotes
        skipByteOrderMark()
        // Excel's way to name the separator.
        if bytes[place...].starts(with: "sep=".utf8), bytes.count > place + 4 {
            separator = bytes[place + 4]
            place += 5
        } else {
            separator = if let given { given } else { try likeliestSeparator() }
        }
    }

    /// The next row that is not empty; nil at the end.
    mutating func next() throws(CommandError) -> Row? {
        let first = line
        while place < bytes.count {
            // Each of several files that were joined may have one.
            skipByteOrderMark()
            if underlinesColumns { (isAligned, hasQuotes) = (true, false) }
            var row = Row(line: line, followsEmptyRow: line > first)
            repeat { try addField(to: &row) } while take(separator)
            _ = takeLineEnd()
            row.width = row.fields.count
            while row.fields.last?.isEmpty == true { row.fields.removeLast() }
            if !row.fields.isEmpty { return row }
        }
        return nil
    }

    /// One run of dashes underlines a title; a table has one for each column.
    private var underlinesColumns: Bool {
        let line = bytes[place...].prefix(while: "-+,;|: \t".utf8.contains)
        guard bytes[line.endIndex...].first.map("\r\n".utf8.contains) ?? true else { return false }
        let runs = line.split { $0 != UInt8(ascii: "-") }
        return runs.count > 1 && runs.contains { $0.count > 2 }
    }

    private func likeliestSeparator() throws(CommandError) -> UInt8 {
        let scores = Self.separators.map(score)
        let best = Self.separators.indices.filter { scores[$0] == scores.max() }.map { Self.separators[$0] }
        // No name contains a tab.
        if best.contains(UInt8(ascii: "\t")) { return UInt8(ascii: "\t") }
        guard best.count > 1 else { return best[0] }
        let both = best.map { String(Unicode.Scalar($0)) }.joined(separator: " and ")
        throw CommandError("the rows contain \(both). Name the one that separates the fields with --separator")
    }

    /// How many of the first rows the separator divides. One that leaves quotes in the middle of fields is not the right one.
    private func score(of separator: UInt8) -> Int {
        var (reader, score) = (self, 0)
        reader.separator = separator
        for _ in 0..<100 {
            guard let row = try? reader.next() else { break }
            if row.fields.count > 1 { score += 1 }
        }
        return score
    }

    private mutating func skipByteOrderMark() { if bytes[place...].starts(with: [0xEF, 0xBB, 0xBF]) { place += 3 } }

    private mutating func addField(to row: inout Row) throws(CommandError) {
        let (first, begin) = (line, place)
        while take(Self.space) {}
        var text: [UInt8] = []
        if hasQuotes, take(Self.quote) {
            row.quoted.append(row.fields.count)
            while !take(Self.quote) || bytes[place...].first == Self.quote {
                guard place < bytes.count else {
                    throw CommandError("line \(first): a quote is not closed; \(Self.advice)")
                }
                let start = place
                if !takeLineEnd() { place += 1 }
                text += bytes[start..<place]
            }
            while take(Self.space) {}
            guard isAtFieldEnd else {
                throw CommandError(
                    "line \(line): text follows a closing quote. Separate fields with commas, and write a quote in a field as \"\"; \(Self.advice)"
                )
            }
            // Such formats often have no quoting, and a value that begins with a quote would hide the rows up to the next one.
            if line > first, "\t|".utf8.contains(separator), text.contains(separator) {
                throw CommandError(
                    "lines \(first) to \(line) are one field in quotes, but look like rows; \(Self.advice)")
            }
        } else {
            let start = place
            while !isAtFieldEnd { place += 1 }
            text = Array(bytes[start..<place])
            while text.last == Self.space { text.removeLast() }
            if text.count < place - begin { row.padded.append(row.fields.count) }
        }
        guard let field = String(validating: text, as: UTF8.self) else {
            throw CommandError(
                "line \(first) is not UTF-8. Save the file as CSV UTF-8, or add --encoding windows-1252 if it has that encoding"
            )
        }
        row.fields.append(field)
    }

    private var isAtFieldEnd: Bool {
        place == bytes.count || bytes[place] == separator || bytes[place] == Self.lineFeed
            || bytes[place] == Self.carriageReturn
    }

    private mutating func take(_ byte: UInt8) -> Bool {
        guard place < bytes.count, bytes[place] == byte else { return false }
        place += 1
        return true
    }

    private mutating func takeLineEnd() -> Bool {
        let hasReturn = take(Self.carriageReturn)
        guard take(Self.lineFeed) || hasReturn else { return false }
        line += 1
        return true
    }

    // MARK: Encodings

    /// The characters of the bytes 0x80 to 0x9F. The others are those of Latin-1.
    private static let windows1252 = Array("€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8D}Ž\u{8F}\u{90}‘’“”•–—˜™š›œ\u{9D}žŸ".unicodeScalars)

    /// Nil if that encoding lacks the character.
    static func windows1252Byte(_ scalar: Unicode.Scalar) -> UInt8? {
        UInt8(exactly: scalar.value) ?? windows1252.firstIndex(of: scalar).map { UInt8(0x80 + $0) }
    }

    private static func utf8(_ file: [UInt8], _ encoding: Encoding) throws(CommandError) -> [UInt8] {
        if file.starts(with: [0x50, 0x4B, 0x03, 0x04]) || file.starts(with: [0xD0, 0xCF, 0x11, 0xE0]) {
            throw CommandError("this is a workbook or an archive. Save the table as CSV UTF-8")
        }
        if file.starts(with: [0xFF, 0xFE]) || file.starts(with: [0xFE, 0xFF]) {
            let (high, low) = file[0] == 0xFE ? (0, 1) : (1, 0)
            let units = stride(from: 2, to: file.count - 1, by: 2).map {
                UInt16(file[$0 + high]) << 8 | UInt16(file[$0 + low])
            }
            guard file.count.isMultiple(of: 2), !units.contains(0), let text = String(validating: units, as: UTF16.self)
            else { throw CommandError("the file is not valid UTF-16. Save it as CSV UTF-8") }
            return Array(text.utf8)
        }
        guard !file.contains(0) else {
            throw CommandError("the file has zero bytes, as UTF-16 or a binary file has. Save it as CSV UTF-8")
        }
        guard encoding == .windows1252, !file.starts(with: [0xEF, 0xBB, 0xBF]) else { return file }
        var text: [UInt8] = []
        for byte in file {
            text += ((0x80..<0xA0).contains(byte) ? windows1252[Int(byte) - 0x80] : Unicode.Scalar(byte)).utf8
        }
        return text
    }
}
