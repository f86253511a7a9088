internal import Raft

/// The intact part before the damage in a log. The log is truncated to it.
struct IntactPrefix: Sendable {
    let terms: LogTerms
    let configurations: [(index: UInt64, payload: [UInt8])]

    init(after base: LogEnd, _ entries: [Entry]) {
        var terms = LogTerms(base: base.index.position, term: base.term.number)
        var configurations: [(index: UInt64, payload: [UInt8])] = []
        for entry in entries {
            _ = terms.append(index: entry.index.position, term: entry.term.number)
            if entry.kind == .configuration { configurations.append((entry.index.position, entry.payload)) }
        }
        self.terms = terms
        self.configurations = configurations
    }
}
