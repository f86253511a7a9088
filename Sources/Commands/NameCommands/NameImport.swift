internal import CommandCore
internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem

/// Claims the entries of a table, with the result that claiming them in order would have.
struct NameImport {
    private typealias Entry = NameTable.Entry

    /// A name as it is compared. Unlike strings, forms are equal only if their bytes are.
    private struct Form: Hashable {
        let text: String

        static func == (a: Self, b: Self) -> Bool { a.text.utf8.elementsEqual(b.text.utf8) }

        func hash(into hasher: inout Hasher) {
            var text = text
            text.withUTF8 { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
        }
    }

    private struct Row {
        let entry: Entry
        /// Nil for a block, and for a claim that was not checked since the last change that concerns it.
        var check: UniqueNames.Check?
        /// The normalized forms that the check has returned.
        var forms: [Form] = []
    }

    /// Entries that follow each other in the table.
    private struct Part {
        var rest: NameTable
        var rows: [Row] = []
        var problems: [(entry: Entry, reason: String)] = []
        var expired = 0
    }

    /// The most that one request can look up.
    private static let entriesPerStep = 1_000

    private let names: UniqueNames
    private let isDryRun: Bool
    /// Whether to restore names that the present rules would reject, because they were claimed earlier. That needs the permission to change the rules.
    private var restores: Bool
    /// The rows that were read, and have no result yet.
    private var waiting: [Row] = []
    /// The line of each name that is claimed, by its normalized form; in a dry run by all its forms.
    private var lines: [Form: Int] = [:]
    /// In a dry run: the owners of these lines.
    private var owners: [Int: (form: Form?, owner: String)] = [:]
    private(set) var claimed = 0
    /// Names that their owners had already.
    private(set) var known = 0
    private(set) var blocks = 0
    /// Reservations and blocks of an export whose time has passed.
    private(set) var expired = 0
    private(set) var problems: [(entry: NameTable.Entry, reason: String)] = []
    private(set) var hasWritten = false

    init(_ names: UniqueNames, restores: Bool, isDryRun: Bool) {
        (self.names, self.restores, self.isDryRun) = (names, restores, isDryRun)
    }

    var done: Int { claimed + known + blocks + expired + problems.count }

    /// Handles the next entries. Returns false if there were none.
    ///
    /// The entries after them are read and checked meanwhile, so that this process and the members work at the same time.
    mutating func advance(_ table: inout NameTable) async throws -> Bool {
        lines.reserveCapacity(table.count)
        if waiting.isEmpty { take(try Self.read(Self.entriesPerStep, from: table), &table) }
        let rows = try await Self.checked(Array(waiting.prefix(Self.entriesPerStep)), in: names)
        waiting.removeFirst(rows.count)
        let (room, rest, names) = (Self.entriesPerStep - waiting.count, table, names)
        async let following = Self.readAndCheck(room, from: rest, in: names)
        let others = rows.filter { $0.entry.kind != .claim }
        let (collisions, forms) = try await claim(rows)
        // A block would keep out a name that had an owner when it was made.
        if collisions.isEmpty {
            for (row, rejection) in zip(others, try await make(others.map(\.entry))) {
                if let rejection { problems.append((row.entry, rejection)) } else { blocks += 1 }
            }
        }
        take(try await following, &table)
        for place in waiting.indices where !others.isEmpty || !forms.isDisjoint(with: waiting[place].forms) {
            waiting[place].check = nil
        }
        if !collisions.isEmpty { waiting.insert(contentsOf: collisions + others, at: 0) }
        return !rows.isEmpty
    }

    private mutating func take(_ part: Part, _ table: inout NameTable) {
        (table, waiting, expired) = (part.rest, waiting + part.rows, expired + part.expired)
        problems += part.problems
    }

    private static func read(_ count: Int, from table: NameTable) throws(CommandError) -> Part {
        var part = Part(rest: table)
        let now = Self.now
        while part.rows.count < count, let entry = try part.rest.next() {
            if let reason = entry.defect {
                part.problems.append((entry, reason))
            } else if entry.expires ?? .max <= now {
                part.expired += 1
            } else {
                part.rows.append(Row(entry: entry))
            }
        }
        return part
    }

    private static func readAndCheck(_ count: Int, from table: NameTable, in names: UniqueNames) async throws -> Part {
        var part = try read(count, from: table)
        // After an error the step of these rows checks them itself.
        part.rows = (try? await checked(part.rows, in: names)) ?? part.rows
        return part
    }

    /// Adds the checks that claims lack.
    private static func checked(_ rows: [Row], in names: UniqueNames) async throws(HoldfastError) -> [Row] {
        let places = rows.indices.filter { rows[$0].check == nil && rows[$0].entry.kind == .claim }
        guard !places.isEmpty else { return rows }
        var rows = rows
        for (place, check) in zip(places, try await names.check(places.map { rows[$0].entry.name })) {
            (rows[place].check, rows[place].forms) = (check, check.forms.map(Form.init))
        }
        return rows
    }

    private static var now: Int64 { Int64(Clocks.realtime() / 1_000_000) }

    /// Returns the rows that collide with an earlier one, and must be checked again now that it has its result;
    /// and the forms of the names that may have changed.
    private mutating func claim(_ rows: [Row]) async throws -> (postponed: [Row], forms: Set<Form>) {
        var (free, postponed) = ([(entry: Entry, forms: [Form])](), [Row]())
        var (forms, repeatedForms) = (Set<Form>(minimumCapacity: rows.count), [Form]())
        var repeated: [(entry: Entry, confirms: Bool)] = []
        for row in rows {
            guard let check = row.check else { continue }
            let (entry, own) = (row.entry, row.forms)
            var obstacle: String { check.obstacle(for: entry.name, in: names.namespace) ?? "" }
            switch check.state {
            case .taken(let claim) where check.lookalike == nil && claim.owner.utf8.elementsEqual(entry.owner.utf8):
                let hasOtherMetadata = !entry.metadata.isEmpty && entry.metadata != claim.metadata.bytes
                if hasOtherMetadata, !claim.metadata.bytes.isEmpty {
                    problems.append((entry, "its owner has it already, with other metadata"))
                } else if check.isTemporary, entry.lease != nil || entry.expires != nil, entry.lease != claim.lease {
                    problems.append((entry, "its owner has it already, but not with this lease"))
                } else if check.isTemporary || hasOtherMetadata {
                    var entry = entry
                    entry.name = claim.value
                    repeated.append((entry, check.isTemporary && entry.expires == nil && entry.lease == nil))
                    repeatedForms += own
                } else {
                    known += 1
                }
                if let form = own.first, lines[form] == nil { lines[form] = entry.line }
            case .taken(let claim):
                problems.append((entry, obstacle + (lines[Form(text: claim.normalized)].map { " (line \($0))" } ?? "")))
            case .unfit where !restores || own.isEmpty: problems.append((entry, obstacle))
            // Its former owner can claim a name in quarantine.
            case .blocked where isDryRun && check.blocked.formerOwner != entry.owner: problems.append((entry, obstacle))
            case .free, .blocked, .unfit:
                if isDryRun, let line = own.lazy.compactMap({ [lines] in lines[$0] }).first {
                    let isRepeated = owners[line].map { $0.form == own.first && $0.owner == entry.owner } == true
                    if isRepeated { known += 1 } else { problems.append((entry, "it collides with line \(line)")) }
                } else if forms.isDisjoint(with: own) {
                    free.append((entry, own))
                } else {
                    postponed.append(Row(entry: entry))
                }
                forms.formUnion(own)
            }
        }
        try await claimAgain(repeated)
        for ((entry, forms), rejection) in zip(free, try await make(free.map(\.entry))) {
            if let rejection {
                problems.append((entry, rejection))
            } else {
                claimed += 1
                for form in forms.prefix(isDryRun ? .max : 1) { lines[form] = entry.line }
                if isDryRun { owners[entry.line] = (forms.first, entry.owner) }
            }
        }
        forms.formUnion(repeatedForms)
        return (postponed, forms)
    }

    /// Names that their owners have already get a later end, or metadata that they lack.
    private mutating func claimAgain(_ rows: [(entry: Entry, confirms: Bool)]) async throws {
        for (row, rejection) in zip(rows, try await make(rows.map(\.entry))) {
            if let rejection {
                problems.append((row.entry, rejection))
            } else if row.confirms {
                claimed += 1
            } else {
                known += 1
            }
        }
    }

    /// Returns for each entry why it was rejected; nil if it was not.
    private mutating func make(_ entries: [Entry]) async throws -> [String?] {
        guard !isDryRun, !entries.isEmpty else { return entries.map { _ in nil } }
        hasWritten = true
        do {
            return try await Self.makeInParallel(entries.map(change), in: names)
        } catch let error as HoldfastError where restores && error.kind == .permissionDenied {
            restores = false
            return try await make(entries)
        }
    }

    private func change(_ entry: Entry) -> ClaimChange {
        var change = ClaimChange()
        change.action =
            entry.kind == .block ? .block : entry.kind == .quarantine ? .quarantine : restores ? .restore : .claim
        (change.value, change.owner, change.metadata) = (entry.name, entry.owner, entry.metadata)
        change.lease = entry.lease?.number ?? 0
        change.milliseconds =
            entry.expires.map { min(UInt64(max($0 - Self.now, 1)), UniqueLimits.millisecondsMax) } ?? 0
        return change
    }

    private static func makeInParallel(_ changes: [ClaimChange], in names: UniqueNames) async throws -> [String?] {
        try await withThrowingTaskGroup(of: (first: Int, rejections: [String?]).self) { group in
            for first in stride(from: 0, to: changes.count, by: UniqueLimits.stepsMax) {
                let part = Array(changes.dropFirst(first).prefix(UniqueLimits.stepsMax))
                group.addTask { (first, try await make(part, in: names)) }
            }
            return try await group.reduce(into: []) { $0.append($1) }.sorted { $0.first < $1.first }
                .flatMap(\.rejections)
        }
    }

    /// A request is executed whole or not at all, so after a rejection each change is made alone.
    private static func make(_ changes: [ClaimChange], in names: UniqueNames) async throws -> [String?] {
        do throws(HoldfastError) {
            try await names.makeAll(changes)
            return changes.map { _ in nil }
        } catch {
            let lacksLease = error.etcdError == .leaseNotFound
            let isAboutName =
                [.taken, .quarantined, .policyRejected, .notOwner].contains(error.code)
                || error.code == .limit && error.current != nil && !error.isPassing
            guard isAboutName || lacksLease else { throw error }
            guard changes.count > 1 else {
                return [
                    lacksLease ? "its lease has ended, or belongs to another cluster" : VisibleText.cell(error.message)
                ]
            }
        }
        var rejections: [String?] = []
        for change in changes { rejections += try await make([change], in: names) }
        return rejections
    }
}
