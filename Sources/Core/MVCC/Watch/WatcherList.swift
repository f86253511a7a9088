/// The watchers of one range of keys, in ascending order. Removed watchers are only marked at first, so that removing thousands one by one is fast.
struct WatcherList: Sendable {
    private(set) var entries: [(watcher: WatcherID, isIn: Bool)] = []
    private var crossedOut = 0

    var isEmpty: Bool { entries.count == crossedOut }

    mutating func insert(_ watcher: WatcherID) {
        let place = place(of: watcher)
        if place < entries.count, entries[place].watcher == watcher {
            if !entries[place].isIn { crossedOut -= 1 }
            entries[place].isIn = true
        } else {
            entries.insert((watcher, true), at: place)
        }
    }

    mutating func remove(_ watcher: WatcherID) {
        let place = place(of: watcher)
        guard place < entries.count, entries[place].watcher == watcher, entries[place].isIn else { return }
        entries[place].isIn = false
        crossedOut += 1
        guard crossedOut > entries.count / 2 else { return }
        entries.removeAll { !$0.isIn }
        crossedOut = 0
    }

    /// The first index whose watcher is not before this one.
    private func place(of watcher: WatcherID) -> Int {
        // Most watchers are added in order.
        guard let last = entries.last, watcher <= last.watcher else { return entries.count }
        var (low, high) = (0, entries.count)
        while low < high {
            let middle = (low + high) / 2
            if entries[middle].watcher < watcher { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
