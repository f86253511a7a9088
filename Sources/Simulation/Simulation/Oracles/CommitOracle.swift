/// All entries that any member ever reported as committed: one for each index, over the whole run (S5).
struct CommitOracle {
    /// The term of the committed entry at each index; index 0 is before the log.
    private(set) var terms: [UInt64] = [0]
    /// The term in which each entry was committed: that of the first member that reported it.
    private var committedIn: [UInt64] = [0]

    var lastIndex: UInt64 { UInt64(terms.count - 1) }

    enum Result: Equatable {
        case known
        /// The first report of this entry.
        case new
        case contradicts(term: UInt64)
        /// The entry before it was never reported.
        case gap
    }

    /// Records that a member in term `current` reports the entry at `index`, of this term, as committed.
    mutating func committed(_ index: UInt64, term: UInt64, in current: UInt64) -> Result {
        if index <= lastIndex {
            let known = terms[Int(index)]
            return known == term ? .known : .contradicts(term: known)
        }
        guard index == lastIndex + 1 else { return .gap }
        terms.append(term)
        committedIn.append(max(current, committedIn[committedIn.count - 1]))
        return .new
    }

    /// The last entry that was committed before `term`. A leader of that term must have it.
    func lastIndex(committedBefore term: UInt64) -> UInt64 {
        UInt64((committedIn.lastIndex { $0 < term }) ?? 0)
    }

    func term(at index: UInt64) -> UInt64? { index <= lastIndex ? terms[Int(index)] : nil }
}
