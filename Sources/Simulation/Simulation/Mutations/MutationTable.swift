/// Runs each mutation with one seed after another until an invariant fails. This shows how good the invariants are.
///
/// One worker processes a row: its cached seed, and then the seeds of its budget in order. A seed counts only if it passes without the mutation.
public struct MutationTable: WorkScheduler, Sendable {
    public private(set) var rows: [MutationRow]
    private var waiting: [WorkerOrder] = []
    /// The rows whose run with the cached seed has not finished.
    private var cached: Set<Int> = []
    /// The detections whose seed has yet to pass without the mutation.
    private var unconfirmed: [Int: MutationRow.Result] = [:]
    /// The seed at which a row's worker has stopped without a result.
    private var passedOver: [Int: UInt64] = [:]
    /// Indexes of the decided rows, in the order of their decisions.
    public private(set) var decided: [Int] = []

    public init(_ rows: [MutationRow]) {
        self.rows = rows
        cached = Set(rows.indices.filter { rows[$0].cachedSeed != nil })
        waiting = rows.indices.map { place in
            order(place, seeds: rows[place].cachedSeed.map { $0..<max($0, $0 &+ 1) } ?? 0..<rows[place].budget)
        }
    }

    private func order(_ place: Int, seeds: Range<UInt64>) -> WorkerOrder {
        let row = rows[place]
        var order = WorkerOrder(SeedSlice(from: seeds.lowerBound, below: seeds.upperBound), profile: row.profile)
        (order.row, order.focus, order.mutation, order.stopsAtViolation) = (place, row.focus, row.mutation, true)
        return order
    }

    public mutating func nextOrder() -> WorkerOrder? { waiting.isEmpty ? nil : waiting.removeFirst() }

    public mutating func reported(_ report: WorkerReport, of order: WorkerOrder) -> Bool {
        guard let place = order.row, rows[place].result == .open else { return false }
        let (seed, violation) = (report.run.seed, report.run.violations.first)
        guard order.mutation != nil else {
            decide(place, violation.map { .failsAnyway(seed: seed, $0) } ?? unconfirmed[place] ?? .unreached)
            return false
        }
        rows[place].runs += 1
        rows[place].hits += report.hits
        guard let violation else { return true }
        guard report.hits > 0 else {
            // A run can fail just because the mask is removed. That proves nothing, so the next seed is tried.
            if order.mutation?.isUnmasked == true {
                passedOver[place] = seed
            } else {
                decide(place, .failsAnyway(seed: seed, violation))
            }
            return false
        }
        unconfirmed[place] = .caught(seed: seed, violation, hits: report.hits)
        var control = self.order(place, seeds: seed..<seed + 1)
        control.mutation = nil
        waiting.insert(control, at: 0)
        return false
    }

    public mutating func ended(_ order: WorkerOrder, lost: RunReport?, rest: WorkerOrder?) {
        guard let place = order.row, rows[place].result == .open else { return }
        guard order.mutation == nil || unconfirmed[place] == nil else { return }
        let next = passedOver.removeValue(forKey: place).map { $0 &+ 1 }
        if let lost, let violation = lost.violations.first {
            decide(place, .ended(seed: lost.seed, violation))
        } else if let rest {
            waiting.insert(rest, at: 0)
        } else if cached.remove(place) != nil {
            // Queued last, so that rows whose cached seed still works get their results first.
            waiting.append(self.order(place, seeds: 0..<rows[place].budget))
        } else if let next, next < rows[place].budget {
            waiting.insert(self.order(place, seeds: next..<rows[place].budget), at: 0)
        } else {
            decide(place, rows[place].hits > 0 ? .missed(hits: rows[place].hits) : .unreached)
        }
    }

    private mutating func decide(_ place: Int, _ result: MutationRow.Result) {
        rows[place].result = result
        decided.append(place)
    }

    // MARK: Results

    public var progress: String {
        let runs = rows.reduce(0) { $0 + $1.runs }
        return "\(decided.count) of \(rows.count) mutations, \(runs) runs"
    }

    public var isComplete: Bool { rows.allSatisfy(\.isCaught) }

    /// The number of detected mutations, and the number of seeds that this took.
    public var summary: String {
        let needed = rows.filter(\.isCaught).map(\.runs).sorted()
        guard let last = needed.last else { return "none of \(rows.count) detected" }
        let worst = rows.filter { $0.isCaught && $0.runs == last }.prefix(5).map(\.mutation.id).joined(separator: ", ")
        return
            "\(needed.count) of \(rows.count) detected; seeds needed: median \(needed[(needed.count - 1) / 2]), maximum \(last) (\(worst))"
    }
}
