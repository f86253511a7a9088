/// Runs each mutation with one seed after another until an invariant fails. This shows how good the invariants are.
///
/// One worker processes a row, in the order of the seeds, so the result is the first seed that detects the mutation.
public struct MutationTable: WorkScheduler, Sendable {
    public private(set) var rows: [MutationRow]
    private var waiting: [WorkerOrder]
    /// Indexes of the decided rows, in the order of their decisions.
    public private(set) var decided: [Int] = []

    public init(_ rows: [MutationRow], profile: (ChosenMutation) -> Profile) {
        self.rows = rows
        waiting = rows.map { row in
            var order = WorkerOrder(
                SeedSlice(from: row.seeds.lowerBound, below: row.seeds.upperBound), profile: profile(row.mutation))
            order.mutation = row.mutation
            order.stopsAtViolation = true
            return order
        }
    }

    public mutating func nextOrder() -> WorkerOrder? { waiting.isEmpty ? nil : waiting.removeFirst() }

    public mutating func reported(_ report: WorkerReport, of order: WorkerOrder) -> Bool {
        guard let place = place(of: order), rows[place].result == .open else { return false }
        rows[place].runs += 1
        rows[place].hits += report.hits
        guard let violation = report.run.violations.first, report.hits > 0 else { return true }
        decide(place, .caught(seed: report.run.seed, violation, hits: report.hits))
        return false
    }

    public mutating func ended(_ order: WorkerOrder, lost: RunReport?, rest: WorkerOrder?) {
        guard let place = place(of: order), rows[place].result == .open else { return }
        if let lost, let violation = lost.violations.first {
            decide(place, .ended(seed: lost.seed, violation))
        } else if let rest {
            waiting.insert(rest, at: 0)
        } else {
            decide(place, rows[place].hits > 0 ? .missed(hits: rows[place].hits) : .unreached)
        }
    }

    private func place(of order: WorkerOrder) -> Int? { rows.firstIndex { $0.mutation == order.mutation } }

    private mutating func decide(_ place: Int, _ result: MutationRow.Result) {
        rows[place].result = result
        decided.append(place)
    }

    /// The table with later results in place of earlier ones.
    public func replacing(_ results: [MutationRow]) -> MutationTable {
        var table = self
        for row in results {
            if let place = rows.firstIndex(where: { $0.mutation == row.mutation }) { table.rows[place] = row }
        }
        return table
    }

    // MARK: Results

    public var progress: String {
        let runs = rows.reduce(0) { $0 + $1.runs }
        return "\(decided.count) of \(rows.count) mutations, \(runs) runs"
    }

    /// Whether every mutation was detected, with its mask or without it.
    public var isComplete: Bool { caughtIDs.count == Set(rows.map(\.mutation.id)).count }

    private var caughtIDs: Set<String> { Set(rows.filter(\.isCaught).map(\.mutation.id)) }

    /// The number of detected mutations, and the number of seeds that this took.
    public var summary: String {
        let ids = Set(rows.map(\.mutation.id))
        let needed = rows.compactMap(\.seedsNeeded).sorted()
        guard let last = needed.last else { return "none of \(ids.count) detected" }
        let worst = rows.filter { $0.seedsNeeded == last }.map(\.mutation.id).joined(separator: ", ")
        return
            "\(caughtIDs.count) of \(ids.count) detected; seeds needed: median \(needed[(needed.count - 1) / 2]), maximum \(last) (\(worst))"
    }
}

/// One row of the table: a mutation, with or without the defence that hides it, and the seeds to try.
public struct MutationRow: Hashable, Sendable {
    public var mutation: ChosenMutation
    /// One line that describes the behaviour of the mutated member.
    public var text: String
    public var seeds: Range<UInt64>

    public init(_ mutation: ChosenMutation, text: String, seeds: Range<UInt64>) {
        self.mutation = mutation
        self.text = text
        self.seeds = seeds
    }

    /// The result.
    public enum Result: Hashable, Sendable {
        /// Not decided yet.
        case open
        /// An invariant failed in a run in which the mutated line ran.
        case caught(seed: UInt64, Violation, hits: UInt64)
        /// The process of a run ended, so it is unknown whether the mutated line ran.
        case ended(seed: UInt64, Violation)
        /// The mutated line ran, but no invariant failed.
        case missed(hits: UInt64)
        /// The mutated line never ran.
        case unreached
    }

    public var isCaught: Bool { if case .caught = result { true } else { false } }

    public internal(set) var result = Result.open
    /// The total of all runs so far.
    var hits: UInt64 = 0
    var runs: UInt64 = 0

    /// Number of seeds until the mutation was detected.
    public var seedsNeeded: UInt64? {
        if case .caught(let seed, _, _) = result { seed - seeds.lowerBound + 1 } else { nil }
    }

    /// The row's text in the printed table.
    public var line: String {
        let name = mutation.name
        let outcome: String
        switch result {
        case .open: outcome = "not finished: \(runs) seeds, mutated line executed \(hits) times"
        case .caught(let seed, let violation, let hits):
            outcome =
                "detected by \(violation.invariant.rawValue) at seed \(seed), mutated line executed \(hits) times: \(Self.firstLine(violation.finding))"
        case .ended(let seed, let violation):
            outcome = "the process exited at seed \(seed): \(Self.firstLine(violation.finding))"
        case .missed(let hits): outcome = "not detected: \(runs) seeds, mutated line executed \(hits) times"
        case .unreached: outcome = "not reached: \(runs) seeds never executed the mutated line"
        }
        return "\(name): \(text)\n    \(outcome)"
    }

    private static func firstLine(_ text: String) -> String {
        String((text.split(separator: "\n").first ?? "").prefix(160))
    }
}
