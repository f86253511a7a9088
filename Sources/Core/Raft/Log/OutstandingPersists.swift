internal import Bytes

/// The persists that are not completed, oldest first, and the state that is known to be durable.
struct OutstandingPersists: Hashable, Sendable {
    private struct Item: Hashable, Sendable {
        var id: PersistID
        /// The last index that is durable once this persist and all earlier ones are complete.
        var lastIndex: LogIndex
        var term: Term
        var vote: MemberID?
    }

    /// All entries up to here are durable on this member's disk, in the same version as in the log in memory.
    private(set) var durableIndex: LogIndex
    private(set) var durableTerm: Term
    private(set) var durableVote: MemberID?
    /// The age of the oldest outstanding persist, in ticks.
    private(set) var oldestAgeTicks = 0
    private var items: [Item] = []
    private var head = 0
    private var lastID: UInt64 = 0

    init(durableIndex: LogIndex, hardState: HardState) {
        self.durableIndex = durableIndex
        durableTerm = hardState.term
        durableVote = hardState.vote
    }

    var isEmpty: Bool { head == items.count }

    mutating func add(lastIndex: LogIndex, term: Term, vote: MemberID?) -> PersistID {
        if isEmpty { oldestAgeTicks = 0 }
        lastID += 1
        let id = PersistID(lastID)
        items.append(Item(id: id, lastIndex: lastIndex, term: term, vote: vote))
        return id
    }

    mutating func complete(_ id: PersistID) {
        invariant(head < items.count && items[head].id == id, "persists complete in the order in which they were asked")
        let item = items[head]
        head += 1
        if head == items.count {
            items.removeAll(keepingCapacity: true)
            head = 0
        }
        oldestAgeTicks = 0
        durableIndex = max(durableIndex, item.lastIndex)
        durableTerm = item.term
        durableVote = item.vote
    }

    mutating func tick() {
        if !isEmpty { oldestAgeTicks += 1 }
    }

    /// The entries above `index` were replaced. Outstanding writes of the old entries do not make the new ones durable.
    mutating func truncate(after index: LogIndex) {
        durableIndex = min(durableIndex, index)
        for slot in head..<items.count { items[slot].lastIndex = min(items[slot].lastIndex, index) }
    }

    /// A durable snapshot replaces all entries up to `index`, and the rest of the log is gone.
    mutating func reset(to index: LogIndex) {
        truncate(after: index)
        durableIndex = index
    }

    /// Renumbers the outstanding persists to 1, 2, … and resets their age.
    mutating func renumber() {
        items.removeFirst(head)
        head = 0
        for slot in items.indices { items[slot].id = PersistID(UInt64(slot) + 1) }
        lastID = UInt64(items.count)
        oldestAgeTicks = 0
    }
}
