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
        switch worker.draw(below: 5) {
        case 0, 1: try await listAndWatch(range, scope, window, worker)
        case 2, 3: try await keepCache(of: range, scope, window, worker)
        default:
            try await worker.client.barrier("library-barrier").waitUntilOpen()
            worker.expect(in: window, "a wait at a barrier ends") { _ in window.lacks(Array("library-barrier".utf8)) }
        }
    }

    private func listAndWatch(_ range: KeyRange, _ scope: ClientScope, _ window: Window, _ worker: Worker) async throws
    {
        try await scope.client.withListAndWatch(of: scope.relative(range)) { listed, changes in
            var after = listed.revision.number
            worker.expect(in: window, "a list before a watch has \(listed.content.map(\.key)) at \(after)") {
                $0.keys.messages(in: range, at: after) == listed.content.map(scope.absolute)
            }
            for try await batch in changes {
                worker.expect(.watchGap, in: window, "a watch has \(batch.events.map(\.key)) after \(after)") {
                    $0.keys.events(in: range, after: after, through: batch.revision.number)
                        == batch.events.map(scope.absolute)
                }
                after = max(after, batch.revision.number)
            }
        }
    }

    /// The listener gets each change once and in order, unless some were compacted.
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
