internal import Bytes
internal import MVCC
internal import OldRules

/// A client's request that is being executed.
struct PendingClientRequest: Sendable {
    /// As the client has spelled it, and as the registries' records show it.
    var id: ClientRequestID
    var user: UserName
    /// The digest from its ``Conditions``.
    var digest: UInt64
}

/// Checks the conditions of clients' commands, and stores the results of those with a request ID.
extension CoordinationState {
    /// The ID under which the result of a request is stored. All spellings of a text are one ID, except for a spelling
    /// that was stored below ``Feature/requestIDsByText``.
    @inline(__always)
    public func storedID(for id: ClientRequestID, of user: UserName, at time: UInt64) -> ClientRequestID {
        guard case .named = id, allows(.requestIDsByText), let respelled = id.respelled,
            operations.isNew(id, of: user, at: time)
        else { return id }
        return respelled
    }

    /// The same for the path of each request. It changes nothing, and is `mutating` only to avoid a copy of the state.
    @inline(never)
    mutating func storedID(ofNamed id: ClientRequestID, of user: UserName, at time: UInt64) -> ClientRequestID {
        storedID(for: id, of: user, at: time)
    }

    /// Checks the conditions of a command when its entry is applied. Returns its outcome if it is not executed.
    /// Otherwise its request ID is ``underWay``.
    mutating func settle(_ conditions: borrowing Conditions, by user: UserName, at time: UInt64) -> Outcome? {
        operations.forget(dueBy: time)
        guard let sent = conditions.operation else { return rejection(of: conditions.fences, at: time).map(rejected) }
        let id = if case .named = sent { storedID(ofNamed: sent, of: user, at: time) } else { sent }
        var isNew = false
        if case .issued(let client, let sequence) = id {
            isNew = operations.touch(
                client, of: user, with: sequence, acknowledged: conditions.acknowledged, at: time,
                isExact: allows(.reclaim))
        }
        if !isNew, let outcome = earlierOutcome(of: id, by: user, digest: conditions.digest, at: time) {
            return outcome
        }
        if let rejection = operations.storedTokenError(id) { return rejected(rejection).provisional }
        if !conditions.fences.isEmpty, let rejection = rejection(of: conditions.fences, at: time) {
            let outcome = rejected(rejection)
            guard stores(outcome, under: id) else { return outcome.provisional }
            operations.remember(id, of: user, ClientRequestRecord(outcome, digest: conditions.digest), at: time)
            return outcome
        }
        underWay = PendingClientRequest(id: sent, user: user, digest: conditions.digest)
        return nil
    }

    /// Nil if the request is new.
    @inline(never)
    private func earlierOutcome(of id: ClientRequestID, by user: UserName, digest: UInt64, at time: UInt64) -> Outcome?
    {
        switch operations.recall(id, of: user, at: time, matchesExpiry: !allows(.requestIDsByText)) {
        case .rejected(let rejection): return rejected(rejection).provisional
        case .executed(let record) where record.result == .abandoned:
            return rejected(
                RegistryError(
                    .operationAbandoned, "the operation was given up before it was executed, and will not be executed"))
        case .executed(let record) where record.digest != digest:
            return rejected(
                RegistryError(
                    .operationMismatch, "the operation's id was used before, with a request of other contents"))
        case .executed(let record):
            return record.outcome
        case .unknown: return nil
        }
    }

    /// Whether the outcome is stored, so that every retry with this ID gets it.
    ///
    /// An application may reuse a named ID on purpose, even from another process, so a rejection must not use it up. A
    /// taken name is an exception: it is the result of a claim, like a comparison that fails.
    func stores(_ outcome: Outcome, under id: ClientRequestID) -> Bool {
        switch outcome.result {
        case .success(.rejected(let rejection)):
            if rejection.code.isPassing { return false }
            if rejection.code == .taken { return true }
        case .failure(.leaseNotFound): break
        case .success, .failure: return true
        }
        guard case .named = id, allows(.reusableRequestIDs) else { return true }
        return false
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
            // A client may outlive its cluster. In a rebuilt one, its ID must not be that of another client.
            // The hash covers the random IDs of the members' directories.
            if operations.issued == 0, allows(.randomClientIDs) { operations.issued = hash >> 30 }
            switch operations.open(for: user, at: time, evicts: allows(.reclaim)) {
            case .success(let client): return finish(.operation(.opened(client: client)), at: place, about: payload)
            case .failure(let rejection): return finish(.rejected(rejection), at: place, about: payload)
            }
        case .close(let client):
            return finish(.operation(.closed(operations.close(client, of: user))), at: place, about: payload)
        case .settle(let sent):
            let id = storedID(for: sent, of: user, at: time)
            return finish(.operation(.settled(settle(id, of: user, at: time))), at: place, about: payload)
        }
    }

    private mutating func settle(_ id: ClientRequestID, of user: UserName, at time: UInt64) -> ClientRequestOutcome {
        switch operations.recall(id, of: user, at: time, matchesExpiry: !allows(.requestIDsByText)) {
        case .rejected(let rejection): return .forgotten(rejection)
        case .executed(let record):
            guard record.result != .abandoned else { return .notApplied }
            let outcome = record.outcome
            let visible = outcome.result.map { auth.part(of: $0, readableBy: user) }
            return .applied(
                visible, revision: outcome.revision, isWhole: outcome.replay == .whole && visible == outcome.result)
        case .unknown:
            if let rejection = operations.storedTokenError(id) { return .forgotten(rejection) }
            if case .named = id, isHistoryNew(at: time) {
                return .forgotten(
                    RegistryError(
                        .operationForgotten, "the request may have been applied before the takeover or the restore")
                )
            }
            operations.remember(
                id, of: user, ClientRequestRecord(digest: 0, revision: revision, result: .abandoned), at: time)
            return .notApplied
        }
    }

    /// Whether a takeover or a restore began this history less than a day ago. Request IDs last for up to a day, and a
    /// mirror and its backups have the first site's writes without their IDs.
    ///
    /// The revision began as the microseconds since 1970 and rises much more slowly, so the difference is the history's
    /// age.
    private func isHistoryNew(at time: UInt64) -> Bool {
        guard revision.number >= RevisionJumps.timedRevisionsMin, history.foundingRevision == nil,
            allows(.outcomesAfterTakeover),
            let now = history.unixNanoseconds(at: time)
        else { return false }
        return Int64(now / 1_000) - revision.number < 86_400 * 1_000_000
    }
}
