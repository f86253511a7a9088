import MVCC

extension WatchHub {
    /// Reports each watcher of a delivery by itself.
    mutating func advance(
        on view: StoreView, budget: inout Int, _ report: (WatcherID, Revision, [Change], [Int]) -> Void
    ) -> Bool {
        deliver(on: view, budget: &budget) { watchers, revision, changes, places in
            for watcher in watchers { report(watcher, revision, changes, places) }
        }
    }
}
