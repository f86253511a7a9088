internal import Coordination
internal import Holdfast

/// Claims the entries of a table, with the result that claiming them in order would have.
struct NameImport {
    private typealias Entry = NameTable.Entry

    /// The most that one request can look up.
    private static let entriesPerStep = 1_000

    private let names: UniqueNames
    /// Entries that collide with an earlier one of their step. They are checked again once that one has its result.
    private var postponed: [Entry] = []
    /// The line of each name that is claimed, by its normalized form.
    private var lines: [[UInt8]: Int] = [:]
    private(set) var claimed = 0
    /// Names that their owners had already.
    private(set) var known = 0
    private(set) var problems: [(entry: NameTable.Entry, reason: String)] = []
    private(set) var hasWritten = false

    init(_ names: UniqueNames) { self.names = names }

    var done: Int { claimed + known + problems.count }

    /// Handles the next entries. Returns false if there were none.
    mutating func advance(_ table: inout NameTable) async throws -> Bool {
        var entries = postponed
        postponed = []
        while entries.count < Self.entriesPerStep, let entry = try table.next() {
            if let reason = Self.defect(of: entry) { problems.append((entry, reason)) } else { entries.append(entry) }
        }
        guard !entries.isEmpty else { return false }
        var (free, forms) = ([(entry: Entry, form: [UInt8])](), Set<[UInt8]>())
        for (entry, check) in zip(entries, try await names.check(entries.map(\.name))) {
            let own = check.forms.map { Array($0.utf8) }
            switch check.state {
            // Its former owner can claim a name in quarantine.
            case .free, .blocked:
                if forms.isDisjoint(with: own) {
                    free.append((entry, own.first ?? []))
                } else {
                    postponed.append(entry)
                }
                forms.formUnion(own)
            case .taken(let claim) where check.lookalike == nil && claim.owner.utf8.elementsEqual(entry.owner.utf8):
                if check.isTemporary { try await confirm(entry) } else { known += 1 }
                if let form = own.first, lines[form] == nil { lines[form] = entry.line }
            case .taken(let claim):
                let line = lines[Array(claim.normalized.utf8)].map { " (line \($0))" } ?? ""
                problems.append((entry, (check.obstacle(for: entry.name, in: names.namespace) ?? "") + line))
            case .unfit: problems.append((entry, check.obstacle(for: entry.name, in: names.namespace) ?? ""))
            }
        }
        hasWritten = hasWritten || !free.isEmpty
        for ((entry, form), rejection) in zip(free, try await claim(free.map(\.entry))) {
            if let rejection {
                problems.append((entry, rejection))
            } else {
                (lines[form], claimed) = (entry.line, claimed + 1)
            }
        }
        return true
    }

    private static func defect(of entry: Entry) -> String? {
        if entry.name.isEmpty { return "the name is missing" }
        if entry.owner.isEmpty { return "the owner is missing" }
        if entry.name.utf8.count > UniqueLimits.valueBytesMax {
            return "the name has more than \(UniqueLimits.valueBytesMax) bytes"
        }
        if entry.owner.utf8.count > UniqueLimits.ownerBytesMax {
            return "the owner has more than \(UniqueLimits.ownerBytesMax) bytes"
        }
        let owner = entry.owner.replacing(",", with: ".")
        guard owner.contains("E+"), Double(owner) != nil else { return nil }
        return "the owner \(entry.owner) is a number that a spreadsheet has rounded; export that column as text"
    }

    /// Makes a reservation permanent. If it has just ended, the name is checked again.
    private mutating func confirm(_ entry: Entry) async throws {
        hasWritten = true
        do throws(HoldfastError) {
            try await names.confirm(entry.name, of: entry.owner)
            claimed += 1
        } catch {
            guard [.expired, .notFound].contains(error.code) else { throw error }
            postponed.append(entry)
        }
    }

    /// Returns for each entry why it was not claimed; nil if it was.
    private func claim(_ entries: [Entry]) async throws -> [String?] {
        let names = names
        return try await withThrowingTaskGroup(of: (first: Int, rejections: [String?]).self) { group in
            for first in stride(from: 0, to: entries.count, by: UniqueLimits.stepsMax) {
                let part = Array(entries.dropFirst(first).prefix(UniqueLimits.stepsMax))
                group.addTask { (first, try await Self.claim(part, in: names)) }
            }
            return try await group.reduce(into: []) { $0.append($1) }.sorted { $0.first < $1.first }
                .flatMap(\.rejections)
        }
    }

    /// A request is executed whole or not at all, so after a rejection each name is claimed alone.
    private static func claim(_ entries: [Entry], in names: UniqueNames) async throws -> [String?] {
        do throws(HoldfastError) {
            try await names.claimAll(entries.map { ($0.name, $0.owner) })
            return entries.map { _ in nil }
        } catch {
            let isAboutName =
                [.taken, .quarantined, .policyRejected, .notOwner].contains(error.code)
                || error.code == .limit && error.current != nil && !error.isPassing
            guard isAboutName else { throw error }
            guard entries.count > 1 else { return [VisibleText.cell(error.message)] }
        }
        var rejections: [String?] = []
        for entry in entries { rejections += try await claim([entry], in: names) }
        return rejections
    }
}
