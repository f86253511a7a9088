/// Which columns of a table have the names and the owners. A claim is permanent, so a table that leaves a doubt is rejected.
struct NameColumns {
    typealias Row = CSVReader.Row

    /// How much a value looks like the ID of an account.
    enum Likeness: Comparable {
        case text
        case hasDigit
        /// A number, a UUID, or a long hexadecimal number.
        case id

        init(_ value: String) {
            let bytes = value.utf8
            let digits = bytes.count { (0x30...0x39).contains($0) }
            let isHexadecimal =
                bytes.count >= 16
                && bytes.allSatisfy { $0 == 0x2D || (0x30...0x39).contains($0) || (0x61...0x66).contains($0 | 0x20) }
            self = digits == 0 ? .text : digits == bytes.count || isHexadecimal ? .id : .hasDigit
        }
    }

    /// Rows in which a header is looked for. A title or notes may precede it.
    static let headRows = 20
    static let advice = "Name the columns with --columns NAME,OWNER, or give their numbers"
    private static let nameTitles = ["username", "login", "handle", "name", "email", "value"]
    private static let ownerTitles = ["owner", "ownerid", "accountid", "account", "userid", "id"]
    private static let exactTitles = ["username", "ownerid", "accountid", "userid"]
    private static let generalTitles = ["name", "email", "value"]
    /// With `name` after them, these are no user names.
    private static let personalNames = ["first", "middle", "last", "given", "family", "sur", "full", "real", "display"]
    /// With a number after them, these are owners rather than names.
    private static let ownerPrefixes = ["account", "acct", "owner", "customer", "id", "uid"]

    var name: Int
    var owner: Int
    /// The number of fields in a row, with empty ones.
    var width: Int
    /// Nil if there is none.
    var header: Row?
    /// The first line of a table without a header, if it may be one.
    var doubtfulLine: Int?

    /// - Parameters:
    ///   - head: the first rows, without comments and rules.
    ///   - wanted: the titles or numbers of the two columns; nil to recognize them.
    init(in head: [Row], wanted: [String]?) throws(CommandError) {
        let numbers = (wanted ?? []).compactMap { Int($0) }.filter { $0 > 0 }
        if numbers.count == 2 {
            let widths = head.map(\.width)
            let usual = widths.max { a, b in (widths.count { $0 == a }, b) < (widths.count { $0 == b }, a) }
            (name, owner, width) = (numbers[0] - 1, numbers[1] - 1, usual ?? 0)
            try checkNumbers(in: head)
            if header == nil { doubtfulLine = lineOfTitles(in: head) }
        } else if let found = try Self.firstHeader(in: head, wanted: wanted) {
            self = found
            guard wanted == nil, let line = header?.line,
                let above = head.first(where: {
                    $0.line < line && !$0.field(found.name).isEmpty && !$0.field(found.owner).isEmpty
                })
            else { return }
            throw CommandError(
                "line \(line) is a header, and line \(above.line) above it may be a name. To skip the lines above, name its titles with --columns NAME,OWNER"
            )
        } else if let wanted {
            throw CommandError("none of the first \(Self.headRows) rows has the titles \(wanted[0]) and \(wanted[1])")
        } else {
            (name, owner, width) = (0, 1, 2)
            try checkOrder(in: head)
            doubtfulLine = lineOfTitles(in: head)
        }
    }

    /// The first row, if its owner ends as a title does, or is unlike all the others while these are alike.
    private func lineOfTitles(in head: [Row]) -> Int? {
        func areAlike(_ one: String, _ other: String) -> Bool {
            let (start, digits) = (one.prefix(while: \.isLetter), [one, other].map { $0.filter { !$0.isNumber } })
            return digits[0] == digits[1] || one.utf8.count == other.utf8.count && Likeness(one) == Likeness(other)
                || [one, other].allSatisfy { Likeness($0) == .id || $0.contains("@") }
                || Likeness(one) > .text && !start.isEmpty && start == other.prefix(while: \.isLetter)
        }
        let owners = head.dropFirst().map { $0.field(owner) }.filter { !$0.isEmpty && !MangledValue.isMissing($0) }
        guard let first = head.first, case let title = first.field(owner), !title.isEmpty else { return nil }
        let isOdd =
            owners.count > 1 && owners.allSatisfy { Likeness($0) > .text && areAlike($0, owners[0]) }
            && !areAlike(title, owners[0])
        let hasNameTitle = Self.nameTitles.contains(Self.title(first.field(name)))
        return isOdd || hasNameTitle || Self.isTitleOfIDs(title) && !owners.contains(where: Self.isTitleOfIDs)
            ? first.line : nil
    }

    private static func firstHeader(in head: [Row], wanted: [String]?) throws(CommandError) -> Self? {
        for (place, row) in head.enumerated() {
            if let found = try Self(header: row, wanted: wanted, above: Array(head[(place + 1)...])) { return found }
        }
        return nil
    }

    /// Nil if the row does not have both titles.
    init?(header row: Row, wanted: [String]?, above rows: [Row] = []) throws(CommandError) {
        let titles = row.fields.map(Self.title)
        let lists = wanted?.map { [Self.title($0)] } ?? [Self.nameTitles, Self.ownerTitles]
        let found = lists.enumerated().map { place, list in
            // `id` and `_id` may both be there.
            let exact = row.fields.indices.filter { row.fields[$0] == wanted?[place] }
            return exact.isEmpty ? titles.indices.filter { list.contains(titles[$0]) } : exact
        }
        guard let name = found[0].first, let owner = found[1].first else { return nil }
        let candidates =
            wanted == nil && !NameExport.titles.prefix(4).allSatisfy(row.fields.contains)
            ? Self.withRivals(found, in: row, above: rows) : found
        if let several = candidates.first(where: { $0.count > 1 }) {
            let listed = several.map { VisibleText.cell(row.fields[$0]) }.joined(separator: ", ")
            throw CommandError(
                "line \(row.line): the \(several == candidates[0] ? "names" : "owners") could be in any of the columns \(listed). \(Self.advice)"
            )
        }
        (self.name, self.owner, width, header) = (name, owner, row.width, row)
    }

    /// A title such as `name` or `account` selects its column only if the titles or values of all others rule them out.
    private static func withRivals(_ found: [[Int]], in header: Row, above rows: [Row]) -> [[Int]] {
        // Later rows may have values in a column that is empty in these.
        let isCutOff = rows.count >= headRows / 2
        func values(_ column: Int) -> [String] {
            rows.filter { $0.width == header.width && $0.fields != header.fields }.map { $0.field(column) }
                .filter { !$0.isEmpty && !MangledValue.isMissing($0) }
        }
        func mayHaveNames(_ column: Int) -> Bool {
            let word = title(header.fields[column])
            guard !personalNames.contains(where: { word == $0 + "name" }) else { return false }
            return word.hasSuffix("name") || values(column).isEmpty && !word.isEmpty && isCutOff
                || values(column).contains { value in
                    value.contains(where: \.isLetter) && !isTime(value)
                        && !["true", "false", "t", "f"].contains(value.lowercased())
                }
        }
        func mayHaveIDs(_ column: Int) -> Bool {
            let (text, all) = (header.fields[column], values(column))
            guard !text.isEmpty else { return false }
            return isTitleOfIDs(text) || all.isEmpty && isCutOff
                || all.contains { value in
                    value != "0" && value != "1" && Likeness(value) > .text && !isTime(value)
                        && !value.contains { " @".contains($0) }
                }
        }
        return zip(found, [mayHaveNames, mayHaveIDs]).map { columns, isRival in
            let isExact = exactTitles.contains(title(header.fields[columns[0]]))
            return header.fields.indices.filter {
                let isPrimaryKey = columns == found[1] && ["uid", "uuid", "guid"].contains(title(header.fields[$0]))
                return columns.contains($0) || !found.joined().contains($0) && (isExact ? isPrimaryKey : isRival($0))
            }
        }
    }

    private static func isTitleOfIDs(_ text: String) -> Bool {
        ["_id", " id", "-id", ".id", "Id", "ID"].contains(where: text.hasSuffix) || title(text).hasSuffix("uid")
    }

    /// Whether it begins with a date such as 2026-03-01.
    private static func isTime(_ value: String) -> Bool { MangledValue.isISODate(value.prefix(10)) }

    /// Whether the names are under a title that a table of other things may have too.
    var hasGeneralNameTitle: Bool { header.map { Self.generalTitles.contains(Self.title($0.field(name))) } ?? false }

    /// R writes V1 and V2, and others col1 or Column1.
    static func isNumbered(_ titles: [String]) -> Bool {
        ["v", "x", "col", "column", "field"].contains { word in
            titles.map(title).allSatisfy {
                $0.hasPrefix(word) && $0.count == word.count + 1 && $0.last?.isNumber == true
            }
        }
    }

    /// The fields of the row that are usual titles, or titles of the header.
    func titles(in row: Row) -> [Int] {
        let known = Self.nameTitles + Self.ownerTitles + (header?.fields.map(Self.title) ?? []).filter { !$0.isEmpty }
        return row.fields.indices.filter { known.contains(Self.title(row.fields[$0])) }
    }

    /// The numbers say that there is no header.
    private mutating func checkNumbers(in head: [Row]) throws(CommandError) {
        guard let first = head.first else { return }
        let known: Self?
        do {
            known = try Self(header: first, wanted: nil)
        } catch {
            // It has several such titles, and the numbers choose among them.
            return header = first
        }
        if let known {
            guard known.name == owner || known.owner == name else { return header = first }
            throw CommandError(
                "line \(first.line) is a header with the names in column \(known.name + 1) and the owners in column \(known.owner + 1). Give --columns their titles"
            )
        }
        let owners = head.map { Likeness($0.field(owner)) }
        guard owners.count > 1, owners[0] == .text, !first.field(owner).isEmpty,
            head.allSatisfy({
                Likeness($0.field(owner)) > .text || $0.field(owner).contains("@")
                    || first.fields.contains($0.field(owner))
            }), owners.contains(where: { $0 > .text }) || head.contains(where: { $0.field(owner).contains("@") }),
            !first.field(owner).contains("@"),
            MangledValue.reason(first.field(owner), isOwner: true) == nil
        else { return }
        throw CommandError(
            "line \(first.line) may be a header, since its owner is no ID. If so, give --columns its titles; otherwise add a header"
        )
    }

    /// Without a header the name comes first. That is accepted only if the second column looks more like IDs, also in the first row.
    private func checkOrder(in head: [Row]) throws(CommandError) {
        guard let first = head.first else { return }
        guard first.fields.count == 2 else {
            throw CommandError(
                "line \(first.line) has \(first.fields.count == 1 ? "one field" : "\(first.fields.count) fields"), and there is no header with name and owner. \(Self.advice)"
            )
        }
        // A row with a separator too many has an error of its own.
        let head = head.filter { $0.fields.count <= 2 }
        func values(_ column: Int, _ rows: some Sequence<Row>) -> [String] {
            rows.map { $0.field(column) }.filter { !$0.isEmpty && MangledValue.reason($0, isOwner: column == 1) == nil }
        }
        func likeness(_ column: Int, _ rows: some Sequence<Row>) -> Likeness? {
            values(column, rows).map(Likeness.init).min()
        }
        let titles = first.fields.map(Self.title)
        // R writes V1 and V2, and pandas 0 and 1.
        let isNumbered =
            titles == ["0", "1"] || titles.map(\.last) == ["1", "2"] && titles[0].dropLast() == titles[1].dropLast()
        let below = [likeness(0, head.dropFirst()) == .id ? .id : .text, likeness(1, head.dropFirst()) ?? .text]
        let differs = (0...1).contains { likeness($0, [first]) ?? .id < below[$0] }
        if isNumbered || differs || first.fields.contains(where: { $0.lowercased().hasSuffix("_id") })
            || (Self.nameTitles + Self.ownerTitles).contains(where: titles.contains)
        {
            throw CommandError(
                "line \(first.line) may be a header. If so, name its titles with --columns NAME,OWNER; otherwise add --columns 1,2 or --columns 2,1"
            )
        }
        let (names, owners) = (likeness(0, head) ?? .text, likeness(1, head) ?? .id)
        func hasPrefixes(_ column: Int) -> Bool {
            likeness(column, head) == .hasDigit
                && values(column, head).allSatisfy { Self.ownerPrefixes.contains(where: $0.lowercased().hasPrefix) }
        }
        // A random ID may have no digit.
        let lengths = values(0, head).map(\.utf8.count)
        let isMixed = values(0, head).contains { $0.dropFirst().contains { $0.isNumber || $0.isUppercase } }
        let hasRandomIDs =
            lengths.count > 1 && Set(lengths).count == 1 && (lengths[0] >= 12 || isMixed && names == .text)
            && owners < .id
        guard hasPrefixes(0) || hasRandomIDs || owners <= names && !(names == .hasDigit && hasPrefixes(1)) else {
            return
        }
        throw CommandError(
            "there is no header, and the values do not show which column has the names. Add --columns 1,2 if they come first, or --columns 2,1"
        )
    }

    /// `User name`, `user_name` and `USERNAME` are one title.
    private static func title(_ text: String) -> String {
        guard text.utf8.allSatisfy({ $0 < 0x80 }) else {
            return text.lowercased().filter { $0.isLetter || $0.isNumber }
        }
        let kept = text.utf8.filter { (0x30...0x39).contains($0) || (0x61...0x7A).contains($0 | 0x20) }
        return String(decoding: kept.map { $0 | 0x20 }, as: UTF8.self)
    }
}
