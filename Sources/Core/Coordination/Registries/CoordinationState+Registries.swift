internal import Bytes
internal import MVCC

/// The data from which the result of a registry's command is made, once its changes are complete.
struct RegistryWork: Sendable {
    var result: RegistryOutput
    /// Whether a client's transaction is executed together with the changes.
    var hasTransaction: Bool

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
    private func registryView(at place: Place, for user: UserName) -> RegistryView {
        RegistryView(
            store: view, leases: leases, inheritedLocks: inheritedLocks, time: time(at: place),
            timeOfDay: history.unixNanoseconds(at: time(at: place)),
            user: user, operation: underWay?.id,
            featureLevel: featureLevel)
    }

    /// Lets a registry decide, and makes its changes together with the client's transaction: both at one revision, or neither.
    mutating func decide(
        _ command: RegistryCommand, with transaction: Transaction?, by user: UserName, at place: Place,
        about payload: ArraySlice<UInt8>, _ budget: inout Int
    ) -> ApplyProgress {
        if let transaction {
            do throws(StoreError) {
                try transaction.validate(.replicated, by: .client)
            } catch {
                return finish(.failure(error), at: place, about: payload)
            }
        }
        if !inheritedLocks.isEmpty, case .hold(let lock) = command { inheritedLocks.prune(lock.queue, in: view) }
        // The view is released before anything is written. Otherwise the write would copy what the view refers to.
        let decision = command.decision(in: registryView(at: place, for: user), hasTransaction: transaction != nil)
        switch decision {
        case .rejected(let rejection): return finish(.rejected(rejection), at: place, about: payload)
        case .done([], let result) where transaction == nil:
            return finish(.registry(RegistryResult(result)), at: place, about: payload)
        case .done(let changes, let result):
            var place = place
            place.purpose = .registry(RegistryWork(result: result, hasTransaction: transaction != nil))
            guard var whole = transaction else { return change(changes, at: place, &budget) }
            whole.success.append(.transaction(Transaction(success: changes)))
            return write(.transaction(whole), by: .registry, at: place, &budget)
        }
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
    /// A registry's decision, including its record in the registry journal.
    fileprivate func decision(in registry: RegistryView, hasTransaction: Bool) -> RegistryDecision {
        let decision = decide(in: registry)
        if hasTransaction, case .done = decision, case .topic(.commit(let commit)) = self,
            let error = commit.repetitionError(in: registry)
        {
            return .rejected(error)
        }
        guard isAudited, case .done(var changes, let result) = decision, !changes.isEmpty else { return decision }
        registry.audit(subject, &changes)
        return .done(changes, result)
    }

    /// Whether ``Topic/audit`` records the command. Publishes and commits are visible in their own topics.
    /// Locks and fences change thousands of times a second, and would displace all other records within seconds.
    private var isAudited: Bool {
        switch self {
        case .topic(.publish), .topic(.commit), .hold, .fence, .unique(.convert): false
        case .topic(.configure), .topic(.update), .topic(.delete), .unique, .partitions: true
        }
    }

    private func decide(in registry: RegistryView) -> RegistryDecision {
        switch self {
        case .fence(let advance): advance.decide(in: registry)
        case .hold(let command): command.decide(in: registry)
        case .topic(let command): command.decide(in: registry)
        case .unique(let command): command.decide(in: registry)
        case .partitions(let command): command.decide(in: registry)
        }
    }
}
