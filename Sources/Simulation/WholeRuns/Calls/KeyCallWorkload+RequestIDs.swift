internal import EtcdAPI
internal import Holdfast
internal import LinuxSystem
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Writes that are retried with their request IDs, and `outcome(of:)`.
extension KeyCallWorkload {
    /// Checks `outcome(of:)` after a write has failed with an unknown outcome.
    func checkOutcome(of error: HoldfastError, writing value: String, _ window: Window, _ worker: Worker) async throws {
        // A program stores the ID as text.
        guard let id = error.request.flatMap({ RequestID(description: $0.description) }), value.hasPrefix("<") else {
            return
        }
        let outcome = try await worker.client.outcome(of: id)
        if outcome == .notApplied { draw.forbid(value) }
        worker.expect(.notApplied, in: window, "the outcome of \(id) is \(outcome)") { history in
            let written = window.revisions.dropFirst().filter { revision in
                // A put with `ignoreValue` stores the old value again, which is not a second execution.
                history.keys.changes(at: revision).contains {
                    $0.current.value.starts(with: value.utf8) && $0.previous?.value != $0.current.value
                }
            }
            guard case .applied(let revision) = outcome else { return written.isEmpty || outcome == .forgotten }
            // A deletion does not write the value.
            return window.revisions.contains(revision.number) && written.allSatisfy { $0 == revision.number }
        }
    }

    /// Retries a write. The cluster stores a long result without its keys and values, so the client must read them
    /// again at the original revision.
    func repeatWrite(_ worker: Worker) async throws {
        let (client, window, name) = (worker.client, worker.beginWindow(), draw.mark())
        let (now, lifetime) = (Int64(Clocks.realtime() / 1_000_000_000), RequestID.lifetime.components.seconds)
        let isOld = worker.happens(oneIn: 12)
        let id = RequestID(name, createdAt: isOld ? now - lifetime - 600 : worker.pick([nil, now - lifetime + 600]))
        let operation = drawLongWrite(worker)
        var last: (response: ResponseOp, revision: Int64)?
        for _ in 0..<2 {
            do {
                let (response, header) = try await worker.mayCancel { try await send(operation, id, client) }
                let revision = header?.revision ?? 0
                worker.expect(.once, in: window, "\(brief(operation)) with \(id) returns \(brief(response))") { _ in
                    !isOld && revision == last?.revision ?? revision
                        && window.results(of: operation, at: revision).contains {
                            $0.response.map { $0.keysRead == response.keysRead } ?? $0.errors.isEmpty
                        }
                }
                last = (response, revision)
            } catch let error as HoldfastError {
                worker.expect(.once, in: window, "a write with \(id) fails: \(error)") { _ in
                    error.code != .requestMismatch && (error.code == .requestForgotten) == isOld
                }
            }
        }
        guard let (response, revision) = last else { return }
        let outcome = try await client.outcome(of: id)
        worker.expect(.notApplied, in: window, "the outcome of \(brief(response)) at \(revision) is \(outcome)") { _ in
            outcome == (response.hasFailed && !response.hasChanges ? .notApplied : .applied(.init(revision)))
        }
        guard worker.happens(oneIn: 4) else { return }
        let value = draw.mark()
        draw.forbid(value)
        if (try? await client.put(draw.key(worker), value, id: id)) != nil, window.history != nil {
            host.violate(.once, "request ID \(id) serves two different writes")
        }
    }

    private func drawLongWrite(_ worker: Worker) -> RequestOp {
        var (put, deletion, transaction) = (
            draw.putRequest(worker), draw.deleteRequest(worker), draw.transaction(worker)
        )
        (put.prevKV, deletion.prevKV) = (true, true)
        let (key, end) = Holdfast.KeyRange.prefix(Key(draw.prefix + "a")).bounds
        let read = RequestOp(request: .range(RangeRequest(key: key, rangeEnd: end)))
        // A transaction that cannot write is a read, which has no request ID.
        let absent = DeleteRangeRequest(key: Array("\(draw.prefix)absent".utf8))
        transaction.success.append(RequestOp(request: .deleteRange(absent)))
        transaction.success.insert(read, at: worker.draw(below: transaction.success.count + 1))
        transaction.failure.insert(read, at: worker.draw(below: transaction.failure.count + 1))
        return RequestOp(
            request: worker.pick([.put(put), .deleteRange(deletion), .txn(transaction), .txn(transaction)]))
    }

    private func send(_ operation: RequestOp, _ id: RequestID, _ client: HoldfastClient) async throws -> (
        ResponseOp, ResponseHeader?
    ) {
        switch operation.request {
        case .put(let request):
            let response = try await client.change(.kvPut, request, id: id)
            return (ResponseOp(response: .put(response)), response.header)
        case .deleteRange(let request):
            let response = try await client.change(.kvDeleteRange, request, id: id)
            return (ResponseOp(response: .deleteRange(response)), response.header)
        case .txn(let request):
            let response = try await client.change(.kvTxn, request, id: id)
            return (ResponseOp(response: .txn(response)), response.header)
        case .range, nil: throw HoldfastError(.invalidArgument, .notApplied, "a read takes no request ID")
        }
    }
}

extension ResponseOp {
    /// The key-value pairs that each operation returned.
    fileprivate var keysRead: [[EtcdAPI.KeyValue]] {
        switch response {
        case .range(let range): [range.kvs]
        case .put(let put): [put.prevKV.map { [$0] } ?? []]
        case .deleteRange(let deletion): [deletion.prevKVs]
        case .txn(let transaction): transaction.responses.flatMap(\.keysRead)
        case nil: []
        }
    }

    fileprivate var hasChanges: Bool {
        switch response {
        case .put: true
        case .deleteRange(let deletion): deletion.deleted > 0
        case .txn(let transaction): transaction.responses.contains(where: \.hasChanges)
        case .range, nil: false
        }
    }

    /// Whether the comparisons of the outer transaction failed. Here it always has a read besides its nested
    /// transactions, so it is never just a guard for one of them.
    fileprivate var hasFailed: Bool {
        if case .txn(let transaction) = response { !transaction.succeeded } else { false }
    }
}
