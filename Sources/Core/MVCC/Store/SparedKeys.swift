/// Keys that the deletions of a write leave in the store. Its results count them as deleted: the caller deletes them later.
public struct SparedKeys: Sendable {
    private let keys: [[UInt8]]
    /// Those in the ranges of the deletions that were executed.
    public private(set) var reached: Set<[UInt8]> = []

    public init(_ keys: Set<[UInt8]>) { self.keys = keys.sorted(by: KeyRange.precedes) }

    /// The range without these keys, and how many of them it reaches for the first time.
    mutating func split(_ range: KeyRange) -> (parts: [KeyRange], spared: Int) {
        var (low, high) = (0, keys.count)
        while low < high {
            let middle = (low + high) / 2
            if KeyRange.precedes(keys[middle], range.key) { low = middle + 1 } else { high = middle }
        }
        let (inside, before) = (Array(keys[low...].prefix(while: range.contains)), reached.count)
        guard !inside.isEmpty else { return ([range], 0) }
        reached.formUnion(inside)
        let starts = [range.key] + inside.map { $0 + [0] }
        let parts = range.isSingleKey ? [] : zip(starts, inside + [range.end]).map { KeyRange(key: $0, end: $1) }
        return (parts, reached.count - before)
    }
}
