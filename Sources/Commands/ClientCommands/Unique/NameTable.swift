/// The names and owners in a CSV file.
struct NameTable {
    struct Entry: Equatable, Sendable {
        var line: Int
        var name: String
        var owner: String
    }

    private struct Columns {
        var name: Int
        var owner: Int
        /// A row with more fields has a separator in one of them.
        var countMax: Int
        /// The line of the header; 0 if there is none.
        var headerLine = 0
        /// Joined exports repeat it.
        var header: [String] = []
    }

    /// Titles of columns.
    private static let nameTitles = ["username", "login", "handle", "name", "email", "value"]
    private static let ownerTitles = ["owner", "ownerid", "accountid", "account", "userid", "id"]
    /// Rows in which a header is looked for. A title or notes may precede it.
    private static let headRows = 20
    private static let advice = "Name the columns with --columns NAME,OWNER"

    private var reader: CSVReader
    private let columns: Columns
    /// The number of entries.
    private(set) var count = 0

    /// Reads the whole file once, so that an error in it is found before anything is claimed.
    ///
    /// - Parameter wanted: the titles or numbers of the two columns; nil to recognize them.
    init(_ reader: CSVReader, columns wanted: [String]? = nil) throws(CommandError) {
        var (head, ahead) = ([CSVReader.Row](), reader)
        while head.count < Self.headRows, let row = try ahead.next() { head.append(row) }
        self.reader = reader
        columns = if let wanted { try Self.columns(wanted, in: head) } else { try Self.columns(in: head) }
        var rest = self
        while try rest.next() != nil { count += 1 }
    }

    /// Which columns are read, for the user to check.
    var description: String {
        "names from column \(columns.name + 1), owners from column \(columns.owner + 1), "
            + (columns.headerLine == 0 ? "no header" : "header in line \(columns.headerLine)")
    }

    /// The next entry; nil at the end. Its name or its owner may be empty.
    mutating func next() throws(CommandError) -> Entry? {
        while let row = try reader.next() {
            guard row.line > columns.headerLine, row.fields != columns.header, !Self.isComment(row) else { continue }
            let (name, owner) = (row.field(columns.name), row.field(columns.owner))
            guard row.fields.count <= columns.countMax else {
                throw CommandError(
                    "line \(row.line) has \(row.fields.count) fields instead of \(columns.countMax). Put quotes around a field that contains the separator"
                )
            }
            // Databases write these for a missing value. NULL may be a name.
            return Entry(
                line: row.line, name: name == "\\N" ? "" : name, owner: ["\\N", "NULL"].contains(owner) ? "" : owner)
        }
        return nil
    }

    private static func isComment(_ row: CSVReader.Row) -> Bool {
        row.fields.count == 1 && row.fields[0].hasPrefix("#")
    }

    private static func columns(_ wanted: [String], in head: [CSVReader.Row]) throws(CommandError) -> Columns {
        let numbers = wanted.compactMap { Int($0) }.filter { $0 > 0 }
        if numbers.count == 2 {
            return Columns(name: numbers[0] - 1, owner: numbers[1] - 1, countMax: head.map(\.fields.count).max() ?? 0)
        }
        guard let found = try header(in: head, names: [title(wanted[0])], owners: [title(wanted[1])]) else {
            throw CommandError("none of the first \(headRows) rows has the titles \(wanted[0]) and \(wanted[1])")
        }
        return found
    }

    private static func columns(in head: [CSVReader.Row]) throws(CommandError) -> Columns {
        if let found = try header(in: head, names: nameTitles, owners: ownerTitles) {
            let above = head.first {
                $0.line < found.headerLine && !$0.field(found.name).isEmpty && !$0.field(found.owner).isEmpty
            }
            guard let above else { return found }
            throw CommandError(
                "line \(found.headerLine) is a header, and line \(above.line) above it may be a name. To skip the lines above, name its titles with --columns NAME,OWNER"
            )
        }
        let rows = head.filter { !isComment($0) }
        guard let first = rows.first else { return Columns(name: 0, owner: 1, countMax: 2) }
        guard first.fields.count == 2 else {
            throw CommandError(
                "line \(first.line) has \(first.fields.count == 1 ? "one field" : "\(first.fields.count) fields"), and there is no header with name and owner. \(advice)"
            )
        }
        func hasDigit(_ row: CSVReader.Row) -> Bool { row.field(1).contains(where: \.isNumber) }
        let hasTitle = (nameTitles + ownerTitles).contains { first.fields.map(title).contains($0) }
        if hasTitle || rows.count > 1 && !hasDigit(first) && rows.dropFirst().allSatisfy(hasDigit) {
            throw CommandError(
                "line \(first.line) may be a header. If so, name its titles with --columns NAME,OWNER; otherwise add --columns 1,2"
            )
        }
        return Columns(name: 0, owner: 1, countMax: 2)
    }

    private static func header(in head: [CSVReader.Row], names: [String], owners: [String]) throws(CommandError)
        -> Columns?
    {
        for row in head {
            let titles = row.fields.map(title)
            let found = [names, owners].map { wanted in titles.indices.filter { wanted.contains(titles[$0]) } }
            guard let name = found[0].first, let owner = found[1].first else { continue }
            if let several = found.first(where: { $0.count > 1 }) {
                let listed = several.map { VisibleText.cell(row.fields[$0]) }.joined(separator: ", ")
                throw CommandError(
                    "line \(row.line): the \(several == found[0] ? "names" : "owners") could be in any of the columns \(listed). \(advice)"
                )
            }
            return Columns(name: name, owner: owner, countMax: titles.count, headerLine: row.line, header: row.fields)
        }
        return nil
    }

    /// `User name`, `user_name` and `USERNAME` are one title.
    private static func title(_ text: String) -> String { text.lowercased().filter { $0.isLetter || $0.isNumber } }
}

extension CSVReader.Row {
    fileprivate func field(_ column: Int) -> String { column < fields.count ? fields[column] : "" }
}
