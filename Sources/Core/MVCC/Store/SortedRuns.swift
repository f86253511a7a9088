/// The order in which ``SortedRuns`` returns its elements.
public protocol RunOrder: Sendable {
    associatedtype Element: Sendable

    func precedes(_ a: Element, _ b: Element) -> Bool
}

/// Sorts any number of elements in small steps: short runs are sorted when they are full, and merged one element at a time.
public struct SortedRuns<Order: RunOrder>: Sendable {
    /// Maximum number of elements in a run. Sorting this many takes about a millisecond.
    private static var runLength: Int { 2048 }

    private let order: Order
    private let runLimit: Int
    private var pending: [Order.Element] = []
    /// The sorted runs.
    private var runs: [[Order.Element]] = []
    /// The index of the next element of each run.
    private var places: [Int] = []
    /// During the merge: the runs that are not exhausted, as a heap ordered by their next element.
    /// It has a copy of that element, because looking it up in its run would miss the cache in most comparisons.
    private var heap: [(run: Int, next: Order.Element)] = []
    private var isMerging = false

    /// - Parameter limit: the caller reads no more than this many elements.
    public init(_ order: Order, limit: Int = .max) {
        self.order = order
        runLimit = limit
    }

    public mutating func add(_ element: Order.Element) {
        // Locks and elections ask for the oldest or the newest key of their queue.
        if runLimit == 1, !pending.isEmpty {
            if order.precedes(element, pending[0]) { pending[0] = element }
            return
        }
        pending.append(element)
        guard pending.count == Self.runLength else { return }
        closeRun()
        // With a low limit, the best elements so far begin the next run, and nothing else is kept.
        if runLimit <= Self.runLength / 2 { (pending, places) = (runs.removeLast(), []) }
    }

    /// The most elements that are held at once while `count` are sorted.
    static func elementsHeld(of count: Int, limit: Int) -> Int {
        limit <= runLength / 2 ? min(count, runLength) : count
    }

    /// Returns the next element in order. No element may be added after the first call.
    public mutating func next() -> Order.Element? {
        if !isMerging {
            closeRun()
            isMerging = true
            for run in runs.indices where !runs[run].isEmpty {
                heap.append((run, runs[run][0]))
                rise(from: heap.count - 1)
            }
        }
        guard let (run, element) = heap.first else { return nil }
        places[run] += 1
        if places[run] == runs[run].count {
            let last = heap.removeLast()
            if heap.isEmpty { return element }
            heap[0] = last
        } else {
            heap[0].next = runs[run][places[run]]
        }
        sink()
        return element
    }

    private mutating func closeRun() {
        guard !pending.isEmpty else { return }
        pending.sort { [order] in order.precedes($0, $1) }
        runs.append(pending.count > runLimit ? Array(pending[..<runLimit]) : pending)
        places.append(0)
        pending = []
    }

    private func isBefore(_ a: Int, _ b: Int) -> Bool {
        order.precedes(heap[a].next, heap[b].next)
    }

    private mutating func rise(from start: Int) {
        var at = start
        while at > 0, isBefore(at, (at - 1) / 2) {
            heap.swapAt(at, (at - 1) / 2)
            at = (at - 1) / 2
        }
    }

    private mutating func sink() {
        var at = 0
        while true {
            var least = at
            for child in (2 * at + 1)...(2 * at + 2) where child < heap.count && isBefore(child, least) {
                least = child
            }
            if least == at { return }
            heap.swapAt(at, least)
            at = least
        }
    }
}

extension RangeQuery: RunOrder {
    /// Whether `a` comes before `b` in the result. Equal targets are in ascending order of keys, whatever the order.
    public func precedes(_ a: KeyValue, _ b: KeyValue) -> Bool {
        switch target {
        case .key: break
        case .version where a.version != b.version: return (a.version < b.version) != (order == .descending)
        case .created where a.created != b.created: return (a.created < b.created) != (order == .descending)
        case .modified where a.modified != b.modified: return (a.modified < b.modified) != (order == .descending)
        case .value where a.value != b.value:
            return KeyRange.precedes(a.value, b.value) != (order == .descending)
        case .version, .created, .modified, .value: return KeyRange.precedes(a.key, b.key)
        }
        return order == .descending ? KeyRange.precedes(b.key, a.key) : KeyRange.precedes(a.key, b.key)
    }
}
