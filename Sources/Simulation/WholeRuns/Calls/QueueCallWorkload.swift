internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Each process keeps one queue, to which it adds items in every way, and from which it takes them. Each result is compared with the model.
final class QueueCallWorkload: ModelWorkload {
    /// What one process keeps for as long as it runs.
    struct Program: Sendable {
        let worker: Worker
        let scope: ClientScope
        let queue: WorkQueue
        let warnings: Guarded<[[String: String]]>

        func key(_ name: String) -> Key { scope.relative(Array("work/\(name)".utf8)) }
    }

    let host: WorkloadHost
    let model: QueueHistory
    /// The number of closures that wait for their cancellation, because their item is lost.
    let evicted = Guarded(0)
    private let draw = CallParameters(prefix: "work/")
    private let hasOwnIDs: Bool

    init(_ host: WorkloadHost) {
        (self.host, hasOwnIDs) = (host, host.choose(below: 2) == 0)
        model = QueueHistory(attemptsMax: 1 + host.choose(below: 4), host)
    }

    func work(_ worker: Worker) async throws {
        try await worker.withObservedClient { client, warnings in
            let scope = ClientScope(worker, mayUse: draw.prefix, of: client)
            let queue = scope.client.queue(scope.relative(Array(QueueHistory.name.utf8)))
            let program = Program(
                worker: worker, scope: scope, queue: hasOwnIDs ? queue.withOwnIDs() : queue, warnings: warnings)
            try await together([
                { try await worker.makeCalls(every: .seconds(2)) { try await self.produce(program) } },
                { try await worker.makeCalls(every: .seconds(3)) { try await self.inspect(program) } },
                { try await self.consume(program) },
            ])
        }
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        guard let keys = model.advance(client)?.keys else { return nil }
        draw.checkUnapplied(client, host)
        guard evicted.value == 0 else { return (.itemsOnce, "a closure whose item is lost is not cancelled") }
        let open = [QueueHistory.items, QueueHistory.taken].flatMap { keys.list(.prefix($0), at: keys.last) }
        let orphans = keys.list(.prefix(QueueHistory.attempts), at: keys.last).filter {
            keys[QueueHistory.failed + $0.key.dropFirst(QueueHistory.attempts.count), at: keys.last] == nil
        }
        return (open + orphans).first.map { (.itemsDone, "\($0.text) is left") }
    }

    /// A call with a request ID is made twice, whatever its first result is.
    private func produce(_ program: Program) async throws {
        let (worker, client, queue) = (program.worker, program.scope.client, program.queue)
        let values = (0..<worker.pick([1, 1, 2, 3])).map { _ in Value(draw.mark()) }
        let (kind, window) = (worker.draw(below: hasOwnIDs ? 7 : 5), worker.beginWindow())
        let id = kind == 1 || kind == 2 ? RequestID(draw.mark()) : nil
        let (added, key) = (kind < 2 || kind > 4 ? [values[0]] : values, program.key("q/o\(worker.draw(below: 2))"))
        var outcomes: [HoldfastError.Outcome?] = []
        for _ in 0..<(id == nil ? 1 : 2) {
            do {
                try await worker.mayCancel {
                    switch (kind, id) {
                    case (0, _): try await queue.put(values[0])
                    case (1, let id?): try await queue.put(values[0], id: id)
                    case (2, _), (3, _):
                        _ = try await client.transaction(id: id) {
                            $0.then { for value in values { $0.put(value, into: queue) } }
                        }
                    case (4, _):
                        try await client.transaction(attempts: 1) { for value in values { $0.put(value, into: queue) } }
                    default: try await client.put(key, values[0])
                    }
                }
                outcomes.append(nil)
            } catch let error as HoldfastError {
                // The first call may have changed nothing, but the second has the same contents, so a mismatch is
                // wrong.
                if error.code == .requestMismatch, window.history != nil {
                    host.violate(.once, "a repeated addition of items fails: \(error)")
                }
                outcomes.append(error.outcome)
            }
        }
        if outcomes == [.notApplied] { draw.forbid(added.map(\.description).joined()) }
        worker.expect(.itemsOnce, in: window, "adding \(added) in way \(kind) has the outcomes \(outcomes)") {
            history in
            let puts = window.revisions.map(history.keys.changes).filter { changes in
                !changes.contains { $0.current.key.starts(with: QueueHistory.failed) }
            }.joined().filter { $0.current.key.starts(with: QueueHistory.items) }.map { Value($0.current.value) }
            let own = puts.filter(added.contains)
            return own.count == added.count && Set(own) == Set(added) || (own.isEmpty && !outcomes.contains(nil))
        }
    }

    private func inspect(_ program: Program) async throws {
        let (worker, window) = (program.worker, program.worker.beginWindow())
        guard worker.happens(oneIn: 3) else { return try await handleFailedItem(program) }
        guard worker.happens(oneIn: 2) else { return try await inspectAtMember(program) }
        let status = try await program.queue.status()
        worker.expect(in: window, "a queue has \(status)") { history in
            history.moments[history.now].compacted.users > window.revisions.lowerBound
                || window.revisions.contains { revision in
                    let counts = [QueueHistory.items, QueueHistory.taken, QueueHistory.failed].map {
                        history.keys.list(.prefix($0), at: revision).count
                    }
                    return counts == [status.waiting + status.taken, status.taken, status.failed]
                        && status.otherKeys == 0
                }
        }
    }

    /// Lists the queue through the member's API, as the Python client does. Each response must match the keys at its
    /// revision.
    private func inspectAtMember(_ program: Program) async throws {
        let (worker, window) = (program.worker, program.worker.beginWindow())
        var request = QueuePageRequest()
        (request.queue, request.ownIDs) = (Array(QueueHistory.name.utf8), hasOwnIDs)
        request.limit = worker.pick([1, 2, 100])
        let status = try await program.scope.client.ask(.queuesStatus, request)
        let failed = try await program.scope.client.ask(.queuesFailed, request)
        worker.expect(in: window, "a member reports \(brief(status)) and \(brief(failed))") { history in
            let (keys, revision) = (history.keys, failed.header?.revision ?? 0)
            let counts = [QueueHistory.items, QueueHistory.taken, QueueHistory.failed].map {
                UInt64(keys.list(.prefix($0), at: status.header?.revision ?? 0).count)
            }
            let stored = keys.list(.prefix(QueueHistory.failed), at: revision)
            let expected = stored.prefix(Int(request.limit)).map { key in
                var item = ListedFailure()
                (item.id, item.value) = (Array(key.key.dropFirst(QueueHistory.failed.count)), key.value)
                item.revision = key.modified.number
                item.reason = keys[QueueHistory.attempts + item.id, at: revision]?.value ?? []
                return item
            }
            let reported: [UInt64] = [status.waiting + status.taken, status.taken, status.failed]
            return counts == reported && failed.items == expected
                && failed.next.isEmpty == (expected.count == stored.count)
        }
    }

    /// Other processes retry or discard the item meanwhile, and it may fail again.
    private func handleFailedItem(_ program: Program) async throws {
        let (worker, listing, limit) = (program.worker, program.worker.beginWindow(), program.worker.pick([1, 2, 100]))
        let listed = try await program.queue.failedItems(limit: limit)
        func isStored(_ item: FailedItem, at revision: Int64, _ keys: KeyVersions) -> Bool {
            keys[QueueHistory.failed + item.id.utf8, at: revision]?.value == item.value.bytes
                && keys[QueueHistory.attempts + item.id.utf8, at: revision]?.value.string == item.reason
        }
        worker.expect(in: listing, "the first \(limit) failed items are \(listed)") { history in
            let states = listing.revisions.map { history.keys.list(.prefix(QueueHistory.failed), at: $0) }
            let oldest = states[0].prefix(limit).map { Array($0.key.dropFirst(QueueHistory.failed.count)).string }
            return (oldest == listed.map(\.id) || states.contains { $0 != states[0] })
                && listed.allSatisfy { item in listing.revisions.contains { isStored(item, at: $0, history.keys) } }
        }
        guard !listed.isEmpty else { return }
        let (item, retries) = (worker.pick(listed), !worker.happens(oneIn: 3))
        try await worker.pause(upTo: worker.pick([.zero, .seconds(4)]))
        if !retries { model.discarded.insert(item.value.bytes) }
        let (window, key) = (worker.beginWindow(), QueueHistory.failed + item.id.utf8)
        let isDone = try await worker.mayCancel {
            try await retries ? program.queue.retry(item) : program.queue.discard(item)
        }
        worker.expect(in: listing, "\(retries ? "retrying" : "discarding") \(item) returns \(isDone)") { history in
            guard isDone else {
                return Set(listing.revisions.map { history.keys[key, at: $0]?.modified }).count > 1
            }
            return window.revisions.dropFirst().contains { revision in
                let back = history.keys.changes(at: revision).filter { $0.current.key.starts(with: QueueHistory.items) }
                return isStored(item, at: revision - 1, history.keys) && history.keys[key, at: revision] == nil
                    && history.keys[QueueHistory.attempts + item.id.utf8, at: revision] == nil
                    && back.map(\.current.value) == (retries ? [item.value.bytes] : [])
            }
        }
    }
}
