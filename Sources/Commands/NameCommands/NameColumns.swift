internal import CommandCore

/// Which columns of a table have the names and the owners. A claim is permanent, so a header decides, or else the user.
struct NameColumns {
    typealias Row = CSVReader.Row

    /// A header is looked for in so many rows. A title or notes may precede it.
    static let headRows = 20
    static let advice = "Name the columns with --columns NAME,OWNER"
    private static let nameTitles = ["username", "login", "handle", "name", "email", "value"]
    private static let ownerTitles = ["owner", "ownerid", "accountid", "account", "userid", "id"]
    /// `team_id` and `teamId`, but not `paid`.
    private static let idTitle = Pattern("([^A-Za-z](id|Id|ID)|[a-z]I[dD])$")
    private static let timeTitle = Pattern("^(created|updated|modified|joined)|(edat|date|time)$")

    var name = 0
    var owner = 1
    private(set) var header: Row? {
        didSet { knownTitles = Self.titles(knownBeside: header) }
    }
    private var knownTitles: Set<String> = []

    /// - Parameters:
    ///   - head: the first rows.
    ///   - wanted: the titles or numbers of the two columns; nil to recognize them.
    ///   - line: that of the header, if the user has named it; 0 for none.
    init(in head: [Row], wanted: [String]?, headerLine line: Int?) throws(CommandError) {
        let titles = Self.titles(among: wanted)
        header = head.first { row in line.map { $0 == row.line } ?? Self.isHeader(row, wanted: wanted) }
        knownTitles = Self.titles(knownBeside: header)
        if let line, line > 0, header == nil { throw CommandError("--header: line \(line) begins no row") }
        if titles == nil, let numbers = wanted?.compactMap({ Int($0) }) {
            (name, owner) = (numbers[0] - 1, numbers[1] - 1)
            if let header, line == nil, case let found = Self.columns(in: header, titles: nil),
                found[0].contains(owner) || found[1].contains(name)
            {
                throw CommandError("line \(header.line) is a header that contradicts the numbers. \(Self.advice)")
            }
        } else if let header {
            try choose(in: header, titles: titles)
        } else if let titles {
            throw CommandError("none of the first \(Self.headRows) rows has the titles \(titles[0]) and \(titles[1])")
        }
        guard titles == nil, line == nil, let header,
            let above = head.first(where: {
                $0.line < header.line && !$0.field(name).isEmpty && !$0.field(owner).isEmpty
            })
        else { return }
        throw CommandError(
            "line \(header.line) is a header, and line \(above.line) above it may be a name. To skip the lines above, add --header \(header.line)"
        )
    }

    mutating func choose(in row: Row, titles wanted: [String]?) throws(CommandError) {
        var found = Self.columns(in: row, titles: wanted)
        guard !found.contains([]) else { throw CommandError("line \(row.line) lacks a title. \(Self.advice)") }
        (name, owner, header) = (found[0][0], found[1][0], row)
        if wanted == nil, !NameExport.titles.prefix(4).allSatisfy(row.fields.contains) {
            // Beside a title that says little, another column may be the right one.
            let titles = row.fields.map(Self.title)
            let others = titles.indices.filter { !found.joined().contains($0) }
            if ["name", "email", "value"].contains(titles[name]) {
                found[0] += others.filter { !Self.timeTitle.occurs(in: titles[$0]) }
            }
            let isVague = ["id", "account"].contains(titles[owner])
            found[1] += others.filter {
                titles[$0].hasSuffix("uid") || isVague && Self.idTitle.occurs(in: row.fields[$0])
            }
        }
        guard let several = found.first(where: { $0.count > 1 }) else { return }
        let listed = several.sorted().map { VisibleText.cell(row.fields[$0]) }.joined(separator: ", ")
        throw CommandError(
            "line \(row.line): the \(several == found[0] ? "names" : "owners") could be in any of the columns \(listed). \(Self.advice)"
        )
    }

    static func isHeader(_ row: Row, wanted: [String]?) -> Bool {
        !columns(in: row, titles: titles(among: wanted)).contains([])
    }

    /// Whether the row has several titles, and one of them in place of a name or an owner.
    func hasTitles(_ row: Row) -> Bool {
        func isTitle(_ text: String) -> Bool { knownTitles.contains(Self.title(text)) }
        return (isTitle(row.field(name)) || isTitle(row.field(owner))) && row.fields.count(where: isTitle) > 1
    }

    private static func titles(knownBeside header: Row?) -> Set<String> {
        Set(nameTitles + ownerTitles + (header?.fields.map(title) ?? []).filter { !$0.isEmpty })
    }

    /// Nil if the user has given numbers, or nothing.
    static func titles(among wanted: [String]?) -> [String]? {
        wanted?.allSatisfy { Int($0) ?? 0 > 0 } == true ? nil : wanted
    }

    /// The columns with a title for names, and those with one for owners.
    private static func columns(in row: Row, titles wanted: [String]?) -> [[Int]] {
        let lists = wanted?.map { [title($0)] } ?? [nameTitles, ownerTitles]
        return lists.enumerated().map { place, list in
            // `id` and `_id` may both be there.
            let exact = row.fields.indices.filter { row.fields[$0] == wanted?[place] }
            return exact.isEmpty ? row.fields.indices.filter { list.contains(title(row.fields[$0])) } : exact
        }
    }

    /// `User name`, `user_name` and `USERNAME` are one title.
    private static func title(_ text: String) -> String { text.lowercased().filter { $0.isLetter || $0.isNumber } }
}
