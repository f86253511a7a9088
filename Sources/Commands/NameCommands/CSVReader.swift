internal import CommandCore
internal import Glibc
internal import LinuxSystem

/// Reads CSV: RFC 4180 with any separator and line ending.
struct CSVReader {
    struct Row {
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

        func field(_ column: Int) -> String { column < fields.count ? fields[column] : "" }
    }

    static let advice = "if quotes are ordinary text in this file, add --no-quotes"

    /// UTF-8 with one zero byte, at the end.
    private let bytes: [UInt8]
    /// Nil until the user, the file or its first rows have named it. A comma is assumed then.
    var separator: Unicode.Scalar? {
        get { namedSeparator }
        set { (namedSeparator, ends[0]) = (newValue, UInt8(ascii: newValue ?? ",")) }
    }
    private var namedSeparator: Unicode.Scalar?
    /// What ends a field without quotes, as a C string.
    private var ends: [UInt8] = [UInt8(ascii: ","), 0x0A, 0x0D, 0]
    let hasQuotes: Bool
    private var place = 0
    private var line = 1

    /// - Parameter hasQuotes: false if quotes are ordinary text.
    init(_ file: [UInt8], encoding: String = "UTF-8", separator: Unicode.Scalar? = nil, hasQuotes: Bool = true)
        throws(CommandError)
    {
        if file.starts(with: [0x50, 0x4B, 0x03, 0x04]) || file.starts(with: [0xD0, 0xCF, 0x11, 0xE0]) {
            throw CommandError("this is a workbook or an archive. Save the table as CSV UTF-8")
        }
        do throws(FileText.EncodingError) {
            bytes = try FileText.utf8(file, encoding: encoding) + [0]
        } catch {
            throw CommandError(
                "line \(error.line): \(error.reason). Save the file as CSV UTF-8, or name its encoding with --encoding")
        }
        guard strlen(bytes) == bytes.count - 1 else {
            throw CommandError("the file has zero bytes, as UTF-16 or a binary file has. Save it as CSV UTF-8")
        }
        self.hasQuotes = hasQuotes
        self.separator = separator
        // Excel's way to name the separator.
        if bytes.starts(with: "sep=".utf8), (1..<0x80).contains(bytes[4]) {
            (self.separator, place) = (Unicode.Scalar(bytes[4]), 5)
        }
    }

    /// The next row that is not empty; nil at the end.
    mutating func next() throws(CommandError) -> Row? {
        while bytes[place] != 0 {
            // Each of several files that were joined may have a byte order mark.
            if bytes[place] >= 0x80 { place = FileText.unmarked(bytes[place...]).startIndex }
            var row = Row(line: line)
            row.fields.reserveCapacity(8)
            repeat { row.fields.append(try field(of: &row)) } while take(ends[0])
            _ = takeLineEnd()
            row.width = row.fields.count
            while row.fields.last?.isEmpty == true { row.fields.removeLast() }
            if !row.fields.isEmpty { return row }
        }
        return nil
    }

    private mutating func field(of row: inout Row) throws(CommandError) -> String {
        let (first, begin) = (line, place)
        while take(0x20) {}
        guard hasQuotes, take(0x22) else {
            var text = take(upTo: ends)
            while text.utf8.last == 0x20 { text.unicodeScalars.removeLast() }
            if text.utf8.count < place - begin { row.padded.append(row.fields.count) }
            return text
        }
        row.quoted.append(row.fields.count)
        var text = ""
        while true {
            text += take(upTo: [0x22, 0x0A, 0x0D, 0])
            if takeLineEnd() {
                text += "\n"
            } else if !take(0x22) {
                throw CommandError("line \(first): a quote is not closed; \(Self.advice)")
            } else if take(0x22) {
                text += "\""
            } else {
                break
            }
        }
        while take(0x20) {}
        guard bytes[place] == ends[0] || ends.contains(bytes[place]) else {
            throw CommandError(
                "line \(line): text follows a closing quote. Write a quote in a field as \"\"; \(Self.advice)")
        }
        // Such formats often have no quoting, and a value that begins with a quote would hide the rows up to the next one.
        if line > first, "\t|".utf8.contains(ends[0]), text.utf8.contains(ends[0]) {
            throw CommandError("lines \(first) to \(line) are one field in quotes, but look like rows; \(Self.advice)")
        }
        return text
    }

    /// - Parameter ends: a C string.
    private mutating func take(upTo ends: [UInt8]) -> String {
        let count = bytes.withUnsafeBytes { all in all.baseAddress.map { Int(strcspn($0 + place, ends)) } ?? 0 }
        place += count
        return String(decoding: bytes[(place - count)..<place], as: UTF8.self)
    }

    private mutating func take(_ byte: UInt8) -> Bool {
        guard bytes[place] == byte else { return false }
        place += 1
        return true
    }

    private mutating func takeLineEnd() -> Bool {
        let hasReturn = take(0x0D)
        guard take(0x0A) || hasReturn else { return false }
        line += 1
        return true
    }
}
