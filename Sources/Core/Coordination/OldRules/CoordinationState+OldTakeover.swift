internal import MVCC
internal import OldRules

extension CoordinationState {
    /// Below ``OldFeature/takeoverHistory``.
    mutating func takeOverAtLevel4(_ whole: StoreView, _ complete: Revision) {
        let leased = whole.leasedKeys()
        let ended = leased.leases.flatMap { leased.keys(of: $0) }.sorted(by: KeyRange.precedes)
        let raised = Revision(complete.number + RevisionJumps.restoreRaiseMin)
        replaceStore(with: VersionedStore(goingOnFrom: whole, at: raised, deleting: ended).view)
        // The source's counters are not mirrored. They rise more slowly than by 2⁴⁰, and each restore has raised them with the revision.
        let floor =
            UInt64(raised.number + RevisionJumps.restoreRaiseMin) / UInt64(RevisionJumps.restoreRaiseMin)
            * UInt64(RevisionJumps.restoreRaiseMin)
        leases = LeaseTable(grants: max(leases.grants, floor))
        operations.issued = max(operations.issued, floor)
        buildIndexes()
    }

    /// Below ``OldFeature/takeoverKeepsRevisions`` a further revision undoes the one after `complete`.
    func withOldValues(of complete: Revision, _ view: StoreView) -> StoreView {
        var (deleted, restored): ([[UInt8]], [PutOperation]) = ([], [])
        let changed = [[1], SystemKeyspace.prefix].flatMap { view.changedKeys(at: complete.next, ofKeysLike: $0) }
        for key in Set(changed).sorted(by: KeyRange.precedes) {
            let before = view.versions(of: key, through: complete, atMost: 1).first
            if let before, before.version != 0, before.lease == .none {
                restored.append(PutOperation(key: key, value: before.value))
            } else {
                deleted.append(key)
            }
        }
        var (store, unlimited) = (VersionedStore(view), Int.max)
        _ = store.delete(deleted, putting: restored, budget: &unlimited)
        return store.view
    }
}

extension CoordinationState {
    func allows(_ feature: OldFeature) -> Bool { featureLevel >= feature.level }
}
