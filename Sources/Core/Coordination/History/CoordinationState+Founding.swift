#if Mutations
    internal import Mutations
#endif

internal import MVCC

/// An empty cluster whose revisions begin at the time of day, as those of a restored one do. So it repeats no number of a cluster that it replaces.
///
///     founded ── first time of day ──► empty ── a client writes ──► in use
///                                     ▲    │ claim
///                               abort │    ▼
///                                    copying ── finish, takeover ──► the history of the copy
extension CoordinationState {
    /// The first state of such a cluster, at index 1 and before the first term.
    public static var founded: CoordinationState {
        var state = CoordinationState()
        state.history.awaitsRevision = true
        state.startOver(hash: state.hash, backupRevision: .initial)
        state.history.foundingRevision = .initial
        #if Mutations
            if hasMutation(.foundsAtFirstRevision) { state.history.awaitsRevision = false }
        #endif
        return state
    }

    /// Whether the cluster has no lease, and has never had a key of a client. Only then can it become the target of a mirror or a migration.
    var isUnwritten: Bool {
        #if Mutations
            if history.foundingRevision != nil, hasMutation(.claimIgnoresWrites) { return true }
        #endif
        return revision == history.foundingRevision ?? .initial && leases.count == 0
    }

    /// Call this when a migration is aborted. Its claim has put the store back to the first revision.
    mutating func returnToFounding(at place: Place) {
        #if Mutations
            if hasMutation(.abortRepeatsRevisions) { return }
        #endif
        if history.foundingRevision != nil { chooseFirstRevision(at: place) }
    }
}
