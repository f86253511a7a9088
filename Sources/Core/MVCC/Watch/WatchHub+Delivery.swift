#if Mutations
    internal import Mutations
#endif

/// Delivery of events to synced watchers.
extension WatchHub {
    /// A revision that is being delivered to its watchers.
    ///
    /// The recipients are determined when the delivery starts. Watchers that are added later either read the revision themselves or start after it.
    struct DeliveryInProgress: Sendable {
        struct Audience: Sendable {
            let changes: [Change]
            let watchers: WatcherList
            /// The indexes of the changes in the watched range.
            let places: [Int]
            /// The part of the budget that the delivery to one watcher takes.
            let cost: Int
        }

        let revision: Revision
        let audiences: [Audience]
        /// The next audience, and the next watcher in it.
        var audience = 0
        var entry = 0
    }

    /// Delivers the next revisions to synced watchers. Each watcher gets the indexes of the changes that match its filter.
    ///
    /// Each change that is read and each delivery reduces `budget`. Returns false if the budget is used up and there is more to deliver.
    public mutating func advance(
        on view: StoreView, budget: inout Int,
        _ report: (_ watcher: WatcherID, _ revision: Revision, _ changes: [Change], _ places: [Int]) -> Void
    ) -> Bool {
        while true {
            if users.isEmpty, system.isEmpty {
                delivering = nil
                coming = view.revision.next
                return true
            }
            if var current = delivering.take() {
                guard goOn(&current, &budget, report) else {
                    delivering = current
                    return false
                }
            }
            guard coming <= view.revision else { return true }
            guard budget > 0 else { return false }
            // A store that was installed from a snapshot may lack events that these watchers have not received.
            if !users.isEmpty, coming < view.changesIntactFrom(ofKeysLike: []), !isForgetfulnessIgnored {
                allFallBehind(system: false)
            }
            if !system.isEmpty, coming < view.changesIntactFrom(ofKeysLike: SystemKeyspace.prefix) {
                allFallBehind(system: true)
            }
            let audiences =
                audiences(of: coming, in: users, .all, on: view, &budget)
                + audiences(of: coming, in: system, .prefix(SystemKeyspace.prefix), on: view, &budget)
            if !audiences.isEmpty { delivering = DeliveryInProgress(revision: coming, audiences: audiences) }
            coming = coming.next
        }
    }

    /// True only for a mutation that lets watchers continue although the store lacks some of their events.
    @inline(__always)
    private var isForgetfulnessIgnored: Bool {
        #if Mutations
            if hasMutation(.continuesWatchAcrossSnapshotGap) { return true }
        #endif
        return false
    }

    private func audiences(
        of revision: Revision, in index: WatcherIndex, _ range: KeyRange, on view: StoreView, _ budget: inout Int
    ) -> [DeliveryInProgress.Audience] {
        guard !index.isEmpty else { return [] }
        let changes = view.changes(at: revision, in: range, withPrevious: true, budget: &budget)
        return index.audiences(of: changes).map { audience in
            let bytes = audience.places.reduce(0) { $0 + changes[$1].byteCount }
            return DeliveryInProgress.Audience(
                changes: changes, watchers: audience.watchers, places: audience.places,
                cost: audience.places.count + bytes / Self.bytesPerCost)
        }
    }

    /// Writing this many bytes takes about as long as one small event.
    static let bytesPerCost = 1_024

    /// Returns false if the budget is used up before all watchers have received the revision.
    private mutating func goOn(
        _ delivering: inout DeliveryInProgress, _ budget: inout Int,
        _ report: (_ watcher: WatcherID, _ revision: Revision, _ changes: [Change], _ places: [Int]) -> Void
    ) -> Bool {
        while delivering.audience < delivering.audiences.count {
            let audience = delivering.audiences[delivering.audience]
            let entries = audience.watchers.entries
            while delivering.entry < entries.count {
                guard budget > 0 else { return false }
                let (id, isIn) = entries[delivering.entry]
                delivering.entry += 1
                guard isIn, let places = wanted(audience, by: id, at: delivering.revision) else {
                    budget -= 1
                    continue
                }
                budget -= audience.cost
                watchers[id]?.progress = .synced(from: delivering.revision.next)
                report(id, delivering.revision, audience.changes, places)
            }
            delivering.audience += 1
            delivering.entry = 0
        }
        return true
    }

    /// The changes that a watcher still has to receive; nil for none. It may have been removed or have read on by itself since the delivery started.
    @inline(__always)
    private func wanted(_ audience: DeliveryInProgress.Audience, by id: WatcherID, at revision: Revision) -> [Int]? {
        guard case .synced(let from) = watchers[id]?.progress, from <= revision,
            let (puts, deletes) = watchers[id].map({ ($0.interest.wantsPuts, $0.interest.wantsDeletes) })
        else { return nil }
        if puts, deletes { return audience.places }
        let places = audience.places.filter { audience.changes[$0].kind == .put ? puts : deletes }
        return places.isEmpty ? nil : places
    }
}
