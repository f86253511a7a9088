internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Observability
internal import Raft
internal import Replica
internal import ServerConfiguration

/// Keeps the member within its ``MemoryBudget``.
extension ServiceHost {
    /// Call this at each tick, and when the budget ``MemoryBudget/wantsMeasurement``.
    ///
    /// - Parameter trim: returns free memory to the kernel, so that it raises no alarm.
    public func measureMemory(resident: Int, trim: (inout MemoryBudget) -> Void = { _ in }) {
        memory.measured(resident: resident, state: node.state.memory)
        memory.keepsOldState = node.isWritingSnapshot
        trim(&memory)
        guard node.raft.leader != nil, !isMigrating else { return }
        evictClientIDs()
        guard memory.level > .comfortable || memory.isCritical || responsesWaitForMemory else { return }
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
        guard settings.compactsNearQuota, !isMigrating else { return false }
        let view = node.state.view
        return view.compacted < view.revision || !view.isSwept
    }

    /// Rejects a write that would take the store beyond its share of the memory. Returns about what it adds.
    func checkMemory(for command: Command, bytes: Int, _ call: Call) throws(RequestError) -> Int {
        guard command.needsRoom else { return 0 }
        var repeated = valueBytesRepeated(by: command)
        // Each member admits writes by itself, and the limits of the log do not see these bytes. So it takes only its part of the room.
        if repeated > 0 { repeated *= max(node.raft.configuration.members.count, 1) }
        let growth = MemoryBudget.growth(bytes: bytes + repeated, keys: Self.keysWritten(by: command, bytes: bytes))
        switch memory.admission(ofGrowth: growth, compacts: mayFreeHistory) {
        case .admitted: return growth
        case .later:
            if memory.writesInFlight == 0 { compactForMemory(writeWaits: true) }
            throw RequestError(EtcdError.tooManyRequests)
        case .noSpace:
            if try isRetry(call) { return 0 }
            if mayRaiseNoSpace(call, isNearlyFull: isOutOfMemory) { raiseNoSpaceForMemory() }
            guard memory.hasReserve(for: growth), freesSpace(command) else { throw RequestError(EtcdError.noSpace) }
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
    func holdMemory(for transaction: Transaction) throws(RequestError) { try holdMemory(Self.size(of: transaction)) }

    /// For what a call keeps while it waits for a read.
    @inline(__always)
    func holdMemory(_ bytes: Int) throws(RequestError) {
        guard bytes > 4 << 10 else { return }
        guard memory.mayHold(bytes) else {
            // Clients of 0.3.0 wait only if the text ends in "retry later".
            let rest =
                bytes > 1 << 20 ? "so large a request now; retry later, or split it" : "the request now; retry later"
            throw RequestError(
                .resourceExhausted, "holdfast: this member has no memory for \(rest)", bytes > 1 << 20 ? .split : .wait)
        }
        memory.add(bytes)
    }

    private static func size(of transaction: Transaction) -> Int {
        func size(_ operations: [MVCC.Operation]) -> Int {
            operations.reduce(operations.count * 192) { sum, operation in
                switch operation {
                case .transaction(let nested): sum + Self.size(of: nested)
                case .range(let query): sum + query.range.key.count + query.range.end.count
                case .put, .deleteRange: sum
                }
            }
        }
        return transaction.comparisons.reduce(size(transaction.success) + size(transaction.failure)) {
            sum, comparison in
            let value = if case .value(let value) = comparison.target { value.count } else { 0 }
            return sum + 192 + comparison.range.key.count + comparison.range.end.count + value
        }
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
            "NOSPACE alarm: memory limit reached; writes fail, reads and deletions still work. Delete what fills the store, or give the member more memory.",
            [
                "limit": .count(memory.limit), "resident": .count(memory.resident), "state": .count(memory.state.total),
                "largest": .text(StoreUsage(node.state).text),
            ])
    }

    /// Deletes the older half of the history, or all of it when little room is left. Any member may: their limits can differ.
    private func compactForMemory(writeWaits: Bool) {
        let view = node.state.view
        guard !isCompacting, view.isSwept else { return }
        func target(after floor: Revision) -> Revision {
            memory.level >= .critical ? view.revision : Revision((max(floor.number, 0) + view.revision.number + 1) / 2)
        }
        let command: Command
        let (history, waits) = (memory.state.store, responsesWaitForMemory)
        let registryFloor = view.changesFloor(ofKeysLike: SystemKeyspace.prefix)
        if memory.wantsCompaction(of: history.history, writeWaits: writeWaits, responsesWait: waits),
            view.compacted < view.revision, settings.compactsNearQuota
        {
            command = .compactByItself(Compaction(revision: target(after: view.compacted)))
        } else if memory.wantsCompaction(of: history.registryHistory, writeWaits: writeWaits, responsesWait: waits),
            registryFloor < view.revision
        {
            command = .policy(.reclaim(.registryHistory(before: target(after: registryFloor))))
        } else {
            let all = history.history + history.registryHistory
            if memory.wantsCompaction(of: all, writeWaits: writeWaits, responsesWait: false) {
                compactLastRevision(view)
            }
            return
        }
        metrics.compactionsForMemory &+= 1
        compact(with: command)
    }
}
