/// The expected state of the store at one revision, in the simplest form, and the changes of the last step.
struct ReplayedStore {
    struct Cell: Hashable {
        var value: [UInt8] = []
        var createRevision: Int64 = 0
        var modRevision: Int64 = 0
        /// 0 if the key does not exist.
        var version: Int64 = 0
    }

    /// The state of a key after a step.
    struct Effect: Hashable {
        var rank: Int
        var cell: Cell
    }

    let keys: KeyTable
    private var cells: [Cell]
    private var presence: PresenceTree
    /// The previous values of keys that the current step has changed.
    private var journal: [Effect] = []

    init(_ keys: KeyTable) {
        self.keys = keys
        cells = Array(repeating: Cell(), count: keys.count)
        presence = PresenceTree(count: keys.count)
    }

    // MARK: Reading

    func keyValue(_ rank: Int) -> StoreKeyValue? {
        let cell = cells[rank]
        guard cell.version > 0 else { return nil }
        return StoreKeyValue(
            key: keys[rank], value: cell.value, createRevision: cell.createRevision, modRevision: cell.modRevision,
            version: cell.version)
    }

    /// Returns the number of existing keys in the range.
    func count(_ ranks: Range<Int>) -> Int {
        ranks.count == 1 ? (cells[ranks.lowerBound].version > 0 ? 1 : 0) : presence.count(in: ranks)
    }

    /// Returns the ranks of existing keys, ascending; at most `limit` unless it is 0.
    func existing(_ ranks: Range<Int>, limit: Int = 0) -> [Int] {
        if ranks.count == 1 { return cells[ranks.lowerBound].version > 0 ? [ranks.lowerBound] : [] }
        let count = presence.count(in: ranks)
        guard count > 0 else { return [] }
        let first = presence.count(below: ranks.lowerBound)
        return (first..<first + (limit > 0 ? min(limit, count) : count)).map(presence.rank(ofOrdinal:))
    }

    // MARK: Writing

    mutating func put(_ value: [UInt8], at rank: Int, revision: Int64) {
        let before = cells[rank]
        set(
            rank,
            Cell(
                value: value, createRevision: before.version > 0 ? before.createRevision : revision,
                modRevision: revision, version: before.version + 1))
    }

    mutating func delete(_ rank: Int) { set(rank, Cell()) }

    private mutating func set(_ rank: Int, _ cell: Cell) {
        let before = cells[rank]
        journal.append(Effect(rank: rank, cell: before))
        cells[rank] = cell
        if (before.version > 0) != (cell.version > 0) { presence.add(cell.version > 0 ? 1 : -1, at: rank) }
    }

    // MARK: Steps

    /// The changes since the last `commit` or `undo`, ascending by key.
    var effects: [Effect] {
        if journal.count == 1 { return [Effect(rank: journal[0].rank, cell: cells[journal[0].rank])] }
        return Set(journal.map(\.rank)).sorted().map { Effect(rank: $0, cell: cells[$0]) }
    }

    mutating func commit() { journal.removeAll(keepingCapacity: true) }

    mutating func undo() {
        while let replaced = journal.popLast() {
            let exists = cells[replaced.rank].version > 0
            cells[replaced.rank] = replaced.cell
            if exists != (replaced.cell.version > 0) {
                presence.add(replaced.cell.version > 0 ? 1 : -1, at: replaced.rank)
            }
        }
    }
}

/// The set of ranks whose keys exist, as a Fenwick tree. Every query takes logarithmic time.
struct PresenceTree {
    /// `sums[i]` counts the existing ranks in a range that ends before rank `i`. The length of the range is the lowest set bit of `i`.
    private var sums: [Int32]
    private let topBit: Int

    init(count: Int) {
        sums = Array(repeating: 0, count: count + 1)
        topBit = count == 0 ? 0 : 1 << (Int.bitWidth - 1 - count.leadingZeroBitCount)
    }

    mutating func add(_ difference: Int32, at rank: Int) {
        var place = rank + 1
        while place < sums.count {
            sums[place] += difference
            place += place & -place
        }
    }

    /// Returns the number of existing ranks below `rank`.
    func count(below rank: Int) -> Int {
        var (place, count) = (rank, 0)
        while place > 0 {
            count += Int(sums[place])
            place -= place & -place
        }
        return count
    }

    func count(in ranks: Range<Int>) -> Int {
        ranks.isEmpty ? 0 : count(below: ranks.upperBound) - count(below: ranks.lowerBound)
    }

    /// Returns the existing rank that has `ordinal` existing ranks below it.
    func rank(ofOrdinal ordinal: Int) -> Int {
        var (place, left, bit) = (0, ordinal, topBit)
        while bit > 0 {
            let next = place + bit
            if next < sums.count, Int(sums[next]) <= left {
                left -= Int(sums[next])
                place = next
            }
            bit >>= 1
        }
        return place
    }
}
