internal import Raft

// Determines the log's entries from its last one: all entries that lead to it by index and term, wherever they were found.
extension LogScan {
    enum Outcome {
        case whole([Entry])
        /// The snapshot is newer than the log or conflicts with it. It came from a leader, and the log was not yet changed to start at it.
        case superseded
        /// Entries are missing. `prefix` is proven to be the start of the log, and `promised` is its former end.
        case damaged(prefix: [Entry], promised: LogEnd)
    }

    var end: LogEnd { LogEnd(Term(head.terms.lastTerm), LogIndex(head.terms.last)) }

    /// `base` is the last entry of the snapshot.
    func outcome(after base: LogEnd) -> Outcome {
        if end.index < base.index { return .superseded }
        let found = lead(to: end, after: base)
        if found.previous == base { return .whole(found.entries) }
        if found.previous.index == base.index { return .superseded }
        return .damaged(prefix: prefix(after: base), promised: max(end, head.hardState.promisedEnd ?? end))
    }

    var everything: EntryPool {
        var pool = fragments
        pool.insert(run)
        return pool
    }

    private func lead(to end: LogEnd, after base: LogEnd) -> EntryRun { everything.run(to: end, above: base.index) }

    /// The longest prefix that is complete and committed according to any stretch. Uncommitted entries may have been replaced by lost ones.
    private func prefix(after base: LogEnd) -> [Entry] {
        var longest: [Entry] = []
        for stretch in stretches where stretch.commit > longest.last?.index ?? base.index {
            let found = lead(to: stretch.end, after: base)
            guard found.previous == base else { continue }
            longest = Array(found.entries.prefix { $0.index <= stretch.commit })
        }
        return longest
    }
}
