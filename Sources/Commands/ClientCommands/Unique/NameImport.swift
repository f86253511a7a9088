internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem

/// Claims the entries of a table, with the result that claiming them in order would have.
struct NameImport {
    private typealias Entry = NameTable.Entry

    /// The most that one request can look up.
    private static let entriesPerStep = 1_000

    private let names: UniqueNames
    private let isDryRun: Bool
    /// Whether names get back in that were claimed before the present rules. It needs the permission to change those.
    private var restores: Bool
    /// Entries that collide with an earlier one of their step. They are checked again once that one has its result.
    private var postponed: [Entry] = []
    /// The line of each name that is claimed, by its normalized form; in a dry run by all its forms.
    private var lines: [[UInt8]: Int] = [:]
    /// In a dry run: the owners of these lines.
    private var owners: [Int: (form: [UInt8], owner: String)] = [:]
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
    mutating func advance(_ table: inout NameTable) async throws -> Bool {
        var entries = postponed
        postponed = []
        let now = Self.now
        while entries.count < Self.entriesPerStep, let entry = try table.next() {
            if let reason = entry.defect {
                problems.append((entry, reason))
            } else if entry.expires ?? .max <= now {
                expired += 1
            } else {
                entries.append(entry)
            }
        }
        let (claims, others) = (entries.filter { $0.kind == .claim }, entries.filter { $0.kind != .claim })
        if !claims.isEmpty { try await claim(claims) }
        // A block would keep out a name that had an owner when it was made.
        guard postponed.isEmpty else {
            postponed += others
            return true
        }
        for (entry, rejection) in zip(others, try await make(others)) {
            if let rejection { problems.append((entry, rejection)) } else { blocks += 1 }
        }
        return !entries.isEmpty
    }

    private static var now: Int64 { Int64(Clocks.realtime() / 1_000_000) }

    private mutating func claim(_ entries: [Entry]) async throws {
        var (free, forms) = ([(entry: Entry, forms: [[UInt8]])](), Set<[UInt8]>())
        var repeated: [(entry: Entry, confirms: Bool)] = []
        for (entry, check) in zip(entries, try await names.check(entries.map(\.name))) {
            let own = check.forms.map { Array($0.utf8) }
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
                } else {
                    known += 1
                }
                if let form = own.first, lines[form] == nil { lines[form] = entry.line }
            case .taken(let claim):
                problems.append((entry, obstacle + (lines[Array(claim.normalized.utf8)].map { " (line \($0))" } ?? "")))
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
                    postponed.append(entry)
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
                if isDryRun { owners[entry.line] = (forms.first ?? [], entry.owner) }
            }
        }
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
