#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC

/// Checks that the first site still has the history from which the copy is.
extension MirrorCopy {
    /// Expects the history of the copy, or the one that continues it after a planned move.
    func expectHistory(of copy: MigrationResponse) async throws {
        (history, bookmark) = (copy.sourceHistory, TimeRequest.bookmark(copy.sourceBookmark, of: copy.sourceHistory))
        guard let time = try await source.timeAndHistory(since: bookmark),
            time.continues(history, through: max(copy.revision, copy.sourceRevision))
        else { return }
        guard time.history != 0 else { throw Self.historyIsUnnamed }
        history = time.history
    }

    private static let historyIsUnnamed = HoldfastError(
        .unavailable, .notApplied, "the first site does not name its history yet")

    /// A first site that was rebuilt with its usual flags has the same cluster ID, and soon the same revisions.
    func checkHistory() async throws {
        guard sourceTellsTime else { return }
        let response = try await source.timeAndHistory(since: bookmark)
        let time = response ?? TimeResponse()
        sourceTellsTime = response != nil
        (sourceMilliseconds, longestHoldMilliseconds) = (time.milliseconds, time.longestHoldMilliseconds)
        if history == 0 { history = time.history }
        if time.setBack, [time.history, time.previousHistory].contains(history) { try await endAtLostData() }
        guard time.history != history else {
            for watch in followed { try await watch.checkDelivered(before: time) }
            return bookmark = time.bookmark
        }
        #if Mutations
            if hasMutation(.mirrorIgnoresHistory) { return }
        #endif
        guard time.history != 0 || !sourceTellsTime else { throw Self.historyIsUnnamed }
        // The next attempt finds out whether the copy is ahead of the move.
        if attempt != 0, time.previousHistory == history {
            throw HoldfastError(.unavailable, .notApplied, "the first site was moved")
        }
        throw MirrorError.sourceWasRebuilt
    }

    /// All that shows a rebuilt site which names no history.
    @discardableResult
    func checkPosition() async throws -> (cluster: UInt64, revision: MVCC.Revision) {
        let now = try await position()
        guard now.cluster == sourceID else {
            if history != 0,
                try await source.timeAndHistory(since: TimeRequest.bookmark(bookmark, of: history))?.previousHistory
                    == history
            {
                try await checkHistory()
            }
            throw MirrorError("another cluster now responds at --from")
        }
        guard now.revision < complete else { return now }
        try await checkHistory()
        try await endAtLostData()
    }

    private func endAtLostData() async throws -> Never {
        // No cluster has this history, so later runs find that it differs, also once the revisions have caught up.
        history = .max
        if attempt != 0 { try await report() }
        throw MirrorError.sourceWentBack
    }

    func position() async throws -> (cluster: UInt64, revision: MVCC.Revision) {
        var request = RangeRequest(key: prefix.isEmpty ? [0] : prefix)
        request.countOnly = true
        let response: RangeResponse = try await source.ask(.kvRange, request)
        return (response.header?.clusterID ?? 0, MVCC.Revision(response.header?.revision ?? 0))
    }
}
