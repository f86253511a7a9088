internal import CommandCore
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

    private typealias Row = CSVReader.Row

    /// A number, a UUID, or a long hexadecimal number.
    private static let id = Pattern("^([0-9]+|[-0-9a-fA-F]{16,})$")
    private static let numbered = Pattern("^[-_A-Za-z]*[0-9][-_0-9A-Za-z]*$")
    /// A comment, or the count of rows that psql adds.
    private static let note = Pattern(#"^#|^\([0-9]+ rows?\)$"#)
    /// What SQL clients draw under the titles of two or more columns.
    private static let rule = Pattern("^[+|]?-{2,}[+| ]+-[-+| ]*$")
    private static let sayWhat =
        "If it is a header, add --header and its line. If the file has none, add --header 0. \(NameColumns.advice), by their titles or numbers"

    private var reader: CSVReader
    private var columns: NameColumns
    private let wanted: [String]?
    /// Whether values that look mangled are taken as they are.
    private let isVerbatim: Bool
    /// The number of fields that each row must have; nil before the first one.
    private var width: Int?
    private var hasEnd = false
    /// Whether the first owner is an ID, so that the others must be too.
    private var hasIDs: Bool?
    /// Whether spaces around a name are part of it, rather than of the layout.
    private var hasOddPadding = false
    /// Set it if the namespace ignores such spaces.
    var ignoresPadding = false
    let isExport: Bool
    /// The number of entries.
    private(set) var count = 0
    /// The rules in an export.
    private(set) var policy: NamePolicy?

    /// Reads the whole file once, so that an error in it is found before anything is claimed.
    ///
    /// - Parameter wanted: the titles or numbers of the two columns; nil to recognize them.
    /// - Parameter headerLine: 0 if there is no header; nil to recognize it.
    init(_ file: CSVReader, columns wanted: [String]? = nil, headerLine: Int? = nil, isVerbatim: Bool = false)
        throws(CommandError)
    {
        var (reader, head) = (file, [Row]())
        if file.separator == nil { reader.separator = try Self.separator(of: file, wanted, headerLine) }
        try Self.read(&head, from: reader)
        try Self.checkLayout(of: head, reader)
        (self.reader, self.wanted, self.isVerbatim) = (reader, wanted, isVerbatim)
        columns = try NameColumns(in: head, wanted: wanted, headerLine: headerLine)
        isExport = columns.header?.fields == NameExport.titles
        if let header = columns.header, !isExport, Set(header.fields).isSuperset(of: NameExport.titles.prefix(4)) {
            throw CommandError(
                "line \(header.line): this export has other columns than \(NameExport.titles.joined(separator: ",")). Save it with exactly these, without row numbers"
            )
        }
        if isExport, !reader.hasQuotes {
            throw CommandError("this is an export, whose quotes are no text: leave out --no-quotes")
        }
        if columns.header == nil, wanted == nil, let first = head.first,
            first.fields.count != 2 || headerLine == nil && !Self.isNameAndID(first)
        {
            throw CommandError("line \(first.line) does not show which column has the names. \(Self.sayWhat)")
        }
        var (rest, padded, first) = (self, 0, (line: Int, form: String?)?.none)
        while let row = try rest.nextRow() {
            if isExport, try rest.uncheckedEntry(of: row) == nil { continue }
            count += 1
            if row.padded.contains(rest.columns.name) { padded += 1 }
            let owner = row.field(rest.columns.owner)
            if hasIDs == nil, !owner.isEmpty { hasIDs = Self.id.occurs(in: owner) }
            // Unknown titles cannot be told from a name and an owner, unless all owners are IDs of one form.
            guard columns.header == nil, headerLine == nil else { continue }
            let form = Self.id.occurs(in: owner) ? "" : Self.form(of: owner)
            // Programs number the columns, as in 0,1 or V1,V2.
            let isNumbered =
                first == nil
                && [row.field(columns.name), owner].allSatisfy {
                    $0.last?.isNumber == true && $0.dropLast() == form ?? ""
                }
            first = first ?? (row.line, form)
            if let first, first.form == nil || isNumbered || form != first.form,
                row.line == first.line || !owner.isEmpty && MangledValue.reason(owner, in: [.unquoted, .owner]) == nil
            {
                throw CommandError(
                    "line \(first.form != "" ? first.line : row.line) may be a header: the owners are not all IDs of one form. \(Self.sayWhat)"
                )
            }
        }
        guard rest.policy == nil || rest.hasEnd else {
            throw CommandError("this export is incomplete: its last row, of the kind end, is missing")
        }
        (policy, hasOddPadding) = (rest.policy, padded < count && columns.header?.padded.isEmpty != false)
    }

    private static func hasDigit(_ text: String) -> Bool { text.utf8.contains { (0x30...0x39).contains($0) } }

    private static func isNameAndID(_ row: Row) -> Bool {
        row.padded.isEmpty && !hasDigit(row.fields[0]) && numbered.occurs(in: row.fields[1])
    }

    /// Equal for IDs such as `account-7` and `account-12`, and for email addresses.
    private static func form(of owner: String) -> String? {
        owner.contains("@") ? "@" : hasDigit(owner) ? owner.filter { !$0.isNumber } : nil
    }

    private static func read(_ head: inout [Row], from reader: CSVReader) throws(CommandError) {
        var reader = reader
        while head.count < NameColumns.headRows, let row = try reader.next() {
            if !isNote(row, isAtTop: head.isEmpty) { head.append(row) }
        }
    }

    /// The one that divides the header, or else the only one that divides the first rows.
    private static func separator(of reader: CSVReader, _ wanted: [String]?, _ headerLine: Int?) throws(CommandError)
        -> Unicode.Scalar?
    {
        var heads = "\t,;|".unicodeScalars.map { separator in
            var (reader, rows) = (reader, [Row]())
            reader.separator = separator
            // Errors are expected under a wrong separator. The caller finds those under the right one again.
            try? read(&rows, from: reader)
            return (separator: separator, rows: rows.filter { $0.line >= headerLine ?? 0 })
        }
        let tests: [([Row]) -> Bool] = [
            { $0.contains { $0.width > 1 } }, { $0.contains { NameColumns.isHeader($0, wanted: wanted) } },
            { $0.allSatisfy { $0.width > 1 } },
        ]
        guard heads.contains(where: { tests[0]($0.rows) }) else { return nil }
        for test in tests where heads.contains(where: { test($0.rows) }) { heads.removeAll { !test($0.rows) } }
        // No name contains a tab.
        guard heads.count > 1, heads[0].separator != "\t" else { return heads[0].separator }
        let all = heads.map { String($0.separator) }.joined(separator: " and ")
        throw CommandError("the rows contain \(all). Name the one that separates the fields with --separator")
    }

    private static func checkLayout(of head: [Row], _ reader: CSVReader) throws(CommandError) {
        let isAligned = head.contains { row in
            row.quoted.isEmpty && rule.occurs(in: row.fields.joined(separator: "|"))
                || reader.separator == "|" && row.padded.count > 1
        }
        guard !isAligned else {
            throw CommandError(
                "this is an aligned table, which hides spaces and line breaks in its values. Export it as CSV, as with psql --csv"
            )
        }
        guard head.count < 2 || head.contains(where: { $0.width > 1 }) else {
            throw CommandError(
                "each row has one field. Export names and owners as CSV: spaces and drawn lines do not separate fields")
        }
    }

    /// - Parameter isAtTop: whether no other row precedes it. A comment there may contain the separator.
    private static func isNote(_ row: Row, isAtTop: Bool) -> Bool {
        guard isAtTop || row.fields.count == 1, row.quoted.isEmpty else { return false }
        return row.fields[0].hasPrefix("# ") || row.width == 1 && note.occurs(in: row.fields[0])
    }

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
        while let row = try nextRow() { if let entry = try entry(of: row) { return entry } }
        return nil
    }

    /// The next row that is neither a header nor a note.
    private mutating func nextRow() throws(CommandError) -> Row? {
        while let row = try reader.next() {
            guard row.line > columns.header?.line ?? 0,
                !Self.isNote(row, isAtTop: width == nil && columns.header == nil),
                try !takeHeader(row)
            else { continue }
            // Empty fields at the end do no harm, unless the fields before them may have been shifted.
            let most = columns.header?.width ?? width ?? row.width
            if row.width > most, row.fields.count > min(most, max(columns.name, columns.owner) + 1) {
                throw CommandError(
                    "line \(row.line) has \(row.width) fields instead of \(most). Put quotes around a field that contains the separator, and give a column of row names a title; in R write with row.names=FALSE"
                        + (columns.header == nil ? ". \(Self.sayWhat)" : "")
                )
            }
            width = width ?? max(row.width, columns.header?.fields.count ?? 0)
            return row
        }
        return nil
    }

    /// Files that were joined have a header each, perhaps with its columns in another order.
    private mutating func takeHeader(_ row: Row) throws(CommandError) -> Bool {
        if row.fields == columns.header?.fields { return true }
        guard !isExport, !Self.hasDigit(row.field(columns.owner)), columns.hasTitles(row) else { return false }
        if row.fields.sorted() == columns.header?.fields.sorted(), wanted == NameColumns.titles(among: wanted) {
            try columns.choose(in: row, titles: wanted)
            return true
        }
        guard !isVerbatim else { return false }
        throw CommandError(
            "line \(row.line) looks like the header of another file. Import the files one by one; if it is none, add --verbatim"
        )
    }

    /// Nil for the rules and the end of an export.
    private mutating func uncheckedEntry(of row: Row) throws(CommandError) -> Entry? {
        var entry = Entry(line: row.line, name: row.field(columns.name), owner: row.field(columns.owner))
        if isExport, try !read(exported: row, into: &entry) { return nil }
        return entry
    }

    private mutating func entry(of row: Row) throws(CommandError) -> Entry? {
        guard var entry = try uncheckedEntry(of: row) else { return nil }
        entry.defect = Self.defect(of: entry)
        if hasOddPadding, !ignoresPadding, row.padded.contains(columns.name) {
            entry.defect = "the name has spaces around it; remove them, or put it in quotes"
        }
        if entry.defect == nil, !isVerbatim, let doubt = doubt(about: row) {
            (entry.defect, entry.isDoubtful) = (VisibleText.cell(doubt), true)
        }
        return entry
    }

    private func doubt(about row: Row) -> String? {
        // Also an export may have been saved by a spreadsheet since.
        func mangling(_ what: String, _ column: Int) -> String? {
            var field: MangledValue.Field =
                isExport ? [] : reader.separator == "\t" ? [.foreign, .betweenTabs] : .foreign
            if column != columns.name { field.insert(.owner) }
            if row.quoted.isEmpty || !row.quoted.contains(column) { field.insert(.unquoted) }
            return MangledValue.reason(row.field(column), in: field).map { "the \(what) \(row.field(column)) \($0)" }
        }
        if let reason = mangling("name", columns.name) ?? mangling("owner", columns.owner) { return reason }
        guard !isExport else { return mangling("metadata", 5) }
        if let width, row.width != width {
            return
                "the row has \(row.width) fields instead of \(width): it may be cut off, or have a line break or a separator in a value"
        }
        let owner = row.field(columns.owner)
        guard hasIDs == true, !Self.id.occurs(in: owner) else { return nil }
        return "the owner \(owner) is no ID like the first: the row may be a header, or from another table"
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

    /// Returns false for a row that is no entry.
    private mutating func read(exported row: Row, into entry: inout Entry) throws(CommandError) -> Bool {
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
