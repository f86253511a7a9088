internal import MVCC
internal import OldRules

/// Begins a history whose revisions, and so its fencing tokens, are higher than those of all earlier histories of the same data.
///
/// A history cannot know the others that began with the same backup. So it starts at the number of microseconds since 1970: no cluster
/// makes a million revisions a second, and the numbers stay below 2⁵³ until the year 2255.
extension CoordinationState {
    /// A time of day above this is treated as a wrong clock.
    private static let timedRevisionsMax: Int64 = 7 << 50

    /// By how much a revision is raised before the time of day is known. A revision that was already derived from the
    /// time of day must not get ahead of the clock.
    static func firstRaise(of revision: Revision) -> Int64 {
        revision.number < RevisionJumps.timedRevisionsMin - RevisionJumps.restoreRaiseMin
            ? RevisionJumps.restoreRaiseMin : 1
    }

    mutating func apply(_ timeOfDay: TimeOfDay, at place: Place, about payload: ArraySlice<UInt8>) -> ApplyProgress {
        history.epoch = timeOfDay.epoch
        deadlines.noteTimeOfDay()
        // Only a new cluster gets a data ID. A restored one is recognised by its raised number of grants.
        if history.id == 0, leases.grants < RevisionJumps.restoreRaiseMin, migration == nil, allows(.dataID) {
            history.dataID = timeOfDay.random
        }
        if history.id == 0 { history.id = timeOfDay.random }
        beginTimeline(at: place, random: timeOfDay.random ^ timeOfDay.epoch)
        if history.awaitsRevision { chooseFirstRevision(at: place) }
        return finish(.stamp, at: place, about: payload)
    }

    mutating func beginTimeline(at place: Place, random: UInt64 = 0) {
        guard allows(.timelines), let now = history.unixNanoseconds(at: time(at: place)) else { return }
        // With a clock that is behind, a random step keeps two copies from choosing the same ID.
        let id = max(now, history.timelines.current &+ 1 &+ (random & 0xFF_FFFF), 1)
        history.timelines.append(Timelines.Timeline(id: id, index: place.index, term: place.term, revision: revision))
        // A client may have its ID from a timeline that was lost. Two clients with one ID would get each other's results.
        guard (1..<Self.grantsMax).contains(operations.issued), !history.awaitsRevision else { return }
        // After a restore the IDs are times, and must not overtake the clock.
        let isTime = operations.issued >= RevisionJumps.timedRevisionsMin && operations.issued < now / 1_000
        operations.issued = isTime ? now / 1_000 : operations.issued + (random & 0x3FFF_FFFF)
    }

    /// Also raises the other numbers that must not repeat: generations of leases, client IDs, the revision of users, offsets of topics and sequences.
    mutating func chooseFirstRevision(at place: Place) {
        history.awaitsRevision = false
        var first = Int64((history.unixNanoseconds(at: time(at: place)) ?? 0) / 1_000)
        if first <= revision.number || first > Self.timedRevisionsMax {
            first = min(revision.number + RevisionJumps.restoreRaiseMin, VersionedStore.revisionMax)
        }
        guard first > revision.number else { return }
        let floor = TopicEnd.floor(from: Revision(first), after: view, mayBeFromEtcd: allows(.offsetsAfterEtcd))
        replaceStore(with: VersionedStore(goingOnFrom: view, at: Revision(first), deleting: [], putting: [floor]).view)
        if history.foundingRevision != nil { history.foundingRevision = revision }
        func raised(_ counter: UInt64) -> UInt64 {
            counter < first ? UInt64(first) : min(counter, Self.grantsMax) + UInt64(RevisionJumps.restoreRaiseMin)
        }
        leases.raiseGrants(to: raised(leases.grants))
        operations.issued = raised(operations.issued)
        guard allows(.raisedAuthRevision) else { return }
        auth.revision = AuthRevision(raised(auth.revision.number))
        auth.outdateLogins()
    }
}
