#if Mutations
    internal import Mutations
#endif

internal import MVCC

/// Begins a history whose revisions, and so its fencing tokens, are higher than those of all earlier histories of the same data.
///
/// A history cannot know the others that began with the same backup. So it starts at the number of microseconds since 1970: no cluster
/// makes a million revisions a second, and the numbers stay below 2⁵³ until the year 2255.
extension CoordinationState {
    /// Revisions from here on were chosen by the time of day, which has been higher since 2005.
    static let timedRevisionsMin: Int64 = 1 << 50
    /// A clock that is further ahead is wrong.
    private static let timedRevisionsMax: Int64 = 7 << 50

    /// By how much a revision is raised before the time of day is known. One that is a time already must not overtake the clock.
    static func firstRaise(of revision: Revision) -> Int64 {
        revision.number < timedRevisionsMin - restoreRaiseMin ? restoreRaiseMin : 1
    }

    mutating func apply(_ timeOfDay: TimeOfDay, at place: Place, about payload: ArraySlice<UInt8>) -> ApplyProgress {
        history.epoch = timeOfDay.epoch
        if history.id == 0 { history.id = timeOfDay.random }
        if history.awaitsRevision { chooseFirstRevision(at: place) }
        return finish(.stamp, at: place, about: payload)
    }

    /// Also raises the other numbers that must not repeat: generations of leases, client IDs and offsets of topics.
    mutating func chooseFirstRevision(at place: Place) {
        history.awaitsRevision = false
        var first = Int64((history.unixNanoseconds(at: time(at: place)) ?? 0) / 1_000)
        #if Mutations
            if hasMutation(.restoresToFixedRevision) { first = 0 }
        #endif
        if first <= revision.number || first > Self.timedRevisionsMax {
            first = min(revision.number + Self.restoreRaiseMin, VersionedStore.revisionMax)
        }
        guard first > revision.number else { return }
        let floor = TopicEnd.floor(from: Revision(first), after: view)
        replaceStore(with: VersionedStore(goingOnFrom: view, at: Revision(first), deleting: [], putting: [floor]).view)
        func raised(_ counter: UInt64) -> UInt64 {
            counter < first ? UInt64(first) : min(counter, Self.grantsMax) + UInt64(Self.restoreRaiseMin)
        }
        leases.raiseGrants(to: raised(leases.grants))
        operations.issued = raised(operations.issued)
    }

    /// A store that goes on at a later revision, at which these keys are deleted as at the end of their leases.
    func store(goingOnFrom view: StoreView, at revision: Revision, ending keys: [[UInt8]], time: UInt64)
        -> VersionedStore
    {
        let before = VersionedStore(goingOnFrom: view, at: Revision(revision.number - 1), deleting: []).view
        var puts = registryView(of: before, time: time).aftermath(of: keys.filter(SystemKeyspace.contains))
        #if Mutations
            if !puts.isEmpty, hasMutation(.recoverySkipsLockDelays) { puts = [] }
        #endif
        return VersionedStore(goingOnFrom: before, at: revision, deleting: keys, putting: puts)
    }

    /// The view with later ends of lock delays, reservations and quarantines, for a cluster whose time is `ahead` of that at which they were set.
    func postponing(_ view: StoreView, endsAfter time: UInt64, by ahead: UInt64) -> StoreView {
        let registry = registryView(of: view, time: time)
        var (deleted, puts): ([[UInt8]], [PutOperation]) = ([], registry.delays(postponedBy: ahead))
        for operation in registry.claimEnds(postponedBy: ahead) {
            if case .put(let put) = operation { puts.append(put) }
            if case .deleteRange(let deletion) = operation { deleted.append(deletion.range.key) }
        }
        var (store, unlimited) = (VersionedStore(view), Int.max)
        _ = store.delete(deleted.sorted(by: KeyRange.precedes), putting: puts, budget: &unlimited)
        return store.view
    }

    private func registryView(of view: StoreView, time: UInt64) -> RegistryView {
        RegistryView(
            store: view, leases: leases, time: time, user: UserName(""), operation: nil, featureLevel: featureLevel)
    }
}
