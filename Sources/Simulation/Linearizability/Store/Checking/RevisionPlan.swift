/// A history sorted by revision: which operation claims each revision, and what to compare with the state at it.
struct RevisionPlan {
    enum Look {
        /// The index in the history of a response that wrote nothing.
        case response(Int)
        /// An index into the final states.
        case finalState(Int)
    }

    /// Every revision at which there is something to check, ascending.
    private(set) var revisions: [Int64] = []
    /// Acknowledged writes, ascending by revision.
    private(set) var claims: [(revision: Int64, position: Int)] = []
    /// Ascending by revision.
    private(set) var looks: [(revision: Int64, look: Look)] = []
    /// Values that responses contain from revisions that neither an acknowledged write nor the log explains.
    private(set) var shown: [Int64: [StoreKeyValue]] = [:]
    /// For operations with an unknown outcome: the only revision that the operation can have made, because no other operation writes the value seen
    /// there.
    private(set) var reserved: [Int: Int64] = [:]
    private let log: [Int64: [StoreLog.Change]]

    init(_ history: StoreHistory, _ open: OpenWrites) {
        var log: [Int64: [StoreLog.Change]] = [:]
        for entry in history.log?.entries ?? [] {
            log[entry.revision] = entry.changes.sorted { $0.key.lexicographicallyPrecedes($1.key) }
        }
        self.log = log
        for (position, operation) in history.operations.enumerated() {
            guard case .completed(let result, let revision, _) = operation.outcome else { continue }
            switch operation.request {
            case .command where result.isOfWrite: claims.append((revision, position))
            case .command, .read(_, nil, _): looks.append((revision, .response(position)))
            case .read(_, let wanted?, _):
                looks.append((wanted, .response(position)))
                revisions.append(revision)
            case .compact: revisions.append(revision)
            }
        }
        for (number, state) in history.finalStates.enumerated() { looks.append((state.revision, .finalState(number))) }
        claims.sort { ($0.revision, $0.position) < ($1.revision, $1.position) }
        // Keeps the original order within a revision.
        looks = looks.enumerated().sorted { ($0.element.revision, $0.offset) < ($1.element.revision, $1.offset) }
            .map(\.element)
        collectShown(history)
        revisions += claims.map(\.revision) + looks.map(\.revision) + log.keys + shown.keys
        revisions.sort()
        revisions = revisions.enumerated().filter { $0.offset == 0 || revisions[$0.offset - 1] != $0.element }
            .map(\.element)
        if !open.all.isEmpty { reserve(open) }
    }

    /// Returns all changes of the revision, ascending by key, if the log contains it.
    func logged(_ revision: Int64) -> [StoreLog.Change]? { log[revision] }

    /// Returns what is known about a revision that no response acknowledges.
    func evidence(_ revision: Int64) -> GapEvidence {
        log[revision].map(GapEvidence.complete) ?? .partial(shown[revision] ?? [])
    }

    private mutating func collectShown(_ history: StoreHistory) {
        var claimed: Set<Int64> = []
        for claim in claims { claimed.insert(claim.revision) }
        func collect(_ keyValue: StoreKeyValue) {
            let revision = keyValue.modRevision
            guard revision > history.initialRevision, !claimed.contains(revision), log[revision] == nil else { return }
            if shown[revision]?.contains(keyValue) != true { shown[revision, default: []].append(keyValue) }
        }
        for operation in history.operations {
            if case .completed(let result, _, _) = operation.outcome { result.forEachShown(collect) }
        }
        for state in history.finalStates { for keyValue in state.keyValues { collect(keyValue) } }
    }

    private mutating func reserve(_ open: OpenWrites) {
        var claimed = claims[...]
        for revision in revisions {
            while let claim = claimed.first, claim.revision < revision { claimed.removeFirst() }
            if claimed.first?.revision == revision { continue }
            let candidates: [Int]
            switch evidence(revision) {
            case .complete(let changes): candidates = changes.first.map(open.making) ?? []
            case .partial(let shown): candidates = shown.first.map { open.putting($0.key, $0.value) } ?? []
            }
            if candidates.count == 1, reserved[candidates[0]] == nil { reserved[candidates[0]] = revision }
        }
    }
}
