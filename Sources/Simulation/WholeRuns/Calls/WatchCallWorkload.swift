internal import EtcdAPI
internal import Holdfast
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Each process keeps a watch and a cache for long, over compactions and restores. What they have delivered must be a state of the model.
///
/// Most revisions change several keys, so that members send them in fragments in runs with small slices.
final class WatchCallWorkload: ModelWorkload {
    /// Returns what a reader lacks after the faults.
    private typealias Reader = @Sendable (_ goal: Int64) -> String?

    private let host: WorkloadHost
    private let draw = CallParameters(prefix: "watched/", hasEmptyName: true)
    private let cursor: HistoryCursor
    private let readers = Guarded<[Int: Reader]>([:])
    private let lastReader = Guarded(0)
    /// The revision of the store when the faults had ended.
    private let goal = Guarded<Int64?>(nil)

    init(_ host: WorkloadHost) { (self.host, cursor) = (host, HistoryCursor(host)) }

    func work(_ worker: Worker) async throws {
        try await together([
            { try await worker.makeCalls(every: .seconds(1)) { try await self.write(worker) } },
            {
                try await worker.keepCalling {
                    try await worker.runShift(upTo: .seconds(60)) { try await self.watch(worker) }
                }
            },
            {
                try await worker.keepCalling {
                    try await worker.runShift(upTo: worker.pick([.seconds(4), .seconds(60)])) {
                        try await self.keepCache(worker)
                    }
                }
            },
        ])
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        guard let last = cursor.advance(client)?.keys.last else { return nil }
        let revision = goal.change { goal in
            goal = goal ?? last
            return goal ?? last
        }
        func findings() -> [String] { readers.value.sorted { $0.key < $1.key }.compactMap { $0.value(revision) } }
        guard !findings().isEmpty else { return nil }
        // Gives the watches time to respond to the progress request that was just sent.
        try await client.clock.sleep(for: .seconds(1))
        return findings().first.map { (.goesOn, $0) }
    }

    /// Writes some keys, and now and then compacts revisions that a reader may not have yet.
    private func write(_ worker: Worker) async throws {
        let keys = Set((0..<worker.pick([1, 3, 6])).map { _ in draw.key(worker) }).sorted()
        let outcome = try await worker.client.transaction {
            $0.then {
                for key in keys {
                    if worker.happens(oneIn: 3) { $0.delete(.key(key)) } else { $0.put(key, draw.mark()) }
                }
            }
        }
        guard case .succeeded(let revision, _) = outcome, worker.happens(oneIn: 25) else { return }
        try await worker.root.compact(to: revision)
    }

    private func drawRange(_ worker: Worker) -> KeyRange {
        let key = Key(draw.key(worker))
        return worker.happens(oneIn: 4) ? worker.pick([.key(key), .prefix(key)]) : .prefix(Key(draw.prefix))
    }

    private func register(_ reader: @escaping Reader, during body: () async throws -> Void) async throws {
        let number = lastReader.next()
        readers.change { $0[number] = reader }
        defer { readers.change { $0[number] = nil } }
        try await body()
    }

    private func check(
        _ found: [EtcdAPI.KeyValue], in range: KeyRange, at revision: Int64, of reader: String, _ worker: Worker
    ) {
        guard cursor.advance(worker.client) != nil, !cursor.hasHad(found, in: range, at: revision) else { return }
        host.violate(.derivedState, "\(reader) of \(range) has \(found.map(brief)) at revision \(revision)")
    }

    private func watch(_ worker: Worker) async throws {
        let (scope, range, window) = (ClientScope(worker, mayUse: draw.prefix), drawRange(worker), worker.beginWindow())
        do {
            try await scope.client.withListAndWatch(of: scope.relative(range)) { listed, changes in
                var copy = Dictionary(listed.content.map { ($0.key, scope.absolute($0)) }) { $1 }
                let reached = Guarded(listed.revision.number)
                check(listed.content.map(scope.absolute), in: range, at: reached.value, of: "a list", worker)
                let reader: Reader = { goal in
                    guard reached.value < goal else { return nil }
                    changes.requestProgress()
                    return "a watch of \(worker.name) has reached revision \(reached.value), and not \(goal)"
                }
                try await register(reader) {
                    for try await batch in changes {
                        let (after, end) = (reached.value, batch.revision.number)
                        worker.expect(.watchGap, in: window, "a watch has \(batch.events.map(\.key)) after \(after)") {
                            end >= after
                                && $0.keys.events(in: range, after: after, through: end)
                                    == batch.events.map(scope.absolute)
                        }
                        for event in batch.events { copy[event.key] = event.written.map(scope.absolute) }
                        reached.change { $0 = end }
                        check(copy.sorted { $0.key < $1.key }.map(\.value), in: range, at: end, of: "a watch", worker)
                        guard !host.isStopping, worker.happens(oneIn: 12) else { continue }
                        if worker.happens(oneIn: 2) { changes.requestProgress() }
                        try await worker.pause(upTo: .seconds(1))
                    }
                }
            }
        } catch let error as HoldfastError where error.code == .compacted {
            worker.expect(.watchGap, in: window, "a watch ends: \(error)") {
                $0.moments[$0.now].compacted.users > window.revisions.lowerBound
            }
        }
    }

    /// All caches of a process use one file, whatever their ranges and prefixes.
    private func keepCache(_ worker: Worker) async throws {
        let (scope, range) = (ClientScope(worker, mayUse: draw.prefix), drawRange(worker))
        let (reported, path) = (Guarded<[Key: Holdfast.KeyValue?]>([:]), worker.happens(oneIn: 3) ? nil : "/watched")
        do {
            try await scope.client.withCache(of: scope.relative(range), savedIn: path) { event in
                reported.change { _ = $0.updateValue(event.written, forKey: event.key) }
            } _: { [self] cache in
                let reader: Reader = { _ in
                    guard cache.isFromFile || cache.age > .seconds(15) else { return nil }
                    return "a cache of \(worker.name) has the age \(cache.age) at revision \(cache.revision)"
                }
                try await register(reader) { try await use(cache, of: range, scope, reported, worker) }
            }
        } catch let error as HoldfastError where !Task.isCancelled && !error.isPassing {
            host.violate(.goesOn, "a cache of \(worker.name) ends: \(error)")
            throw error
        }
    }

    /// The first keys of a cache and the events of its listener together must give its keys, also after it has read all of them again.
    private func use(
        _ cache: KeyCache, of range: KeyRange, _ scope: ClientScope, _ reported: Guarded<[Key: Holdfast.KeyValue?]>,
        _ worker: Worker
    ) async throws {
        let first = Dictionary(cache.all.map { ($0.key, Optional($0)) }) { $1 }
        var before: (revision: Revision, pauses: Int)?
        while true {
            let (revision, all) = (cache.revision, cache.all)
            check(all.map(scope.absolute), in: range, at: revision.number, of: "a cache", worker)
            // The listener is called after the cache has changed.
            if let before, before == (revision, host.pausesOfCaller) {
                let derived = first.merging(reported.value) { $1 }.values.compactMap(\.self).sorted { $0.key < $1.key }
                if derived != all || all.contains(where: { cache[$0.key] != $0 }) {
                    host.violate(.derivedState, "a cache has \(all.map(\.key)), and its listener \(derived.map(\.key))")
                }
            }
            before = (revision, host.pausesOfCaller)
            try await worker.client.clock.sleep(for: .milliseconds(300))
        }
    }
}

extension WatchEvent {
    /// The key-value pair of a put; nil for a deletion.
    var written: Holdfast.KeyValue? { if case .put(let written, _) = self { written } else { nil } }
}
