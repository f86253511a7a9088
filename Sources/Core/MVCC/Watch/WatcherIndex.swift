/// Finds the watchers of a key. Watchers of the same range share a list, and an ``IntervalIndex`` finds ranges of more than one key.
struct WatcherIndex: Sendable {
    /// The watchers of one range, and the indexes of a revision's changes in it.
    struct Audience: Sendable {
        var watchers: WatcherList
        var places: [Int]
    }

    private var lists = ShardedDictionary<KeyRange, WatcherList>()
    private var ranges = IntervalIndex()

    var isEmpty: Bool { lists.isEmpty }

    mutating func insert(_ range: KeyRange, _ watcher: WatcherID) {
        let isFirst = lists.update(range) { list in
            guard list == nil else {
                list?.insert(watcher)
                return false
            }
            var own = WatcherList()
            own.insert(watcher)
            list = own
            return true
        }
        if isFirst, !range.isSingleKey { ranges.insert(range) }
    }

    mutating func remove(_ range: KeyRange, _ watcher: WatcherID) {
        let isLast = lists.update(range) { list in
            list?.remove(watcher)
            guard list?.isEmpty == true else { return false }
            list = nil
            return true
        }
        if isLast, !range.isSingleKey { ranges.remove(range) }
    }

    func watchers(of range: KeyRange) -> WatcherList? { lists[range] }

    /// Visits the ranges that have watchers.
    func forEachRange(containing key: [UInt8], _ visit: (KeyRange) -> Void) {
        if case let own = KeyRange(key: key), lists[own] != nil { visit(own) }
        ranges.forEach(containing: key, visit)
    }

    /// The watchers that may receive some of the changes, ordered by the first change in each range.
    func audiences(of changes: [Change]) -> [Audience] {
        var found: [Audience] = []
        // A single change finds no range twice, so it needs no lookup.
        var known: [KeyRange: Int] = [:]
        for (place, change) in changes.enumerated() {
            func add(_ range: KeyRange) {
                if changes.count > 1, let audience = known[range] { return found[audience].places.append(place) }
                guard let watchers = lists[range] else { return }
                if changes.count > 1 { known[range] = found.count }
                found.append(Audience(watchers: watchers, places: [place]))
            }
            add(KeyRange(key: change.current.key))
            ranges.forEach(containing: change.current.key, add)
        }
        return found
    }
}
