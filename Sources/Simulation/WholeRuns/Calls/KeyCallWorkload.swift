internal import EtcdAPI
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Makes random calls on keys and leases: with every option of etcd's API, and through the functions of the library.
final class KeyCallWorkload: ModelWorkload {
    let host: WorkloadHost
    let draw = CallParameters(prefix: "calls/", hasEmptyName: true)

    init(_ host: WorkloadHost) { self.host = host }

    func work(_ worker: Worker) async throws {
        try await together([
            { try await worker.makeCalls(every: .milliseconds(300)) { try await self.sendMessage(worker) } },
            { try await worker.makeCalls(every: .milliseconds(400)) { try await self.useLibrary(worker) } },
            { try await worker.makeCalls(every: .milliseconds(700)) { try await self.useLease(worker) } },
            {
                try await worker.makeCalls(every: .seconds(1)) {
                    try await worker.runShift(upTo: .seconds(8)) { try await self.watch(worker) }
                }
            },
        ])
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        draw.checkUnapplied(client, host)
        return nil
    }

    private func sendMessage(_ worker: Worker) async throws {
        let client = worker.client
        switch worker.draw(below: 20) {
        case 0..<7:
            var request = draw.rangeRequest(worker)
            request.serializable = worker.happens(oneIn: 4)
            _ = try await client.ask(.kvRange, request)
        case 7..<10: _ = try await client.change(.kvPut, draw.putRequest(worker))
        case 10: _ = try await client.change(.kvDeleteRange, draw.deleteRequest(worker))
        case 11..<17: _ = try await client.change(.kvTxn, draw.transaction(worker))
        case 17: _ = try await client.changeWithoutID(.kvTxn, draw.transaction(worker))
        case 18 where worker.happens(oneIn: 3):
            try await worker.root.compact(to: Holdfast.Revision(worker.drawRevision()))
        default:
            let lease = draw.leaseOrNone(worker)
            var request = TxnRequest()
            request.success = (0..<worker.pick([9, 17, 70])).map {
                RequestOp(
                    request: .put(PutRequest(key: Array("\(draw.prefix)many/0\($0)".utf8), value: [], lease: lease)))
            }
            _ = try await client.change(.kvTxn, request)
        }
        host.log("sent a message")
    }

    // MARK: The library

    private func scope(_ worker: Worker) -> ClientScope { ClientScope(worker, mayUse: draw.prefix) }

    private func useLibrary(_ worker: Worker) async throws {
        let scope = scope(worker)
        if worker.happens(oneIn: 6) { return try await repeatWrite(worker) }
        if worker.happens(oneIn: 2) { return try await read(scope, worker) }
        let (value, window) = (draw.value(worker), worker.beginWindow())
        let written: Holdfast.Revision?
        do {
            written = try await worker.mayCancel { try await write(value, scope, window, worker) }
        } catch let error as HoldfastError {
            if error.outcome == .notApplied { draw.forbid(value) }
            if error.outcome == .unknown { try await checkOutcome(of: error, writing: value, window, worker) }
            throw error
        }
        guard let written else { return }
        let seen = try await scope.client.get("a", .local).revision
        worker.expect(.linearizable, in: window, "a local read has revision \(seen) after a write at \(written)") { _ in
            seen >= written
        }
    }

    /// Checks the bounds of the library's ranges, on which the other checks rely.
    private func checkRanges(_ worker: Worker) {
        let keys = (0..<3).map { _ in Key((0...worker.draw(below: 2)).map { _ in worker.pick([0, 1, 254, 255]) }) }
        let (key, low, high) = (keys[0], min(keys[1], keys[2]), max(keys[1], keys[2]))
        let cases: [(Holdfast.KeyRange, Bool)] = [
            (.key(low), key == low), (.prefix(low), key.bytes.starts(with: low.bytes)), (.from(low), key >= low),
            (.range(low..<high), low <= key && key < high), (.all, true),
        ]
        for (range, contains) in cases {
            let isRestRight = !range.contains(low) || range.after(low).contains(key) == (contains && key > low)
            guard range.contains(key) != contains || !isRestRight else { continue }
            host.violate(.response, "\(range), or its part after \(low.bytes), is wrong about \(key.bytes)")
        }
    }

    private func read(_ scope: ClientScope, _ worker: Worker) async throws {
        checkRanges(worker)
        let (range, revision) = (
            draw.range(worker), worker.happens(oneIn: 3) ? Holdfast.Revision(worker.drawRevision()) : nil
        )
        var (request, window) = (RangeRequest(key: range.bounds.key, rangeEnd: range.bounds.end), worker.beginWindow())
        request.revision = revision?.number ?? 0
        var (found, count, readAt) = ([Holdfast.KeyValue](), Int?.none, Holdfast.Revision(0))
        switch worker.draw(below: 4) {
        case 0:
            let read = try await scope.client.count(scope.relative(range), at: revision)
            (request.countOnly, count, readAt) = (true, read.content, read.revision)
        case 1:
            let wanted = worker.pick([1, 2, 3, 9])
            let pages = try await scope.client.pages(of: scope.relative(range), at: revision, keysPerPage: wanted)
            // No range begins directly after the empty key, so its page has the next key too.
            let size = scope.prefix.isEmpty ? wanted : max(wanted, 2)
            for try await page in pages {
                if !(1...size).contains(page.count) {
                    host.violate(.response, "a page has \(page.count) of \(size) keys")
                }
                found += page
            }
            readAt = pages.revision
        case 2 where range.bounds.end.isEmpty:
            let read = try await scope.client.get(scope.relative(range.bounds.key), at: revision)
            (found, readAt) = (read.content.map { [$0] } ?? [], read.revision)
        default:
            let limit = worker.pick([nil, nil, 1, 3])
            (request.limit, request.keysOnly, window.isOpenEnded) = (
                Int64(limit ?? 0), worker.happens(oneIn: 4), worker.happens(oneIn: 4)
            )
            let read = try await scope.client.list(
                scope.relative(range), limit: limit, at: revision, withValues: !request.keysOnly,
                window.isOpenEnded ? .local : .linearizable)
            (found, readAt) = (read.content, read.revision)
        }
        worker.expect(
            in: window, "a read of \(brief(request)) returns \(found.map(\.key)) or \(count ?? -1) at \(readAt)"
        ) { history in
            guard readAt.number >= history.keys.first else { return true }
            return revision ?? readAt == readAt
                && window.results(of: RequestOp(request: .range(request)), at: revision == nil ? readAt.number : nil)
                    .contains { result in
                        guard case .range(let expected) = result.response?.response else { return false }
                        return expected.kvs == found.map(scope.absolute)
                            && expected.count == count.map(Int64.init) ?? expected.count
                    }
        }
    }

    /// Returns the revision of the write, if it has changed something.
    private func write(_ value: String, _ scope: ClientScope, _ window: Window, _ worker: Worker) async throws
        -> Holdfast
        .Revision?
    {
        let (key, lease, range) = (Array(draw.key(worker).utf8), draw.leaseOrNone(worker), draw.range(worker))
        let (own, leaseID, id) = (
            scope.relative(key), lease == 0 ? nil : Holdfast.LeaseID(lease),
            worker.happens(oneIn: 5) ? RequestID(draw.mark()) : nil
        )
        let put = RequestOp(request: .put(PutRequest(key: key, value: Array(value.utf8), lease: lease)))
        let get = RequestOp(request: .range(RangeRequest(key: range.bounds.key, rangeEnd: range.bounds.end)))
        func expect(
            _ operation: RequestOp, at revision: Holdfast.Revision?, _ result: Any,
            _ agrees: (ResponseOp.Response?) -> Bool
        ) {
            worker.expect(in: window, "\(brief(operation)) returns \(result)") { _ in
                window.results(of: operation, at: revision?.number).contains {
                    $0.response.map { agrees($0.response) } ?? false
                }
            }
        }
        switch worker.draw(below: 8) {
        case 0..<3:
            let revision = try await scope.client.put(own, Value(value), lease: leaseID, id: id)
            expect(put, at: revision, revision) { _ in true }
            return revision
        case 3:
            let read = try await scope.client.delete(scope.relative(range), id: id)
            let deletion = RequestOp(
                request: .deleteRange(DeleteRangeRequest(key: range.bounds.key, rangeEnd: range.bounds.end)))
            expect(deletion, at: read.revision, read) {
                if case .deleteRange(let done) = $0 { done.deleted == read.content } else { false }
            }
            return read.revision
        default:
            let (condition, compares) = condition(on: key, as: own, worker)
            var request = TxnRequest()
            (request.compares, request.success, request.failure) = (compares, [put, get], [get])
            let outcome = try await scope.client.transaction(id: id) {
                $0.when(condition)
                $0.then {
                    $0.put(own, Value(value), lease: leaseID)
                    $0.get(scope.relative(range))
                }
                $0.otherwise { $0.get(scope.relative(range)) }
            }
            let (revision, responses) =
                switch outcome {
                case .succeeded(let revision, let responses), .otherwise(let revision, let responses):
                    (revision, responses)
                }
            expect(RequestOp(request: .txn(request)), at: revision, outcome) { response in
                guard case .txn(let done) = response, case .range(let read) = done.responses.last?.response,
                    case .get(let found) = responses.last
                else { return false }
                return done.succeeded == outcome.isSuccess && read.kvs == found.map(scope.absolute)
            }
            return outcome.isSuccess ? revision : nil
        }
    }

    /// A condition of the library, and what its documentation says that it means.
    private func condition(on key: [UInt8], as own: Key, _ worker: Worker) -> (
        Holdfast.Transaction.Condition, [Compare]
    ) {
        let stored = draw.stored(key, worker)
        let (revision, version) = (
            max(1, stored.modRevision + worker.pick([-1, 0, 0, 1])), max(0, stored.version + worker.pick([-1, 0, 1]))
        )
        let (relation, result) = worker.pick([
            (Holdfast.Transaction.Comparison.Relation.equal, Compare.CompareResult.equal), (.notEqual, .notEqual),
            (.less, .less), (.greater, .greater),
        ])
        func compare(_ result: Compare.CompareResult, _ target: Compare.CompareTarget, _ operand: Compare.Operand)
            -> Compare
        {
            Compare(result: result, target: target, key: key, operand: operand)
        }
        let choices: [(Holdfast.Transaction.Condition, Compare)] = [
            (.exists(own), compare(.greater, .version, .version(0))),
            (.missing(own), compare(.equal, .version, .version(0))),
            (.value(own, equals: Value(stored.value)), compare(.equal, .value, .value(stored.value))),
            (.revision(own, equals: Holdfast.Revision(revision)), compare(.equal, .mod, .modRevision(revision))),
            (.comparison(.init(own, relation, .version(version))), compare(result, .version, .version(version))),
            (
                .comparison(.init(own, relation, .created(Holdfast.Revision(revision)))),
                compare(result, .create, .createRevision(revision))
            ),
            (
                .comparison(.init(own, relation, .modified(Holdfast.Revision(revision)))),
                compare(result, .mod, .modRevision(revision))
            ),
        ]
        let unchanged = [
            compare(.greater, .create, .createRevision(0)), compare(.less, .mod, .modRevision(revision + 1)),
        ]
        return worker.pick(
            choices.map { ($0, [$1]) } + [(.unchanged(own, since: Holdfast.Revision(revision)), unchanged)])
    }

    private func useLease(_ worker: Worker) async throws {
        let (client, id, window) = (worker.client, draw.lease(worker), worker.beginWindow())
        switch worker.draw(below: 9) {
        case 0..<3:
            // An ID may be used again after its lease has ended.
            let (time, chosen) = (
                worker.pick(CallParameters.times),
                worker.happens(oneIn: 3) ? Holdfast.LeaseID(Int64(1 + worker.draw(below: 3))) : nil
            )
            let lease = try await client.grantLease(timeToLive: time, id: chosen)
            draw.add(lease: lease.id.number)
            worker.expect(.leaseLasts, in: window, "a grant for \(time) returns \(lease)") { _ in
                lease.timeToLive >= time && lease.id == chosen ?? lease.id
            }
        case 3..<5: try await client.renew(Holdfast.LeaseID(id))
        case 5: try await client.revoke(Holdfast.LeaseID(id))
        case 6: _ = try await client.leases()
        default: _ = try await client.lease(Holdfast.LeaseID(id), withKeys: worker.happens(oneIn: 2))
        }
    }

    /// The batches must have each change of the model once, also when the watch moves to another member.
    private func watch(_ worker: Worker) async throws {
        let (scope, range, withPrevious, window) = (
            scope(worker), draw.range(worker), worker.happens(oneIn: 2), worker.beginWindow()
        )
        var after = worker.happens(oneIn: 3) ? nil : worker.drawRevision()
        let oldest = window.revisions.upperBound
        try await scope.client.withWatch(
            of: scope.relative(range), after: after.map(Holdfast.Revision.init), withPrevious: withPrevious
        ) { changes in
            for try await batch in changes {
                let from = after ?? max(oldest, (batch.events.first?.revision.number ?? batch.revision.number + 1) - 1)
                let found = batch.events.map { event in
                    switch event {
                    case .put(let written, let previous): [scope.absolute(written), previous.map(scope.absolute)]
                    case .deleted(let key, let revision, let previous):
                        [
                            EtcdAPI.KeyValue(key: scope.prefix + key.bytes, modRevision: revision.number),
                            previous.map(scope.absolute),
                        ]
                    }
                }
                worker.expect(
                    .watchContents, in: window,
                    "a watch has \(batch.events.map(\.key)) after \(from) through \(batch.revision)"
                ) { history in
                    let expected = stride(from: from + 1, through: batch.revision.number, by: 1).flatMap(
                        history.keys.changes
                    )
                    .filter { range.contains(Key($0.current.key)) }
                    let compacted = history.moments[history.now].compacted.users
                    return from < history.keys.first
                        || (expected.count == found.count
                            && zip(expected, found).allSatisfy { change, event in
                                change.current.message == event[0]
                                    && (event[1] == (withPrevious ? change.previous?.message : nil)
                                        || (event[1] == nil && change.current.modified.number <= compacted))
                            })
                }
                after = max(from, batch.revision.number)
                if worker.happens(oneIn: 4) { changes.requestProgress() }
            }
        }
    }
}
