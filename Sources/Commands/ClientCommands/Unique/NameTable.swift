internal import Coordination
internal import Holdfast
internal import Observability

/// The names and owners in a CSV file, or all that a ``NameExport`` has.
struct NameTable {
    struct Entry: Equatable, Sendable {
        var line: Int
        var name: String
        var owner: String
        var kind = NameExport.Kind.claim
        /// In milliseconds since 1970.
        var expires: Int64?
        var lease: Holdfast.LeaseID?
        var metadata: [UInt8] = []
        /// Why it must not be claimed.
        var defect: String?
        /// Whether `--verbatim` would claim it nevertheless.
        var isDoubtful = false
    }

    private typealias Likeness = NameColumns.Likeness

    /// If at most this part of the rows has owners that are no IDs, each may be the header of a file that was appended.
    private static let oddRowsPartMax = 0.25
    /// Above this a `Double` rounds.
    private static let exactMax: UInt64 = 1 << 53

    private static let longID = 12
    private static let shortID = 6
    /// sqlite3 wraps longer values.
    private static let wrappedLength = 60
    /// So many IDs do not all end with 0 by chance.
    private static let roundedOwnersMin = 3
    private static let totals: Set = [
        "total", "totals", "grand total", "sum", "all", "count", "summe", "gesamt", "ergebnis", "gesamtergebnis",
    ]

    private var reader: CSVReader
    private var columns: NameColumns
    private let wanted: [String]?
    /// Whether values that look mangled are taken as they are.
    private let isVerbatim: Bool
    /// The first entry, with which the others are compared.
    private var sample: Entry?
    private var previous: CSVReader.Row?
    private var hasOddOwners = false
    private var hasRoundedOwners = false
    /// Whether all large IDs are numbers that a `Double` has.
    private var hasFloatOwners = false
    /// The number of fields that most rows have, after the first pass.
    private var usualWidth: Int?
    private var hasEnd = false
    /// The lengths of random IDs, which may have no digit.
    private var idLengths: Set<Int> = []
    private let hasColumnNumbers: Bool
    /// The line of the last entry, after the first pass.
    private var lastLine = 0
    /// Whether spaces around a name are part of it, rather than of the layout.
    private var hasOddPadding = false
    /// Set it if the namespace ignores such spaces.
    var ignoresPadding = false
    /// The number of entries.
    private(set) var count = 0
    /// The rules in an export.
    private(set) var policy: NamePolicy?

    /// Reads the whole file once, so that an error in it is found before anything is claimed.
    ///
    /// - Parameter wanted: the titles or numbers of the two columns; nil to recognize them.
    init(_ reader: CSVReader, columns wanted: [String]? = nil, isVerbatim: Bool = false) throws(CommandError) {
        var (head, ahead) = ([CSVReader.Row](), reader)
        while head.count < NameColumns.headRows, let row = try ahead.next() {
            if !Self.isDecoration(row, isAtTop: head.isEmpty) { head.append(row) }
        }
        guard head.count < 2 || head.contains(where: { $0.width > 1 }) else {
            throw CommandError(
                "each row has one field. Export names and owners as CSV: spaces and drawn lines do not separate fields")
        }
        (self.reader, self.isVerbatim) = (reader, isVerbatim)
        hasColumnNumbers = wanted?.allSatisfy { Int($0) ?? 0 > 0 } == true
        self.wanted = hasColumnNumbers ? nil : wanted
        columns = try NameColumns(in: head, wanted: wanted)
        if let header = columns.header, !isExport, Set(header.fields).isSuperset(of: NameExport.titles.prefix(4)) {
            throw CommandError(
                "line \(header.line): this export has other columns than \(NameExport.titles.joined(separator: ",")). Save it with exactly these, without row numbers"
            )
        }
        if let header = columns.header, case let title = header.field(columns.name), title.first == title.last,
            title.hasPrefix("\"") || title.hasPrefix("'")
        {
            throw CommandError(
                "line \(header.line): the quotes around \(VisibleText.cell(title)) would become part of the names. Export the table as CSV, and import that without --no-quotes"
            )
        }
        if isExport, !reader.hasQuotes {
            throw CommandError("this is an export, whose quotes are no text: leave out --no-quotes")
        }
        var (rest, owners) = (self, [Likeness: Int]())
        var (padded, long, rounded, widths) = (0, 0, 0, [columns.width: 1])
        var (lengths, large, floats) = (Set<Int>(), 0, 0)
        while let entry = try rest.next() {
            (count, lastLine) = (count + 1, entry.line)
            if rest.previous?.padded.contains(rest.columns.name) == true { padded += 1 }
            guard entry.defect == nil else { continue }
            widths[rest.previous?.width ?? 0, default: 0] += 1
            let likeness = Likeness(entry.owner)
            owners[likeness, default: 0] += 1
            if likeness == .id, entry.owner.utf8.count > MangledValue.digitsKept { long += 1 }
            if MangledValue.mayBeRounded(entry.owner) { rounded += 1 }
            if let isFloat = Self.isFloat(entry.owner) { (large, floats) = (large + 1, floats + (isFloat ? 1 : 0)) }
            if likeness == .hasDigit || entry.owner.utf8.count >= Self.longID && likeness == .id {
                lengths.insert(entry.owner.utf8.count)
            }
        }
        idLengths = lengths.filter { $0 >= (lengths.count == 1 ? Self.shortID : Self.longID) }
        guard rest.policy == nil || rest.hasEnd else {
            throw CommandError("this export is incomplete: its last row, of the kind end, is missing")
        }
        (policy, hasOddPadding) = (
            rest.policy, padded < count && columns.header?.padded.isEmpty != false && !rest.reader.isAligned
        )
        usualWidth = widths.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key
        hasRoundedOwners = !isExport && rounded >= Self.roundedOwnersMin && rounded == long
        hasFloatOwners = !isExport && floats >= Self.roundedOwnersMin && floats == large
        hasOddOwners =
            !isExport && Double(owners[.text] ?? 0) <= Self.oddRowsPartMax * Double(count)
    }

    /// Nil unless it is a number so large that one in sixteen or fewer intact ones is a `Double`.
    private static func isFloat(_ owner: String) -> Bool? {
        UInt64(owner).flatMap { $0 > 8 * exactMax ? UInt64(exactly: Double($0)) == $0 : nil }
    }

    var isExport: Bool { columns.header?.fields == NameExport.titles }

    /// Which columns are read, for the user to check.
    var description: String {
        func title(_ column: Int) -> String {
            "column \(column + 1)" + (columns.header.map { " (\(VisibleText.cell($0.field(column))))" } ?? "")
        }
        guard !isExport else { return "the format of `holdfast unique export`" }
        return "names from \(title(columns.name)), owners from \(title(columns.owner)), "
            + (columns.header.map {
                "header in line \($0.line)" + ($0.line > 1 ? "; the lines above it are skipped" : "")
            } ?? "no header")
    }

    /// The next entry; nil at the end.
    mutating func next() throws(CommandError) -> Entry? {
        while let row = try reader.next() {
            defer { previous = row }
            let isDecoration = Self.isDecoration(row, isAtTop: sample == nil && columns.header == nil)
            guard row.line > columns.header?.line ?? 0, !isDecoration, try !takeHeader(row) else { continue }
            // Another column of an aligned table goes on in this line.
            if reader.isAligned, row.field(columns.name).isEmpty, row.field(columns.owner).isEmpty,
                previous?.fields.contains(where: { $0.hasSuffix("+") }) == true
            {
                continue
            }
            try checkWidth(row)
            var entry = Entry(line: row.line, name: row.field(columns.name), owner: row.field(columns.owner))
            if isExport {
                guard try read(exported: row, into: &entry) else { continue }
            } else {
                entry.defect = mangling(of: entry, row)
            }
            let certain = Self.defect(of: entry) ?? layoutDefect(of: row)
            if entry.defect == nil, certain == nil, !isExport, !isVerbatim { try compare(&entry, row) }
            (entry.defect, entry.isDoubtful) = (certain ?? entry.defect, certain == nil && entry.defect != nil)
            return entry
        }
        return nil
    }

    /// Comments, the lines under and around the titles of SQL clients, and their counts of rows and times.
    ///
    /// - Parameter isAtTop: whether no other row precedes it. A comment there may contain the separator.
    private static func isDecoration(_ row: CSVReader.Row, isAtTop: Bool) -> Bool {
        guard row.quoted.isEmpty else { return false }
        if row.fields.allSatisfy({ $0.utf8.allSatisfy("-+=:".utf8.contains) }) {
            return row.fields.contains { $0.utf8.count > 1 }
        }
        let first = row.fields[0]
        if first.hasPrefix("#") { return row.width == 1 || first.hasPrefix("# ") && (isAtTop || row.fields.count == 1) }
        guard row.fields.count == 1 else { return false }
        let words = first.split { " ()".contains($0) }
        guard words.count > 1 else { return ["COMMIT", "ROLLBACK", "\u{1A}"].contains(first) }
        if first.hasPrefix("Completion time:") { return true }
        return Int(words[0]) != nil && words[1].hasPrefix("row") || words[0] == "Time:" && words.contains("ms")
    }

    /// Files that were joined have a header each, perhaps with its columns in another order. But a row of data may have such words too.
    private mutating func takeHeader(_ row: CSVReader.Row) throws(CommandError) -> Bool {
        if row.fields == columns.header?.fields { return true }
        guard !isExport else { return false }
        let hasSameTitles =
            columns.header.map { $0.fields.count == row.fields.count && $0.fields.allSatisfy(row.fields.contains) }
            == true
        guard hasSameTitles || !isVerbatim && Likeness(row.field(columns.owner)) == .text else { return false }
        // Among owners such as `alice`, one called `account` is no proof.
        let isCertain = hasSameTitles || sample.map { Likeness($0.owner) > .text } == true
        let titles = columns.titles(in: row)
        let (isInColumn, areSeveral) = (
            titles.contains(columns.name) || titles.contains(columns.owner), titles.count > 1
        )
        guard hasSameTitles || (isCertain ? isInColumn || areSeveral : isInColumn && areSeveral) else { return false }
        if isCertain, let found = try? NameColumns(header: row, wanted: wanted) {
            let isOfUsers = hasSameTitles || wanted != nil || !found.hasGeneralNameTitle || columns.header == nil
            if isOfUsers, (found.name, found.owner) == (columns.name, columns.owner) { return true }
            if isOfUsers, !hasColumnNumbers, hasSameTitles || row.fields.count == 2 && wanted == nil {
                (columns, sample) = (found, nil)
                return true
            }
        }
        throw CommandError(
            "line \(row.line) looks like the header of another file. Import the files one by one; if it is none, add --verbatim"
        )
    }

    private func checkWidth(_ row: CSVReader.Row) throws(CommandError) {
        // Empty fields at the end do no harm, unless the fields before them may have been shifted.
        let isPadded = row.fields.count <= max(columns.name, columns.owner) + 1 && row.quoted.last ?? 0 < columns.width
        guard row.width > columns.width, !isPadded || row.fields.count > columns.width else { return }
        let advice =
            reader.isAligned
            ? "A field contains the separator: export the table as CSV"
            : "Put quotes around a field that contains the separator, and give a column of row names a title; in R write with row.names=FALSE"
        throw CommandError("line \(row.line) has \(row.width) fields instead of \(columns.width). \(advice)")
    }

    private func mangling(of entry: Entry, _ row: CSVReader.Row) -> String? {
        guard !isVerbatim else { return nil }
        let hasEscapes = reader.separator == UInt8(ascii: "\t")
        if hasEscapes, previous?.fields.last?.hasSuffix("\\") == true { return "it continues the line before it" }
        if row.quoted.first != 0, row.fields[0].hasPrefix("# ") { return "the row may be a comment" }
        if !isExport, count > 1,
            [row.fields[0], entry.name].contains(where: {
                Self.totals.contains($0.hasSuffix(":") ? $0.dropLast().lowercased() : $0.lowercased())
            }),
            row.line == lastLine || nextRow.map({ columns.titles(in: $0).count > 1 }) == true
        {
            return "the row may be a total"
        }
        if !isExport, [" Total", " Ergebnis"].contains(where: entry.name.hasSuffix) { return "the row may be a total" }
        if !isExport, row.line == lastLine, row.followsEmptyRow, count > 1, previous?.followsEmptyRow == false {
            return "the row may be a footer"
        }
        // pandas numbers its columns from 0, after an empty title for its index.
        let numbers = Array(row.fields.drop(while: \.isEmpty))
        let isOfPandas = sample == nil && columns.header == nil && numbers == numbers.indices.map(String.init)
        if !isExport,
            NameColumns.isNumbered([entry.name, entry.owner]) || isOfPandas
                || row.line == columns.doubtfulLine
        {
            return "the row may be a header"
        }
        if !isExport,
            entry.owner.utf8.contains(where: { $0 < 0x20 }) || [entry.owner.first, entry.owner.last].contains(" ")
        {
            return "the owner has a control character, or spaces around it"
        }
        if hasRoundedOwners, MangledValue.mayBeRounded(entry.owner) {
            return
                "the owner \(entry.owner) ends with 0 like all long IDs here, so a spreadsheet has rounded them; export that column as text"
        }
        if hasFloatOwners, Self.isFloat(entry.owner) == true {
            return
                "the owner \(entry.owner) was rounded as a floating-point number, like all long IDs here; read that column as text"
        }
        for (what, column) in [("name", columns.name), ("owner", columns.owner)] + (isExport ? [("metadata", 5)] : []) {
            let (value, isQuoted) = (row.field(column), row.quoted.contains(column))
            if !isExport, value.utf8.contains(reader.separator), value.contains(where: \.isNewline) {
                return "the \(what) seems to contain the next rows; \(CSVReader.advice)"
            }
            let reason = MangledValue.reason(
                value, isOwner: column != columns.name, isQuoted: isQuoted, hasEscapes: hasEscapes)
            if reader.isAligned, !MangledValue.isPlain(value) {
                return "the \(what) has characters that an aligned table may have added; export the table as CSV"
            }
            if !isExport, !isQuoted, value.contains("  ") {
                return "the \(what) may have a tab or a line break; export the table as CSV, or put it in quotes"
            }
            if !isExport, value.utf8.contains(UInt8(ascii: "\\")), !isQuoted,
                value.contains("\\\\") || value.contains("\\x")
            {
                return VisibleText.cell(
                    "the \(what) \(value) may have a backslash escape; put it in quotes if it has none")
            }
            if let reason { return VisibleText.cell("the \(what) \(value) \(reason)") }
        }
        return nil
    }

    /// What the layout has removed from a value, so that not even `--verbatim` can claim it.
    private func layoutDefect(of row: CSVReader.Row) -> String? {
        if hasOddPadding, !ignoresPadding, row.padded.contains(columns.name) {
            return "the name has spaces around it; remove them, or put it in quotes"
        }
        guard reader.isAligned else { return nil }
        return [columns.name, columns.owner].contains { mayContinue(row, in: $0) }
            ? "the row may go on in the next line; export the table as CSV" : nil
    }

    /// Whether a value in an aligned table may have a line break, as psql, mysql or sqlite3 print it.
    private func mayContinue(_ row: CSVReader.Row, in column: Int) -> Bool {
        if row.field(column).hasSuffix("+") { return true }
        if row.fields[0].isEmpty, row.width == column + 1 { return true }
        // sqlite3 leaves the other columns of the second line empty. In a table it then draws a line above each row.
        let isBelowLine = column == columns.name && previous?.fields[0].hasPrefix("+-") == true
        guard isBelowLine || row.field(column).count >= Self.wrappedLength, let next = nextRow else { return false }
        return next.field(columns.name + columns.owner - column).isEmpty && !next.field(column).isEmpty
    }

    private var nextRow: CSVReader.Row? {
        var ahead = reader
        while let row = try? ahead.next() { if row.fields.count > 1 || !row.fields[0].hasPrefix("#") { return row } }
        return nil
    }

    private static func defect(of entry: Entry) -> String? {
        if entry.name.isEmpty { return "the name is missing" }
        if entry.owner.isEmpty, entry.kind != .block { return "the owner is missing" }
        if entry.name.utf8.count > UniqueLimits.valueBytesMax {
            return "the name has more than \(UniqueLimits.valueBytesMax) bytes"
        }
        if entry.owner.utf8.count > UniqueLimits.ownerBytesMax || entry.owner.utf8.contains(0) {
            return "the owner has more than \(UniqueLimits.ownerBytesMax) bytes, or a zero byte"
        }
        return entry.metadata.count > UniqueLimits.metadataBytesMax
            ? "the metadata has more than \(UniqueLimits.metadataBytesMax) bytes" : nil
    }

    /// Finds rows that come from another table, or from a field with a line break and without quotes.
    private mutating func compare(_ entry: inout Entry, _ row: CSVReader.Row) throws(CommandError) {
        let own = Likeness(entry.owner)
        if let usualWidth, row.width < usualWidth || row.width > usualWidth && row.quoted.isEmpty {
            entry.defect =
                "the row has \(row.width) fields and most have \(usualWidth): it may be cut off, or have a line break or a separator in a value"
        }
        let hasKnownPrefix =
            entry.owner.firstIndex(of: "_").map { sample?.owner.hasPrefix(entry.owner[...$0]) == true } ?? false
        if hasOddOwners, own == .text, !entry.owner.contains("@"), !hasKnownPrefix,
            !idLengths.contains(entry.owner.utf8.count)
        {
            entry.defect = VisibleText.cell(
                "the owner \(entry.owner) is no ID, as the others are: the row may be a header")
        }
        guard let sample, case let usual = Likeness(sample.owner), own <= usual else { return self.sample = entry }
        guard own < usual else {
            if Likeness(entry.name) < Likeness(sample.name) { self.sample = entry }
            return
        }
        let length = sample.owner.utf8.count
        let hasRandomID =
            length >= Self.longID && entry.name.utf8.count == length && entry.owner.utf8.count != length
            && Likeness(entry.name) == usual
        if own <= Likeness(sample.name), Likeness(sample.name) < usual,
            hasRandomID || Self.shape(entry.name) == Self.shape(sample.owner)
        {
            throw CommandError(
                "line \(row.line) looks as if name and owner had changed places since line \(sample.line). Import files with different columns one by one, or add --verbatim"
            )
        }
        if row.width < columns.width {
            entry.defect =
                "the row has \(row.width) fields instead of \(columns.width), and may continue the one before"
        }
    }

    /// Equal for IDs of one kind, such as `account-7` and `account-12`.
    private static func shape(_ value: String) -> String? {
        switch Likeness(value) {
        case .text: nil
        case .hasDigit: value.filter { !$0.isNumber }
        case .id: ""
        }
    }

    /// Returns false for a row that is no entry.
    private mutating func read(exported row: CSVReader.Row, into entry: inout Entry) throws(CommandError) -> Bool {
        func invalid(_ column: Int) -> CommandError {
            CommandError(
                VisibleText.cell(
                    "line \(row.line): \(row.field(column)) is not valid in the column \(NameExport.titles[column])"))
        }
        func text(_ column: Int) throws(CommandError) -> String {
            guard let text = NameExport.unescaped(row.field(column)).flatMap({ String(validating: $0, as: UTF8.self) })
            else { throw invalid(column) }
            return text
        }
        guard let kind = NameExport.Kind(rawValue: row.field(2)) else { throw invalid(2) }
        // It may have been saved by a spreadsheet since.
        if kind != .rule { entry.defect = mangling(of: entry, row) }
        (entry.kind, entry.name, entry.owner) = (kind, try text(0), try text(1))
        entry.expires = Timestamp(row.field(3))?.millisecondsSince1970
        entry.lease = UInt64(row.field(4).trimmingPrefix("0x"), radix: 16).map { .init(Int64(bitPattern: $0)) }
        guard entry.expires != nil || row.field(3).isEmpty else { throw invalid(3) }
        guard entry.lease != nil || row.field(4).isEmpty else { throw invalid(4) }
        guard let metadata = NameExport.unescaped(row.field(5)) else { throw invalid(5) }
        entry.metadata = metadata
        hasEnd = hasEnd || kind == .end
        guard kind == .rule else { return kind != .end }
        // The first pass has read the rules.
        guard count == 0 else { return false }
        guard !hasEnd || policy == nil else {
            throw CommandError("line \(row.line) begins another export. Import the files one by one")
        }
        var policy = policy ?? NamePolicy()
        guard NameExport.apply(rule: entry.name, entry.owner, to: &policy) else { throw invalid(1) }
        self.policy = policy
        return false
    }
}
