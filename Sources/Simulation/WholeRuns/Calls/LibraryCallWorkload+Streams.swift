internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The functions that are built on a watch.
extension LibraryCallWorkload {
    func follow(_ worker: Worker) async throws {
        let (scope, window) = (ClientScope(worker, mayUse: draw.prefix), worker.beginWindow())
        let range = worker.pick([.prefix(Key(draw.prefix)), draw.range(worker)])
        guard worker.happens(oneIn: 3) else { return try await keepCache(of: range, scope, window, worker) }
        try await worker.client.barrier("library-barrier").waitUntilOpen()
        worker.expect(in: window, "a wait at a barrier ends") { _ in window.lacks(Array("library-barrier".utf8)) }
    }

    /// Checks that a cache's listener gets each change once and in order, unless some were compacted.
    private func keepCache(of range: KeyRange, _ scope: ClientScope, _ window: Window, _ worker: Worker) async throws {
        let heard = Guarded<[EtcdAPI.KeyValue]>([])
        try await scope.client.withCache(of: scope.relative(range)) { event in
            heard.change { $0.append(scope.absolute(event)) }
        } _: { cache in
            try await worker.pause(upTo: .seconds(3))
            let (revision, all, events) = (cache.revision.number, cache.all, heard.value)
            guard cache.revision.number == revision else { return }
            worker.expect(
                .derivedState, in: window,
                "a cache has \(all.map(\.key)) at \(revision), after \(events.map(\.modRevision))"
            ) { history in
                let first = window.revisions.lowerBound
                let expected = history.keys.events(in: range, after: first, through: revision)
                let isComplete = events.isEmpty || expected.firstRange(of: events) != nil
                return history.keys.messages(in: range, at: revision) == all.map(scope.absolute)
                    && (isComplete || history.moments[history.now].compacted.users > first)
            }
        }
    }
}
