internal import Bytes
internal import Coordination
internal import Linearizability
internal import MVCC

/// Checks the responses that clients received, without using code under test.
extension KeyValueWorkload {
    func check(against reference: ReferenceState) {
        checkExecutions(reference)
        checkResponses(reference)
    }

    /// K2, K4, K5: compares the executed writes with the responses.
    private func checkExecutions(_ reference: ReferenceState) {
        for (slot, operation) in operations.enumerated() {
            guard operation.request.isIdentified else { continue }
            let number = UInt64(slot) + 1
            let executed = reference.executions[number] ?? []
            if executed.count > 1 {
                violate(.k5, "request \(number) was executed \(executed.count) times, at revisions \(executed)")
            }
            switch operation.status {
            case .responded(let response) where response.succeeded:
                if executed != [response.revision] {
                    violate(
                        .k4,
                        "request \(number) was acknowledged at revision \(response.revision) and is executed at \(executed)"
                    )
                }
            case .responded, .rejected:
                if !executed.isEmpty {
                    violate(.k5, "request \(number) was rejected and is executed at \(executed)")
                }
            case .unknown, .pending: break
            }
        }
    }

    /// Checks K1 to K5 and K7.
    private func checkResponses(_ reference: ReferenceState) {
        let history = StoreHistory(
            operations: operations.indices.filter { !operations[$0].request.isAboutRequestIDs }.map(storeOperation)
                + foreignOperations(reference), log: reference.log,
            initialRevision: 1)
        switch StoreChecker(violationsMax: 3).check(history) {
        case .consistent: break
        case .violated(let found):
            for violation in found {
                let requests = violation.operations.map { number -> String in
                    guard operations.indices.contains(Int(number) - 1) else { return "a write of leases" }
                    return
                        "#\(number) \(operations[Int(number) - 1].request.text) \(operations[Int(number) - 1].status.text)"
                }
                violate(
                    Invariant(rawValue: violation.rule.rawValue) ?? .k1,
                    "\(violation.explanation): \(requests.joined(separator: "; "))")
            }
        case .undecided(let revision, _):
            violate(.h2, "what was executed at revision \(revision) cannot be reconstructed, although the log is whole")
        }
    }

    private func storeOperation(_ slot: Int) -> StoreOperation {
        let call = operations[slot]
        return StoreOperation(
            id: UInt64(slot) + 1, client: UInt64(call.client), call: call.sentAt, request: call.storeRequest,
            outcome: call.storeOutcome)
    }

    /// Changes of keys that other workloads reserve, for the checker of responses. It knows these operations, but not
    /// their clients.
    private func foreignOperations(_ reference: ReferenceState) -> [StoreOperation] {
        guard world.workloads.all.count > 1 else { return [] }
        var operations: [StoreOperation] = []
        for revision in reference.changes.keys.sorted() {
            guard let changes = reference.changes[revision], let key = changes.first?.current.key,
                world.workloads.all.contains(where: { $0.reserves(key) })
            else { continue }
            var commands: [StoreCommand] = []
            var responses: [StoreResponse] = []
            for change in changes {
                switch change.kind {
                case .put:
                    commands.append(.put(change.current.key, change.current.value))
                    responses.append(.put())
                case .delete:
                    commands.append(.delete(.one(change.current.key)))
                    responses.append(.delete(count: 1))
                }
            }
            let id = Self.firstForeignOperation + UInt64(operations.count)
            operations.append(
                StoreOperation(
                    id: id, client: id, call: 0, request: .command(.transaction(StoreTransaction([], then: commands))),
                    outcome: .completed(.transaction(held: true, responses), revision: revision, at: .max)))
        }
        return operations
    }

    /// The first number of these operations.
    private static let firstForeignOperation: UInt64 = 1 << 53
}

extension ReferenceState {
    /// The changes of each revision.
    var log: StoreLog {
        let last = state.revision.number
        let entries = changes.keys.sorted().map { revision in
            StoreLog.Entry(
                revision: revision,
                changes: (changes[revision] ?? []).map { change in
                    switch change.kind {
                    case .put: .put(key: change.current.key, value: change.current.value)
                    case .delete: .delete(key: change.current.key)
                    }
                })
        }
        return StoreLog(of: 2...max(2, last), entries: entries)
    }
}

extension ClientCall {
    var storeRequest: StoreRequest {
        switch request {
        case .put(let key, let value): return .command(.put(key, value, wantsPrevious: true))
        case .delete(let key): return .command(.delete(.one(key), wantsPrevious: true))
        case .deletePrefix(let prefix): return .command(.delete(.prefix(prefix)))
        case .swap(let key, let expected, let value):
            return .command(
                .transaction(
                    StoreTransaction(
                        [StoreComparison(.one(key), .equal, .modRevision(expected))], then: [.put(key, value)],
                        else: [.range(StoreRange(.one(key)))])))
        case .putBoth(let first, let second, let expected, let value):
            return .command(
                .transaction(
                    StoreTransaction(
                        [StoreComparison(.one(first), .equal, .modRevision(expected))],
                        then: [
                            .put(first, value), .range(StoreRange(.one(first))), .put(second, value),
                            .range(StoreRange(.one(second))),
                        ])))
        case .get(let key): return .command(.range(StoreRange(.one(key))))
        case .list(let prefix): return .command(.range(StoreRange(.prefix(prefix))))
        case .localGet(let key): return .read(StoreRange(.one(key)), at: nil, .serializable(session: sessionID))
        case .localList(let prefix):
            return .read(StoreRange(.prefix(prefix)), at: nil, .serializable(session: sessionID))
        case .getAt(let key, let revision): return .read(StoreRange(.one(key)), at: revision, .linearizable)
        case .compact(let revision): return .compact(through: revision)
        case .open, .reclaim: unreachable("the store knows nothing of request IDs")
        }
    }

    /// A session ends with the member's process, unless its client sends the newest revision that it has seen with each local read.
    private var sessionID: UInt64 {
        revisionMin > 0 ? UInt64.max - UInt64(client) : session << 32 | UInt64(incarnation)
    }

    var storeOutcome: StoreOutcome {
        switch status {
        case .pending, .unknown: .unknown
        case .rejected: .rejected(.notApplied, at: ended)
        case .responded(let response):
            switch response.error {
            case .compacted: .rejected(.compacted, at: ended)
            case .futureRevision: .rejected(.futureRevision, at: ended)
            case .some: .rejected(.notApplied, at: ended)
            case nil: .completed(storeResult(response), revision: response.revision, at: ended)
            }
        }
    }

    private func storeResult(_ response: ClientResponse) -> StoreResponse {
        let range = StoreResponse.range(response.keyValues.map(StoreKeyValue.init), count: Int(response.count))
        switch request {
        case .put: return .put(previous: response.previous.map(StoreKeyValue.init))
        case .delete:
            return .delete(count: Int(response.count), previous: response.previous.map { [StoreKeyValue($0)] } ?? [])
        case .deletePrefix: return .delete(count: Int(response.count))
        case .swap: return .transaction(held: response.succeeded, response.succeeded ? [.put()] : [range])
        case .putBoth:
            let responses = response.readings.flatMap { reading in
                [.put(), StoreResponse.range(reading.map(StoreKeyValue.init), count: reading.count)]
            }
            return .transaction(held: response.succeeded, responses)
        case .get, .list, .localGet, .localList, .getAt: return range
        case .compact: return .compacted
        case .open, .reclaim: unreachable("the store knows nothing of request IDs")
        }
    }
}

extension StoreKeySelection {
    static func prefix(_ prefix: [UInt8]) -> StoreKeySelection {
        let range = KeyRange.prefix(prefix)
        return range.isOpenEnded ? .from(range.key) : .range(range.key, range.end)
    }
}

extension StoreKeyValue {
    init(_ keyValue: KeyValue) {
        self.init(
            key: keyValue.key, value: keyValue.value, createRevision: keyValue.created.number,
            modRevision: keyValue.modified.number, version: keyValue.version)
    }
}
