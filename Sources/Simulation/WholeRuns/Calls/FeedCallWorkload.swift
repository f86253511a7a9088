internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Each client has a feed of its own on the same keys, which it reads now and then. So the feeds are at different positions.
final class FeedCallWorkload: ModelWorkload {
    /// The keys of their positions begin with this.
    static let positions = FeedPosition.prefix + Array("fed/".utf8)

    private let draw = CallParameters(prefix: "fed/")
    private var range: Holdfast.KeyRange { .prefix("fed/a") }

    init(_ host: WorkloadHost) {}

    func work(_ worker: Worker) async throws {
        try await together([
            { try await worker.makeCalls(every: .milliseconds(700)) { try await self.write(worker) } },
            {
                try await worker.makeCalls(every: .seconds(2)) {
                    try await worker.runShift(upTo: .seconds(2)) { try await self.read(worker) }
                }
            },
        ])
    }

    private func write(_ worker: Worker) async throws {
        let keys = Set((0..<worker.pick([1, 1, 3])).map { _ in draw.key(worker) }).sorted()
        _ = try await worker.client.transaction {
            $0.then { operations in
                for key in keys {
                    if worker.happens(oneIn: 3) {
                        operations.delete(.key(key))
                    } else {
                        operations.put(key, draw.mark())
                    }
                }
            }
        }
    }

    private func read(_ worker: Worker) async throws {
        let (scope, window) = (ClientScope(worker, mayUse: draw.prefix), worker.beginWindow())
        let name = scope.relative(Array((draw.prefix + worker.name).utf8)).description
        let feed = scope.client.changeFeed(name, of: scope.relative(range))
        do {
            try await feed.withChanges { try await follow($0, scope, window, worker) }
        } catch let error as HoldfastError where error.code == .snapshotNeeded {
            worker.expect(.derivedState, in: window, "the feed of \(worker.name) ends: \(error)") { history in
                let compacted = history.moments[history.now].compacted.users
                return history.keys.first > 1
                    || positions(window, worker).contains { $0.map { $0 < compacted } ?? true }
            }
            try await restart(feed, scope, worker)
        }
    }

    private func follow(_ changes: FeedChanges, _ scope: ClientScope, _ window: Window, _ worker: Worker) async throws {
        // A commit of an earlier shift may have arrived meanwhile.
        var starts = Set(positions(window, worker).compactMap(\.self))
        let derived = Array("\(draw.prefix)z/\(worker.name)".utf8)
        // Each batch is read with a new iterator.
        while let batch = try await changes.first(where: { _ in true }) {
            let end = batch.revision.number
            worker.expect(
                .derivedState, in: window, "a feed has \(batch.events.map(\.revision)) after one of \(starts.sorted())"
            ) { history in
                starts.contains {
                    $0 < history.keys.first
                        || history.keys.events(in: range, after: $0, through: end) == batch.events.map(scope.absolute)
                }
            }
            starts = [end]
            guard !worker.happens(oneIn: 3) else { continue }
            try await changes.commit(batch) { $0.put(scope.relative(derived), Value("\(end)")) }
            worker.expect(.derivedState, in: window, "a feed has committed \(end)") { history in
                zip(window.revisions, positions(window, worker)).first { $1 == end }.map { revision, _ in
                    history.keys[derived, at: revision]?.value.string == "\(end)"
                } == true
            }
        }
    }

    private func restart(_ feed: ChangeFeed, _ scope: ClientScope, _ worker: Worker) async throws {
        let (window, snapshot) = (worker.beginWindow(), try await feed.snapshot())
        var found: [EtcdAPI.KeyValue] = []
        for try await page in snapshot.keys { found += page.map(scope.absolute) }
        try await feed.commit(snapshot)
        let revision = snapshot.keys.revision.number
        worker.expect(.derivedState, in: window, "the snapshot of a feed has \(found.count) keys at \(revision)") {
            $0.keys.messages(in: range, at: revision) == found && positions(window, worker).contains(revision)
        }
    }

    /// At each revision of the window.
    private func positions(_ window: Window, _ worker: Worker) -> [Int64?] {
        let (keys, key) = (window.history?.keys, Self.positions + worker.name.utf8)
        return window.revisions.map { keys?[key, at: $0].flatMap { FeedPosition.revision(in: $0.value) } }
    }
}
