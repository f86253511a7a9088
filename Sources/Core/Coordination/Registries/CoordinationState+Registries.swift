internal import Bytes
internal import MVCC

/// The data from which the result of a registry's command is made, once its changes are complete.
struct RegistryWork: Sendable {
    var result: RegistryOutput
    /// Whether a client's transaction is executed together with the changes.
    var hasTransaction: Bool
    /// The lease that a ``LockTake`` or a ``KeyCommand`` grants. Readers must not see it before the changes.
    var grant: (lease: LeaseID, timeToLive: TimeToLive)?

    func commandResult(_ response: WriteResult) -> CommandResult {
        guard hasTransaction, case .transaction(var transaction) = response else {
            return .registry(RegistryResult(result))
        }
        // The result of the registry's changes comes after those of the client's own operations.
        if transaction.succeeded { transaction.results.removeLast() }
        return .registry(RegistryResult(transaction.succeeded ? result : nil, transaction: transaction))
    }
}

extension CoordinationState {
    /// The registries' changes that follow when keys are deleted with their leases.
    func aftermath(of keys: [[UInt8]], at place: Place) -> [PutOperation] {
        let ofRegistries = keys.filter(SystemKeyspace.contains)
        return ofRegistries.isEmpty ? [] : registryView(at: place, for: UserName("")).aftermath(of: ofRegistries)
    }

    /// Inlined, because a call would copy the whole state.
    @inline(__always)
    func registryView(at place: Place, for user: UserName, under fences: [Fence] = []) -> RegistryView {
        let enclosing = fences.filter { fence in
            switch fence.resource {
            case .hold, .queue: allows(.oneLock)
            case .lease, .claim, .partition, .item: false
            }
        }
        return RegistryView(
            locks: locks(at: time(at: place)), timeOfDay: history.unixNanoseconds(at: time(at: place)), user: user,
            operation: underWay?.id, featureLevel: featureLevel, enclosingTokens: enclosing.map(\.token),
            bounds: registryBounds)
    }

    /// Lets a registry decide, and makes its changes together with the client's transaction: both at one revision, or neither.
    mutating func decide(
        _ command: RegistryCommand, with transaction: Transaction?, by user: UserName, under fences: [Fence],
        at place: Place, about payload: ArraySlice<UInt8>, _ budget: inout Int
    ) -> ApplyProgress {
        if let transaction {
            do throws(StoreError) {
                try transaction.validate(.replicated, by: .client)
            } catch {
                return finish(.failure(error), at: place, about: payload)
            }
        }
        // The view is released before anything is written. Otherwise the write would copy what the view refers to.
        let decision = command.decision(
            in: registryView(at: place, for: user, under: fences), hasTransaction: transaction != nil)
        if !quotas.isEmpty, case .done(let changes, _) = decision,
            let rejection = quotaError(of: command, making: changes, with: transaction)
        {
            return forget(finish(.rejected(rejection), at: place, about: payload))
        }
        if case .done = decision { prepare(for: command, at: place) }
        switch decision {
        case .rejected(let rejection): return finish(.rejected(rejection), at: place, about: payload)
        case .done([], let result) where transaction == nil:
            if let grant = command.grant { grantOrRenew(grant, at: place) }
            completeErasure(after: result, at: place)
            return finish(.registry(RegistryResult(result)), at: place, about: payload)
        case .done(let changes, let result):
            var place = place
            place.purpose = .registry(
                RegistryWork(result: result, hasTransaction: transaction != nil, grant: command.grant))
            guard var whole = transaction else { return change(changes, at: place, &budget) }
            whole.success.append(.transaction(Transaction(success: changes)))
            return write(.transaction(whole), by: .registry, at: place, &budget)
        }
    }

    /// Makes the changes of an accepted command that are not changes of keys.
    private mutating func prepare(for command: RegistryCommand, at place: Place) {
        switch command {
        case .hold(let hold):
            guard let (lease, delay) = hold.entering else { return }
            noteHold(for: ((leases[lease]?.timeToLive ?? command.grant?.timeToLive)?.milliseconds ?? 0) + delay)
        case .partitions(let command):
            switch command.action {
            case .join(let member, let lease), .succeed(let member, let lease):
                if !member.isAway { noteHold(for: leases[lease]?.timeToLive.milliseconds ?? 0) }
            default: break
            }
        case .deadline(.due(let deadline)): deadlines.add(deadline, at: 0)
        case .deadline(.finishRecovery): leases.stopWaitingForEtcd(at: time(at: place))
        case .key, .fence, .topic, .unique, .deadline: break
        }
    }

    /// Grants the lease, or renews it if an earlier attempt has granted it: the client of a ``LockTake`` counts the TTL
    /// from its latest request.
    mutating func grantOrRenew(_ grant: (lease: LeaseID, timeToLive: TimeToLive), at place: Place) {
        var isOfKey = false
        if case .registry(let work) = place.purpose, case .key = work.result { isOfKey = true }
        guard leases.grant(grant.lease, grant.timeToLive, at: time(at: place), endsWithKeys: isOfKey) == nil else {
            return
        }
        _ = leases.renew(grant.lease, at: time(at: place))
    }

    /// Ends the lease of a ``LockLeave`` whose changes are complete, unless it still has a key.
    mutating func endLease(after work: inout RegistryWork, _ result: Result<WriteResult, StoreError>) {
        guard case .hold(.releasedWithLease(let lease)) = work.result,
            case .success(.transaction(let transaction)) = result, transaction.succeeded
        else { return }
        guard leases.attached.count(of: lease) == 0 else { return work.result = .hold(.released) }
        leases.remove(lease)
        leases.counts.revoked &+= 1
    }
}

extension RegistryView {
    /// Adds the changes that record a decision in ``Topic/audit``.
    fileprivate func audit(_ subject: [UInt8], _ changes: inout [MVCC.Operation]) {
        guard let tail = TopicTail(of: .audit, in: store) else { return }
        let reported = AuditRecord.encode(subject, operation, changes)
        _ = append([reported], to: .audit, tail, &changes)
    }
}

extension RegistryCommand {
    fileprivate var grant: (lease: LeaseID, timeToLive: TimeToLive)? {
        if case .hold(.take(let take)) = self, let timeToLive = take.timeToLive {
            (take.lease, timeToLive)
        } else if case .key(let command) = self, case .put(_, let lease, let timeToLive) = command.action {
            (lease, timeToLive)
        } else {
            nil
        }
    }

    /// A registry's decision, including its record in the registry journal.
    fileprivate func decision(in registry: RegistryView, hasTransaction: Bool) -> RegistryDecision<RegistryOutput> {
        var decision = decide(in: registry, hasTransaction: hasTransaction)
        if hasTransaction, case .done = decision, case .topic(.commit(let commit)) = self,
            let error = commit.repetitionError(in: registry)
        {
            return .rejected(error)
        }
        guard isAudited, case .done(var changes, let result) = decision, !changes.isEmpty else { return decision }
        // Otherwise the record would be appended to a copy.
        decision = .done([], result)
        registry.audit(subject, &changes)
        return .done(changes, result)
    }

    /// Whether ``Topic/audit`` records the command. Publishes and commits are visible in their own topics.
    /// Locks and fences change thousands of times a second, and would displace all other records within seconds.
    private var isAudited: Bool {
        switch self {
        case .topic(.publish), .topic(.commit), .hold, .fence, .key, .unique(.convert), .deadline: false
        case .topic(.configure), .topic(.update), .topic(.delete), .topic(.erase), .unique, .partitions: true
        }
    }

    private func decide(in registry: RegistryView, hasTransaction: Bool) -> RegistryDecision<RegistryOutput> {
        switch self {
        case .key(let command): command.decide(in: registry, hasTransaction: hasTransaction).map(RegistryOutput.key)
        case .fence(let advance): advance.decide(in: registry).map(RegistryOutput.fence)
        case .hold(let command): command.decide(in: registry, hasTransaction: hasTransaction).map(RegistryOutput.hold)
        case .deadline(let command): command.decide(in: registry).map { .hold(.released) }
        case .topic(let command): command.decide(in: registry).map(RegistryOutput.topic)
        case .unique(let command): command.decide(in: registry).map(RegistryOutput.unique)
        case .partitions(let command): command.decide(in: registry).map(RegistryOutput.partitions)
        }
    }
}

extension RegistryView {
    /// The registries' changes that follow when some of their keys are deleted because leases have ended. These are puts of other keys.
    func aftermath(of keys: [[UInt8]]) -> [PutOperation] {
        delays(after: keys) + quarantines(after: keys) + partitionsLeft(by: keys)
    }
}
