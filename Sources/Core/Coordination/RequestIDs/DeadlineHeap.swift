/// Items with deadlines, the earliest first. Items with the same deadline are in their own order,
/// so that every member removes them in the same order.
struct DeadlineHeap<Item: Comparable & Sendable>: Sendable {
    private struct Entry: Comparable, Sendable {
        var deadline: UInt64
        var item: Item

        static func < (a: Self, b: Self) -> Bool { (a.deadline, a.item) < (b.deadline, b.item) }
    }

    private var entries: [Entry] = []

    var count: Int { entries.count }

    var firstDeadline: UInt64? { entries.first?.deadline }

    /// Drops the items that are no longer live, if they are the majority. `liveCount` is the number of live items.
    mutating func prune(liveCount: Int, _ isLive: (Item) -> Bool) {
        guard entries.count > 2 * liveCount + 64 else { return }
        // A sorted array is a heap.
        entries = entries.filter { isLive($0.item) }.sorted()
    }

    mutating func add(_ item: Item, at deadline: UInt64) {
        entries.append(Entry(deadline: deadline, item: item))
        var child = entries.count - 1
        while child > 0, entries[child] < entries[(child - 1) / 2] {
            entries.swapAt(child, (child - 1) / 2)
            child = (child - 1) / 2
        }
    }

    /// Removes and returns the first item, if it is due by `time`.
    mutating func take(dueBy time: UInt64) -> (item: Item, deadline: UInt64)? {
        guard let first = entries.first, first.deadline <= time else { return nil }
        let last = entries.removeLast()
        if !entries.isEmpty {
            entries[0] = last
            sink()
        }
        return (first.item, first.deadline)
    }

    private mutating func sink() {
        var parent = 0
        while true {
            var least = parent
            for child in [2 * parent + 1, 2 * parent + 2]
            where child < entries.count && entries[child] < entries[least] {
                least = child
            }
            guard least != parent else { return }
            entries.swapAt(parent, least)
            parent = least
        }
    }
}
