/// Runs of entries that need not connect: the rest of a damaged log, and entries received from other members.
///
/// Each entry was once part of a log, and its index and term identify it. So the entries before a given one can be found by following the runs
/// downwards, whichever run contains them.
public struct EntryPool: Hashable, Sendable {
    public private(set) var runs: [EntryRun] = []

    public init() {}

    public var isEmpty: Bool { runs.isEmpty }

    public mutating func insert(_ run: EntryRun) {
        if !run.entries.isEmpty { runs.append(run) }
    }

    /// The entries above `floor` that lead to the named entry, as far down as they are known. If the result does not start right after
    /// `floor`, its `previous` names the missing entry.
    public func run(to name: LogEnd, above floor: LogIndex) -> EntryRun {
        var parts: [ArraySlice<Entry>] = []
        var missing = name
        while missing.index > floor, let run = longest(to: missing) {
            let count = Int(missing.index.position - run.previous.index.position)
            let skipped = floor > run.previous.index ? Int(floor.position - run.previous.index.position) : 0
            parts.append(run.entries[skipped..<count])
            missing = run.previous
            if skipped > 0 { missing = LogEnd(run.entries[skipped - 1].term, floor) }
        }
        return EntryRun(after: missing, parts.reversed().flatMap { $0 })
    }

    /// The run that contains the named entry. If there are several, the one that starts at the lowest index.
    public func longest(to name: LogEnd) -> EntryRun? {
        var best: EntryRun?
        for run in runs where run.contains(name) {
            if let other = best, other.previous.index <= run.previous.index { continue }
            best = run
        }
        return best
    }
}
