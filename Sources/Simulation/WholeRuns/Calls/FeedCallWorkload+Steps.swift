internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Reads a feed step by step, and retries each commit until it has a result. So a commit is the first request after
/// each restore.
extension FeedCallWorkload {
    func read(_ reader: Reader, batchesPerCommit: Int) async throws {
        let (worker, window) = (reader.worker, reader.worker.beginWindow())
        if worker.happens(oneIn: 4) { try await checkPosition(of: reader) }
        do {
            try await reader.feed.withChanges { try await read($0, batchesPerCommit, reader, window) }
        } catch let error as HoldfastError where error.code == .snapshotNeeded {
            worker.expect(.derivedState, in: window, "the feed of \(worker.name) ends: \(error)") { history in
                let compacted = history.moments[history.now].compacted.users
                return history.keys.first > 1 || reader.positions(window).contains { $0.map { $0 < compacted } ?? true }
            }
            try await restart(reader)
        }
    }

    private func checkPosition(of reader: Reader) async throws {
        let (worker, window) = (reader.worker, reader.worker.beginWindow())
        let position = try await reader.feed.position()?.number
        let listed = try await reader.scope.client.changeFeeds().first { $0.name == reader.feed.name }
        worker.expect(in: window, "a feed has the position \(position as Any), and is listed as \(listed as Any)") {
            history in
            let stored = reader.positions(window)
            // A position from before a recovery may be of another history.
            let isKnown =
                stored.contains(position) || (position == nil && stored.contains { $0 ?? 0 < history.keys.first })
            return isKnown && listed?.range ?? FeedHistory.source == FeedHistory.source
                && zip(window.revisions, stored).contains { revision, stored in
                    stored == listed?.position.number && listed?.lag == stored.map { max(0, revision - $0) }
                }
        }
    }

    private func read(_ changes: FeedChanges, _ batchesPerCommit: Int, _ reader: Reader, _ window: Window) async throws
    {
        let (worker, scope) = (reader.worker, reader.scope)
        // A delayed commit of an earlier reader may have been applied meanwhile.
        var starts = Set(reader.positions(window).compactMap(\.self))
        var (events, commits) = ([WatchEvent](), 0)
        // Each batch is read with a new iterator.
        while let batch = try await changes.first(where: { _ in true }) {
            let (end, origin) = (batch.revision.number, window.history?.keys)
            worker.expect(
                .derivedState, in: window, "a feed has \(batch.events.map(\.revision)) after one of \(starts.sorted())"
            ) { history in
                (batch.events.count <= host.sliceMax || Set(batch.events.map(\.revision)).count == 1)
                    && starts.contains {
                        $0 < history.keys.first
                            || history.keys.events(in: FeedHistory.source, after: $0, through: end)
                                == batch.events.map(scope.absolute)
                    }
            }
            (starts, events) = ([end], events + batch.events)
            if worker.happens(oneIn: 5) { try await worker.pause(upTo: .seconds(2)) }
            guard worker.happens(oneIn: batchesPerCommit) else { continue }
            do {
                try await worker.retryInOutage { try await changes.commit(batch) { reader.apply(events, to: &$0) } }
            } catch let error as HoldfastError where error.code == .conflict {
                worker.expect(.derivedState, in: window, "commit \(commits + 1) of a feed has a conflict") { history in
                    let key = FeedHistory.positionKey(of: reader.name)
                    return Set(window.revisions.map { history.keys[key, at: $0]?.modified }).count > commits + 1
                }
                throw error
            }
            (events, commits) = ([], commits + 1)
            checkCommit(through: end, from: origin, reader, window)
            guard worker.happens(oneIn: 10), (try? await changes.commit(batch)) != nil else { continue }
            host.violate(.derivedState, "a feed commits revision \(end) twice")
        }
    }

    private func restart(_ reader: Reader) async throws {
        let (worker, window) = (reader.worker, reader.worker.beginWindow())
        let snapshot = try await reader.feed.snapshot()
        var found: [Holdfast.KeyValue] = []
        for try await page in snapshot.keys { found += page }
        let (revision, origin) = (snapshot.keys.revision.number, window.history?.keys)
        worker.expect(.derivedState, in: window, "the snapshot of a feed has \(found.count) keys at \(revision)") {
            window.revisions.contains(revision)
                && $0.keys.messages(in: FeedHistory.source, at: revision) == found.map(reader.scope.absolute)
        }
        try await worker.retryInOutage {
            try await reader.feed.commit(snapshot) { reader.replaceCopy(with: found, in: &$0) }
        }
        checkCommit(through: revision, from: origin, reader, window)
    }

    /// Checks that the commit is in the log, and that a recovered cluster accepted it only if it has all changes up to
    /// `end`.
    private func checkCommit(through end: Int64, from origin: KeyVersions?, _ reader: Reader, _ window: Window) {
        reader.worker.expect(.derivedState, in: window, "a feed has committed \(end)") { _ in
            reader.positions(window).contains(end)
        }
        // A restore that raises the revisions accepts the commit. The position then names the old history, so the copy
        // is rebuilt.
        guard let keys = model.advance(reader.worker.client)?.keys, let old = origin, keys !== old,
            keys.first <= old.last,
            let stored = keys[FeedHistory.positionKey(of: reader.name), at: keys.last],
            stored.modified.number > keys.first, FeedPosition.revision(in: stored.value) == end
        else { return }
        let kept = keys.messages(in: FeedHistory.source, at: keys.first)
        guard
            !stride(from: end, through: old.last, by: 1).contains(where: {
                old.messages(in: FeedHistory.source, at: $0) == kept
            })
        else { return }
        host.violate(
            .derivedState, "the feed of \(reader.name) has committed revision \(end), which its cluster has lost")
    }
}
