internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Observability
internal import Raft
internal import Replica
internal import ServerConfiguration

/// Keeps the member within its ``MemoryBudget``.
extension ServiceHost {
    /// Call this at each tick, and when the budget ``MemoryBudget/wantsMeasurement``.
    public func measureMemory(resident: Int) {
        memory.measured(resident: resident, state: node.state.memory)
        guard node.raft.leader != nil, !isMigrating else { return }
        evictClientIDs()
        guard memory.level > .comfortable || responsesWaitForMemory else { return }
        compactForMemory(writeWaits: false)
        // A member that has no clients of its own must stop the writes of the others.
        if memory.admission(ofGrowth: 0, compacts: mayFreeHistory) == .noSpace { raiseNoSpaceForMemory() }
    }

    /// Whether clients that do not read keep others from their responses.
    public var responsesWaitForMemory: Bool { memory.isShort || largeResponses.waitsForMemory }

    /// Whether this member's NOSPACE alarm must stay.
    public var isOutOfMemory: Bool { memory.level > .tight && isOutOfMemoryUnlessCompacted }

    private var isOutOfMemoryUnlessCompacted: Bool {
        memory.admission(ofGrowth: memory.storeBytesMax / 10, compacts: mayFreeHistory) == .noSpace
    }

    /// Whether the history can become smaller. The changes of the last revision stay after any compaction.
    private var mayFreeHistory: Bool {
        guard settings.compactsNearQuota else { return false }
        let view = node.state.view
        return view.compacted < view.revision || !view.isSwept
    }

    /// Rejects a write that would take the store beyond its share of the memory. Returns about what it adds.
    func checkMemory(for command: Command, bytes: Int, _ call: Call) throws(RequestError) -> Int {
        guard command.needsRoom else { return 0 }
        let growth = MemoryBudget.growth(
            bytes: bytes + valueBytesRepeated(by: command), keys: Self.keysWritten(by: command, bytes: bytes))
        switch memory.admission(ofGrowth: growth, compacts: mayFreeHistory) {
        case .admitted: return growth
        case .later:
            if memory.writesInFlight == 0 { compactForMemory(writeWaits: true) }
            throw RequestError(EtcdError.tooManyRequests)
        case .noSpace where isRetry(call): return 0
        case .noSpace:
            raiseNoSpaceForMemory()
            guard memory.hasReserve(for: growth), emptiesQueue(command) else { throw RequestError(EtcdError.noSpace) }
            return growth
        }
    }

    /// A put that keeps its value makes a version of that size. It shares the bytes only until the store is read from a snapshot.
    private func valueBytesRepeated(by command: Command) -> Int {
        func bytes(_ put: PutOperation) -> Int {
            put.ignoresValue ? node.state.view.get(put.key)?.value.count ?? 0 : 0
        }
        func bytes(_ transaction: Transaction) -> Int { max(bytes(transaction.success), bytes(transaction.failure)) }
        func bytes(_ operations: [MVCC.Operation]) -> Int {
            operations.reduce(0) { sum, operation in
                switch operation {
                case .put(let put): sum + bytes(put)
                case .transaction(let nested): sum + bytes(nested)
                case .range, .deleteRange: sum
                }
            }
        }
        return switch command {
        case .put(let put): bytes(put)
        case .transaction(let transaction), .registry(_, let transaction?): bytes(transaction)
        case .conditional(_, let inner), .authorised(_, let inner), .attributed(_, let inner):
            valueBytesRepeated(by: inner)
        default: 0
        }
    }

    /// A transaction that only reads is kept decoded while it waits, in many times the bytes of its request.
    func holdMemory(for transaction: Transaction) throws(RequestError) {
        let bytes = 192 * Self.size(of: transaction)
        guard bytes > 32 << 10 else { return }
        guard memory.mayHold(bytes) else {
            throw RequestError(
                .resourceExhausted,
                "holdfast: this member has no memory for a transaction with so many operations now; retry later, or split it"
            )
        }
        memory.add(bytes)
    }

    private static func size(of transaction: Transaction) -> Int {
        func size(_ operations: [MVCC.Operation]) -> Int {
            operations.reduce(operations.count) { sum, operation in
                if case .transaction(let nested) = operation { sum + Self.size(of: nested) } else { sum }
            }
        }
        return transaction.comparisons.count + size(transaction.success) + size(transaction.failure)
    }

    private static func keysWritten(by command: Command, bytes: Int) -> Int {
        switch command {
        case .transaction(let transaction): transaction.putCount
        // A message or a claim has at least a few bytes in the command.
        case .registry: 2 + bytes / 64
        case .conditional(_, let inner), .authorised(_, let inner), .attributed(_, let inner):
            keysWritten(by: inner, bytes: bytes)
        default: 1
        }
    }

    private func raiseNoSpaceForMemory() {
        guard raiseNoSpace() else { return }
        log.error(
            "NOSPACE alarm: memory limit reached; writes fail, reads and deletions still work. Delete keys and compact, or give the member more memory.",
            ["limit": .count(memory.limit), "resident": .count(memory.resident), "state": .count(memory.state.total)])
    }

    /// Deletes the older half of the history, or all of it when little room is left. Any member may: their limits can differ.
    private func compactForMemory(writeWaits: Bool) {
        let view = node.state.view
        guard !isCompacting, settings.compactsNearQuota, view.isSwept else { return }
        func target(after floor: Revision) -> Revision {
            memory.level >= .critical ? view.revision : Revision((max(floor.number, 0) + view.revision.number + 1) / 2)
        }
        let command: Command
        let (history, waits) = (memory.state.store, responsesWaitForMemory)
        let registryFloor = view.changesFloor(ofKeysLike: SystemKeyspace.prefix)
        if memory.wantsCompaction(of: history.history, writeWaits: writeWaits, responsesWait: waits),
            view.compacted < view.revision
        {
            command = .compactByItself(Compaction(revision: target(after: view.compacted)))
        } else if memory.wantsCompaction(of: history.registryHistory, writeWaits: writeWaits, responsesWait: waits),
            registryFloor < view.revision, mayReclaim
        {
            command = .policy(.reclaim(.registryHistory(before: target(after: registryFloor))))
        } else {
            return
        }
        isCompacting = true
        metrics.compactionsForMemory &+= 1
        submit(.write(command: command.encode()), usesReserve: true) { [unowned self] _ in isCompacting = false }
    }

    /// Whether every member knows ``Coordination/Reclaim``.
    var mayReclaim: Bool { node.state.allows(.reclaim) }
}
