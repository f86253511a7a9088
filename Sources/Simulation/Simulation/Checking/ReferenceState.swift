internal import Coordination
internal import MVCC
internal import Raft

/// Applies the committed entries to an empty state, one after the other. All responses and members are compared with the result.
struct ReferenceState {
    private(set) var state = CoordinationState()
    /// The revisions at which each write was executed, by the request number at the start of its value.
    private(set) var executions: [UInt64: [Int64]] = [:]
    /// The keys changed at each revision.
    private(set) var changes: [Int64: [Change]] = [:]
    /// Number of state comparisons between members.
    private(set) var comparisons = 0
    /// Number of entries with several commands.
    private(set) var batches = 0

    init(resultsKept: Int) { state.resultsKept = resultsKept }

    /// Continues from the state of a member.
    init(_ start: CoordinationState) {
        state = start
        (state.reportsAllChanges, state.keyBytesKept) = (true, .max)
    }

    /// Length of the request header, which precedes the command in an entry's payload.
    private static let headerBytes = 24

    enum Failure: Error {
        case notUnderstood
        case configurationNotUnderstood
    }

    /// Calls `applied` after each command of the entry, or once if it has none.
    mutating func apply(
        index: UInt64, _ entry: EntryOracle.Entry, _ applied: (CommittedEntry, ReferenceState) -> Void
    ) throws(Failure) {
        switch entry.kind {
        case 0: state.skip(index: index, term: entry.term, stamp: entry.stamp)
        case 1:
            var commands = EntryCommands(entry.payload.dropFirst(Self.headerBytes))
            if commands.count > 1 { batches += 1 }
            while let command = commands.next() {
                let meter = StepMeter()
                state.meter = meter
                let progress = state.apply(
                    index: index, term: entry.term, stamp: entry.stamp, payload: command, isLast: commands.isAtEnd)
                guard case .done(let outcome) = progress else { throw .notUnderstood }
                let steps = meter.take()
                state.meter = nil
                record(outcome)
                applied(CommittedEntry(index: index, entry, command, outcome, steps: steps), self)
            }
            return
        default:
            guard let ids = ConfigurationEntry(decoding: entry.payload)?.configuration.members.map(\.rawValue) else {
                throw .configurationNotUnderstood
            }
            state.configure(index: index, term: entry.term, stamp: entry.stamp, memberIDs: ids)
        }
        applied(CommittedEntry(index: index, entry, [], nil), self)
    }

    private mutating func record(_ outcome: Outcome) {
        if case .success(.compareStates) = outcome.result { comparisons += 1 }
        guard !outcome.changes.isEmpty else { return }
        let revision = outcome.revision.number
        changes[revision] = outcome.changes
        var seen: UInt64 = 0
        for change in outcome.changes {
            guard case .put = change.kind else { continue }
            let number = Self.number(of: change.current.value)
            // A request that writes two keys counts as one execution.
            if number != seen { executions[number, default: []].append(revision) }
            seen = number
        }
    }

    static func snapshot(of state: CoordinationState) -> [UInt8] {
        var encoder = StateSnapshotEncoder(state)
        var bytes: [UInt8] = []
        while let piece = encoder.next(bytesMax: 1 << 16) { bytes += piece }
        return bytes
    }

    static func number(of value: [UInt8]) -> UInt64 { value.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }
}

/// An entry that the reference state has just applied, or one command of its batch.
struct CommittedEntry {
    let index: UInt64
    let term: UInt64
    let stamp: UInt64
    /// The result of its command; nil if it has none.
    let outcome: Outcome?
    /// The steps of its `EntryBudget` that the command used.
    let steps: Int
    private let command: ArraySlice<UInt8>

    init(
        index: UInt64, _ entry: EntryOracle.Entry, _ command: ArraySlice<UInt8>, _ outcome: Outcome?, steps: Int = 0
    ) {
        self.steps = steps
        self.index = index
        term = entry.term
        stamp = entry.stamp
        self.outcome = outcome
        self.command = command
    }

    /// Decodes the command of an entry that has an outcome. Most runs do not need it.
    func decodeCommand() -> Command? { try? Command.decode(command).get() }
}
