#if Mutations
    internal import Mutations
#endif

internal import Bytes
internal import MVCC

/// A client's request that is being executed.
struct PendingClientRequest: Sendable {
    var id: ClientRequestID
    var user: UserName
    /// The digest from its ``Conditions``.
    var digest: UInt64
}

/// Checks the conditions of clients' commands, and stores the results of those with a request ID.
extension CoordinationState {
    enum Settling {
        /// The command is not executed, and this is its outcome.
        case decided(Outcome)
        /// The command is executed, and its result is stored if it has a request ID.
        case open(PendingClientRequest?)
    }

    /// Checks the conditions of a command when its entry is applied.
    mutating func settle(_ conditions: Conditions, by user: UserName, at place: Place) -> Settling {
        let time = time(at: place)
        operations.forget(dueBy: time)
        guard let id = conditions.operation else {
            return rejection(of: conditions.fences, at: time).map { .decided(rejected($0)) } ?? .open(nil)
        }
        if case .issued(let client, _) = id {
            operations.touch(client, of: user, acknowledged: conditions.acknowledged, at: time, isExact: mayReclaim)
        }
        switch operations.recall(id, of: user, at: time) {
        case .rejected(let rejection): return .decided(rejected(rejection).provisional)
        case .executed(let record) where record.result == .abandoned:
            return .decided(
                rejected(
                    RegistryError(
                        .operationAbandoned,
                        "the operation was given up before it was executed, and will not be executed")))
        case .executed(let record) where record.digest != conditions.digest:
            return .decided(
                rejected(
                    RegistryError(
                        .operationMismatch, "the operation's id was used before, with a request of other contents")))
        case .executed(let record):
            #if Mutations
                if hasMutation(.executesRetriesAgain) { break }
            #endif
            return .decided(record.outcome)
        case .unknown: break
        }
        if let rejection = operations.storedTokenError(id) { return .decided(rejected(rejection).provisional) }
        let operation = PendingClientRequest(id: id, user: user, digest: conditions.digest)
        guard let rejection = rejection(of: conditions.fences, at: time) else { return .open(operation) }
        let outcome = rejected(rejection)
        guard stores(outcome, under: id) else { return .decided(outcome.provisional) }
        operations.remember(id, of: user, ClientRequestRecord(outcome, digest: conditions.digest))
        return .decided(outcome)
    }

    /// Whether every later request with the ID gets this outcome. An ID of the application is sent again on purpose, also by another process.
    /// So a rejection must not use it up. That a name is taken is the result of a claim, like a comparison that fails.
    func stores(_ outcome: Outcome, under id: ClientRequestID) -> Bool {
        switch outcome.result {
        case .success(.rejected(let rejection)):
            if rejection.code.isPassing { return false }
            if rejection.code == .taken { return true }
        case .failure(.leaseNotFound): break
        case .success, .failure: return true
        }
        guard case .named = id, hasCorrectedRules else { return true }
        #if Mutations
            if hasMutation(.storesRejectionOfNamedRequest) { return true }
        #endif
        return false
    }

    mutating func remember(_ operation: PendingClientRequest, _ outcome: Outcome, _ hash: inout StableHash) {
        let record = ClientRequestRecord(outcome, digest: operation.digest, keyBytesKept: keyBytesKept)
        operation.id.add(to: &hash)
        record.add(to: &hash)
        operations.remember(operation.id, of: operation.user, record)
    }

    private func rejected(_ rejection: RegistryError) -> Outcome {
        Outcome(result: .success(.rejected(rejection)), revision: revision)
    }

    /// Applies a command that concerns request IDs.
    mutating func apply(
        _ command: ClientRequestCommand, by user: UserName, at place: Place, about payload: ArraySlice<UInt8>
    ) -> ApplyProgress {
        let time = time(at: place)
        operations.forget(dueBy: time)
        switch command {
        case .open:
            switch operations.open(for: user, at: time, evicts: mayReclaim) {
            case .success(let client): return finish(.operation(.opened(client: client)), at: place, about: payload)
            case .failure(let rejection): return finish(.rejected(rejection), at: place, about: payload)
            }
        case .close(let client):
            return finish(.operation(.closed(operations.close(client, of: user))), at: place, about: payload)
        case .settle(let id):
            return finish(.operation(.settled(settle(id, of: user, at: time))), at: place, about: payload)
        }
    }

    private mutating func settle(_ id: ClientRequestID, of user: UserName, at time: UInt64) -> ClientRequestOutcome {
        switch operations.recall(id, of: user, at: time) {
        case .rejected(let rejection): return .forgotten(rejection)
        case .executed(let record):
            guard record.result != .abandoned else { return .notApplied }
            let outcome = record.outcome
            let visible = outcome.result.map { auth.part(of: $0, readableBy: user) }
            return .applied(
                visible, revision: outcome.revision, isWhole: outcome.replay == .whole && visible == outcome.result)
        case .unknown:
            if let rejection = operations.storedTokenError(id) { return .forgotten(rejection) }
            operations.remember(id, of: user, ClientRequestRecord(digest: 0, revision: revision, result: .abandoned))
            return .notApplied
        }
    }
}
