internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Each process has a feed of its own on the same keys, which it reads now and then. So the feeds are at different positions.
/// All processes also follow one more feed. Each feed keeps a copy of the keys, which ``FeedHistory`` checks at every commit.
final class FeedCallWorkload: ModelWorkload {
    /// A feed that a process keeps for as long as it runs.
    struct Reader: Sendable {
        let name: String
        let worker: Worker
        let scope: ClientScope
        let feed: ChangeFeed

        init(_ name: String, _ worker: Worker) {
            (self.name, self.worker, scope) = (name, worker, ClientScope(worker, mayUse: "fed/"))
            feed = scope.client.changeFeed(
                scope.relative(Array("fed/\(name)".utf8)).description, of: scope.relative(FeedHistory.source))
        }

        func apply(_ events: [WatchEvent], to operations: inout Holdfast.Transaction.Operations) {
            for event in events {
                let key = scope.relative(FeedHistory.copyKey(scope.prefix + event.key.bytes, of: name))
                if let written = event.written {
                    operations.put(key, written.value)
                } else {
                    operations.delete(.key(key))
                }
            }
        }

        func replaceCopy(with found: [Holdfast.KeyValue], in operations: inout Holdfast.Transaction.Operations) {
            let absent = FeedCallWorkload.sourceKeys.map(scope.relative).filter { key in
                !found.contains { $0.key == key }
            }
            apply(
                absent.map { .deleted($0, at: .init(0), previous: nil) } + found.map { .put($0, previous: nil) },
                to: &operations)
            operations.put(scope.relative(FeedHistory.rebuildKey(of: name)), "")
        }

        /// The feed's stored position at each revision of the window.
        func positions(_ window: Window) -> [Int64?] {
            let (keys, key) = (window.history?.keys, FeedHistory.positionKey(of: name))
            return window.revisions.map { keys?[key, at: $0].flatMap { FeedPosition.revision(in: $0.value) } }
        }
    }

    /// The prefix of the keys that store the feeds' positions.
    static let positions = FeedPosition.prefix + Array("fed/".utf8)
    private static let sourceKeys = ["a", "a/", "a/b", "a0", "aa"].map { Array("fed/\($0)".utf8) }
    private static let shared = "shared"

    let host: WorkloadHost
    let model: FeedHistory
    private let draw = CallParameters(prefix: "fed/")
    /// Extra operations for each change, so that a commit has room for only one change, and revisions are split.
    private let extraOperations: Int

    init(_ host: WorkloadHost) {
        (self.host, model, extraOperations) = (host, FeedHistory(host), host.choose(below: 3) == 0 ? 65 : 0)
    }

    func work(_ worker: Worker) async throws {
        let (own, shared) = (Reader(worker.name, worker), Reader(Self.shared, worker))
        // A position that seldom moves is the same in a backup, so only the client can detect that a restore has lost a
        // batch.
        let batchesPerCommit = worker.pick([1, 2, 12])
        try await together([
            { try await worker.makeCalls(every: .seconds(1)) { try await self.write(shared) } },
            {
                try await worker.makeCalls(every: .seconds(2)) {
                    try await worker.runShift(upTo: worker.pick([.seconds(2), .seconds(2), .seconds(30)])) {
                        try await self.read(own, batchesPerCommit: batchesPerCommit)
                    }
                }
            },
            {
                try await worker.keepCalling {
                    try await worker.runShift(upTo: .seconds(30)) { try await self.follow(shared) }
                }
            },
        ])
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        guard let keys = model.advance(client)?.keys else { return nil }
        let end = FeedPosition(keys.last, start: [], end: [])
        let position = keys[FeedHistory.positionKey(of: Self.shared), at: keys.last]
        return position != nil && FeedHistory.isCopy(of: Self.shared, at: keys.last, end, keys)
            ? nil : (.derivedState, "the feed that all processes follow has not caught up: \(position.text)")
    }

    private func write(_ shared: Reader) async throws {
        let worker = shared.worker
        model.advance(worker.client)
        guard !worker.happens(oneIn: 60) else { return try await shared.feed.delete() }
        let keys = Set(
            (0..<worker.pick([1, 1, 3])).map { _ in Key(worker.pick(Self.sourceKeys + [Array("fed/b".utf8)])) })
        _ = try await worker.client.transaction {
            $0.then { operations in
                for key in keys.sorted() {
                    if worker.happens(oneIn: 3) {
                        operations.delete(.key(key))
                    } else {
                        operations.put(key, Value(draw.mark()))
                    }
                }
            }
        }
    }

    /// Follows the feed. The call may end only by a cancellation, or by an error of its closures.
    private func follow(_ reader: Reader) async throws {
        let worker = reader.worker
        func interrupt(oneIn count: Int, _ cancelSoon: () -> Void) throws {
            guard !host.isStopping, worker.happens(oneIn: count) else { return }
            guard worker.happens(oneIn: 3) else { return cancelSoon() }
            throw PlannedFailure()
        }
        do {
            try await worker.runCancellable { cancelSoon in
                try await reader.feed.follow(timeToLive: .seconds(4)) { pages in
                    try await rebuild(from: pages, reader)
                    try interrupt(oneIn: 4, cancelSoon)
                } apply: { batch, operations in
                    try interrupt(oneIn: 15, cancelSoon)
                    reader.apply(batch.events, to: &operations)
                    for number in 0..<extraOperations * batch.events.count {
                        operations.delete(.key(reader.scope.relative(Array("fed/x/\(number)".utf8))))
                    }
                }
            }
        } catch let error as HoldfastError where error.kind != .cancelled && error.kind != .lost && !error.isPassing {
            if !Task.isCancelled { host.violate(.goesOn, "the feed of \(worker.name) ends: \(error)") }
            throw error
        }
    }

    /// Replaces the whole copy. The transaction's condition keeps a write that has timed out from replacing it later.
    private func rebuild(from pages: KeyPages, _ reader: Reader) async throws {
        let (client, key) = (reader.scope.client, reader.scope.relative(FeedHistory.rebuildKey(of: reader.name)))
        let last = try await client.get(key).content?.modified ?? .init(0)
        var found: [Holdfast.KeyValue] = []
        for try await page in pages { found += page }
        let outcome = try await client.transaction {
            $0.when(.revision(key, equals: last))
            $0.then { reader.replaceCopy(with: found, in: &$0) }
        }
        guard outcome.isSuccess else { throw HoldfastError(.conflict, .notApplied, "an earlier rebuild has arrived") }
    }
}
