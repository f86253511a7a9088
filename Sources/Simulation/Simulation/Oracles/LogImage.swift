internal import Raft
internal import Storage

/// The contents of a log after some of its records: the terms of its entries and the hard state.
struct LogImage: Hashable {
    /// The last entry that the snapshot covers. Entries up to it may be missing in the log.
    private(set) var baseIndex: UInt64 = 0
    private(set) var baseTerm: UInt64 = 0
    /// The last entry of the received snapshot that replaced the log; 0 if there was none.
    private(set) var receivedIndex: UInt64 = 0
    /// The terms of the entries after the base, and the segments that contain them.
    private var terms: [UInt64] = []
    private var segments: [UInt64] = []
    private(set) var term: UInt64 = 0
    private(set) var vote: UInt64 = 0
    /// Where the log ended before it lost entries; 0 and 0 if none are missing.
    private(set) var promisedTerm: UInt64 = 0
    private(set) var promisedIndex: UInt64 = 0

    var promised: (term: UInt64, index: UInt64) { (promisedTerm, promisedIndex) }

    var lastIndex: UInt64 { baseIndex + UInt64(terms.count) }
    var lastTerm: UInt64 { terms.last ?? baseTerm }

    init() {}

    /// The log that a start recovered.
    init(_ recovered: RecoveredLog) {
        baseIndex = recovered.snapshot?.index.position ?? 0
        baseTerm = recovered.snapshot?.term.number ?? 0
        terms = recovered.entries.map(\.term.number)
        segments = [UInt64](repeating: 0, count: terms.count)
        let state = recovered.hardState
        setHardState(
            term: state.term.number, vote: state.vote?.rawValue ?? 0,
            promised: (state.promisedEnd?.term.number ?? 0, state.promisedEnd?.index.position ?? 0))
    }

    /// The term of an entry; nil outside the log. Entries below the base are not known individually.
    func term(at index: UInt64) -> UInt64? {
        if index == baseIndex { return baseTerm }
        guard index > baseIndex, index <= lastIndex else { return nil }
        return terms[Int(index - baseIndex - 1)]
    }

    /// Whether the logs have an entry with the same index and different terms.
    func contradicts(_ other: LogImage) -> Bool {
        let first = max(baseIndex, other.baseIndex)
        let last = min(lastIndex, other.lastIndex)
        return first <= last && (first...last).contains { term(at: $0) != other.term(at: $0) }
    }

    mutating func setHardState(term: UInt64, vote: UInt64, promised: (term: UInt64, index: UInt64)) {
        self.term = term
        self.vote = vote
        promisedTerm = promised.term
        promisedIndex = promised.index
    }

    /// Truncates the log after this entry.
    mutating func cut(after index: UInt64) {
        guard index >= baseIndex, index < lastIndex else { return }
        let slot = Int(index - baseIndex)
        terms.removeSubrange(slot...)
        segments.removeSubrange(slot...)
    }

    /// Replaces everything from the entry's index on. Ignores an entry that would leave a gap, because it cannot belong to this log.
    mutating func put(index: UInt64, term: UInt64, segment: UInt64) {
        guard index > baseIndex, index <= lastIndex + 1 else { return }
        let slot = Int(index - baseIndex - 1)
        terms.removeSubrange(slot...)
        segments.removeSubrange(slot...)
        terms.append(term)
        segments.append(segment)
    }

    /// Replaces the log with a snapshot.
    mutating func replace(index: UInt64, term: UInt64) {
        receivedIndex = index
        baseIndex = index
        baseTerm = term
        terms.removeAll(keepingCapacity: true)
        segments.removeAll(keepingCapacity: true)
    }

    /// Removes the entries up to `index`, which a snapshot covers.
    mutating func forget(through index: UInt64) {
        guard index > baseIndex, let term = term(at: index) else { return }
        let count = Int(index - baseIndex)
        terms.removeFirst(count)
        segments.removeFirst(count)
        baseIndex = index
        baseTerm = term
    }

    /// The highest entry in the segment; nil if it contains none.
    func lastIndex(in segment: UInt64) -> UInt64? {
        segments.lastIndex(of: segment).map { baseIndex + UInt64($0) + 1 }
    }
}
