/// The state of checking one history.
struct StoreCheck {
    let history: StoreHistory
    let violationsMax: Int
    var violations: [StoreViolation] = []
    var undecided: (revision: Int64, operations: [UInt64])?
    /// The highest revision in any response up to a time.
    let reported: MomentMarks
    /// The writes with an unknown outcome, and the revisions they made.
    let open: OpenWrites
    var owners = RevisionOwners()
    let plan: RevisionPlan
    var store: ReplayedStore

    init(_ history: StoreHistory, violationsMax: Int) {
        self.history = history
        self.violationsMax = max(1, violationsMax)
        var marks: [MomentMarks.Mark] = []
        for (position, operation) in history.operations.enumerated() {
            guard case .completed(_, let revision, let moment) = operation.outcome else { continue }
            marks.append(MomentMarks.Mark(moment: max(moment, operation.call), number: revision, operation: position))
        }
        reported = MomentMarks(marks)
        open = OpenWrites(history)
        plan = RevisionPlan(history, open)
        store = ReplayedStore(KeyTable(history))
    }

    var isOver: Bool { undecided != nil || violations.count >= violationsMax }

    /// Reports a violation, with the operations at these indexes as proof.
    mutating func report(_ rule: StoreRule, _ explanation: String, _ positions: [Int] = []) {
        guard violations.count < violationsMax else { return }
        violations.append(StoreViolation(rule, explanation, positions.map { history.operations[$0].id }))
    }
}

/// Assigns revisions to operations with an unknown outcome when several operations could have made one. Each operation makes at most one revision.
///
/// This is a bipartite matching that grows by one revision at a time. A revision can take an operation from another one that has an alternative.
struct RevisionOwners {
    private var candidates: [Int64: [Int]] = [:]
    private var revisionOf: [Int: Int64] = [:]
    private var ownerOf: [Int64: Int] = [:]

    /// Finds an owner for the revision among the operations at these indexes. Returns `false` if that is impossible.
    mutating func assign(_ revision: Int64, to positions: [Int]) -> Bool {
        candidates[revision] = positions
        // Breadth-first search: the revision that reached each operation first.
        var wantedBy: [Int: Int64] = [:]
        var waiting = [revision]
        var next = 0
        while next < waiting.count {
            let wanting = waiting[next]
            next += 1
            for operation in candidates[wanting] ?? [] where wantedBy[operation] == nil {
                wantedBy[operation] = wanting
                guard let holder = revisionOf[operation] else {
                    handOver(operation, wantedBy, until: revision)
                    return true
                }
                waiting.append(holder)
            }
        }
        candidates[revision] = nil
        return false
    }

    /// Whether the operation must have made a revision, because no other operation can have made it.
    func hasNoChoice(_ operation: Int) -> Bool {
        revisionOf[operation].map { candidates[$0]?.count == 1 } ?? false
    }

    private mutating func handOver(_ free: Int, _ wantedBy: [Int: Int64], until last: Int64) {
        var operation = free
        while let revision = wantedBy[operation] {
            let before = ownerOf.updateValue(operation, forKey: revision)
            revisionOf[operation] = revision
            guard revision != last, let before else { return }
            operation = before
        }
    }
}

/// Compares the order of revisions with real time.
extension StoreCheck {
    /// An operation that starts after a response was received must not return a lower revision. If it is a write, its revision must be higher.
    mutating func checkRealTime() {
        for (position, operation) in history.operations.enumerated() where !isOver {
            guard case .completed(let result, let revision, _) = operation.outcome else { continue }
            if case .read(_, _, .serializable) = operation.request { continue }
            guard let mark = reported.highest(before: operation.call) else { continue }
            if result.isOfWrite, revision <= mark.number {
                report(
                    .linearizable,
                    "a write was given revision \(revision), but revision \(mark.number) had been returned before it was called",
                    [mark.operation, position])
            } else if revision < mark.number {
                report(
                    .linearizable,
                    "a response is of revision \(revision), but revision \(mark.number) had been returned before it was asked for",
                    [mark.operation, position])
            }
        }
    }

    /// Within a session, the revisions of serializable reads must never decrease.
    mutating func checkSessions() {
        var reads: [UInt64: [Int]] = [:]
        var sessions: [UInt64] = []
        for (position, operation) in history.operations.enumerated() {
            guard case .read(_, _, .serializable(let session)) = operation.request, case .completed = operation.outcome
            else { continue }
            if reads[session] == nil { sessions.append(session) }
            reads[session, default: []].append(position)
        }
        for session in sessions { checkSession(reads[session] ?? [], session) }
    }

    private mutating func checkSession(_ reads: [Int], _ session: UInt64) {
        let results = reads.compactMap { position -> MomentMarks.Mark? in
            guard case .completed(_, let revision, let moment) = history.operations[position].outcome else {
                return nil
            }
            return MomentMarks.Mark(moment: moment, number: revision, operation: position)
        }
        let seen = MomentMarks(results)
        for result in results where !isOver {
            guard let mark = seen.highest(before: history.operations[result.operation].call),
                result.number < mark.number
            else { continue }
            report(
                .staleReads,
                "session \(session) went back from revision \(mark.number) to revision \(result.number)",
                [mark.operation, result.operation])
        }
    }
}
