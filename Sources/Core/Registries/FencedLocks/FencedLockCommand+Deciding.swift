internal import Bytes
internal import MVCC
internal import OldRules

extension FencedLockCommand {
    package func decide(in registry: RegistryView, hasTransaction: Bool) -> RegistryDecision<FencedLockResult> {
        switch self {
        case .acquire(let request): return LockTake(request).decide(in: registry)
        case .take(let take): return take.decide(in: registry)
        case .release(let queue, let token):
            // Below level 7 a transaction does not need the lock.
            return LockLeave([.lock(queue)], token: token)
                .decide(in: registry, mustHold: hasTransaction && registry.allows(Feature.oneLock))
        case .leave(let leave): return leave.decide(in: registry, mustHold: hasTransaction)
        case .clearElection(let queue): return Self.clear(LockName.election(queue).delayed, registry) { _ in true }
        case .keep(let queue, token: 0, milliseconds: 0):
            return Self.clear(queue, registry) { token in
                !registry.allows(.oneLock) || registry.enclosingTokens.contains(token)
                    || registry.locks.standing(of: token, in: .lock(queue)) == .gone
            }
        case .keep(let queue, let token, milliseconds: 0): return Self.clear(queue, registry) { $0 == token }
        case .keep(let queue, let token, let milliseconds):
            guard let holder = registry.locks.entry(token, in: .lock(queue)),
                registry.locks.standing(of: token, in: .lock(queue)) == .holds
            else { return .rejected(.notHolding(token)) }
            var delays = queue.delays(in: registry.store)
            delays.add(
                of: holder, milliseconds: milliseconds, after: registry.time, timeOfDay: registry.timeOfDay,
                isPerHolder: true)
            return .done([queue.storing(delays)] + registry.deletionsOfEndedDelays(besides: queue), .released)
        }
    }

    /// Ends the delays of some tokens.
    private static func clear(_ queue: FencedLockQueue, _ registry: RegistryView, isCleared: (Int64) -> Bool)
        -> RegistryDecision<FencedLockResult>
    {
        var delays = queue.delays(in: registry.store)
        delays.remove(ofTokens: isCleared)
        return .done(registry[queue.delayKey] == nil ? [] : [queue.storing(delays)], .released)
    }
}

extension RegistryError {
    fileprivate static func notHolding(_ token: Int64) -> Self {
        RegistryError(.staleToken, "token \(token) does not hold this lock")
    }
}

extension LockTake {
    public init(_ request: FencedLockRequest) {
        self.init([.lock(request.queue)], request.mode, lease: request.lease)
        (mayWait, delayMilliseconds, label) = (request.mayWait, request.delayMilliseconds, request.label)
    }

    fileprivate func decide(in registry: RegistryView) -> RegistryDecision<FencedLockResult> {
        guard registry.leases[lease].map({ !$0.isBroken }) ?? (timeToLive != nil) else {
            return .rejected(
                RegistryError(.expired, "lease \(String(lease.rawValue, radix: 16)) has ended or never was"))
        }
        do throws(RegistryError) {
            if let token = try earlierToken(in: registry) {
                return .done([], output(token, names.map { registry.locks.standing(of: token, in: $0) }))
            }
            try checkLimitOfLease(in: registry)
            var entry = FencedLockEntry(
                token: registry.revision.number, mode: mode, delayMilliseconds: delayMilliseconds, label: label)
            // A request for several locks keeps each of them while it waits for the others.
            entry.enclosing = registry.enclosingTokens + (names.count > 1 ? [entry.token] : [])
            var changes = names.map {
                MVCC.Operation.put(PutOperation(key: $0.entryKey(entry.token), value: entry.encode(), lease: lease))
            }
            var standings: [LockStanding] = []
            for name in names { standings.append(try enter(entry, name, registry, &changes)) }
            return .done(changes, output(entry.token, standings))
        } catch {
            return .rejected(error)
        }
    }

    private func checkLimitOfLease(in registry: RegistryView) throws(RegistryError) {
        let (attached, most) = (registry.leases.attached, FencedLockLimits.entriesPerLeaseMax)
        guard attached.count(of: lease) + names.count > most, registry.allows(Feature.entryBudget) else { return }
        let entries = [FencedLockQueue.places, LockName.candidates].map { attached.count(of: lease, in: .prefix($0)) }
        guard entries.reduce(names.count, +) > most else { return }
        throw RegistryError(
            .limit, "a lease holds or waits for at most \(most) locks; release some, or use another session",
            current: Int64(most))
    }

    /// The token of the same request, if the lease has its entries already.
    private func earlierToken(in registry: RegistryView) throws(RegistryError) -> Int64? {
        let own = names.map { name -> KeyValue? in
            switch name {
            case .lock(let queue):
                registry.leases.attached.first(of: lease, in: queue.range).flatMap(registry.store.get)
            case .election(let queue): registry[queue.key(of: lease)]
            }
        }
        guard let token = own.lazy.compactMap(\.self).first?.created.number else { return nil }
        guard names.allSatisfy({ registry.locks.entry(token, in: $0)?.mode == mode }) else {
            throw RegistryError(.exists, "the lease has a place of another mode in this queue", current: token)
        }
        return token
    }

    /// Returns the standing that the new entry has in one queue.
    private func enter(
        _ entry: FencedLockEntry, _ name: LockName, _ registry: RegistryView, _ changes: inout [MVCC.Operation]
    ) throws(RegistryError) -> LockStanding {
        let (locks, standing) = (registry.locks, try standing(of: entry, in: name, registry, &changes))
        guard !mayWait, standing != .holds else { return standing }
        if case .lock = name, locks.table.records[name.bytes]?.inheritedKeys.isEmpty == false {
            throw RegistryError(.taken, "the lock is held since before the move from etcd")
        }
        guard locks.table.recoveryEnd == nil else {
            throw RegistryError(
                .taken, "after a restore or a takeover, locks wait until their former holders must have stopped")
        }
        throw RegistryError(
            .taken, "the lock is held", current: locks.tickets(in: name, atMost: 1).first?.ticket.token ?? 0)
    }

    private func standing(
        of entry: FencedLockEntry, in name: LockName, _ registry: RegistryView, _ changes: inout [MVCC.Operation]
    ) throws(RegistryError) -> LockStanding {
        guard case .lock(let queue) = name else {
            return registry.locks.standing(ofKey: entry.token, in: EtcdLockQueue(name.bytes))
        }
        let (store, record) = (registry.store, registry.locks.table.records[queue.name])
        var delays = queue.delays(in: store)
        if delays.isPerHolder, delays.shortenMinimumTimes(at: registry.time, timeOfDay: registry.timeOfDay) {
            changes.append(queue.storing(delays))
        }
        let count = record?.entries.reduce(0) { $0 + $1.line.count } ?? 0
        let former = queue.formerHolders(delays, in: store, at: registry.time)
        guard count + former.count(where: { $0.token != 0 }) < FencedLockLimits.placesMax else {
            throw RegistryError(.limit, "as many wait for this lock as may", current: Int64(FencedLockLimits.placesMax))
        }
        let first = record?.firstEntry { if case .permit = $0 { true } else { !registry.allows(.semaphoresWait) } }
        if case .permit = mode, let first, first.mode != mode {
            throw RegistryError(
                .exists, "the lock is in use with another number of permits, or without any", current: first.token)
        }
        if delayMilliseconds > 0, registry.allows(.delayPerHolder) {
            changes += registry.deletionsOfEndedDelays(besides: queue)
        }
        return registry.locks.standing(of: entry, in: queue, delays)
    }

    private func output(_ token: Int64, _ standings: [LockStanding]) -> FencedLockResult {
        let behind = standings.map { if case .waits(let count) = $0 { count } else { 0 } }.max() ?? 0
        return .placed(token: token, isHeld: standings.allSatisfy { $0 == .holds }, behind: behind)
    }
}

extension LockLeave {
    fileprivate func decide(in registry: RegistryView, mustHold: Bool) -> RegistryDecision<FencedLockResult> {
        let entries = names.flatMap { keys(in: $0, registry) }
        guard let lease = entries.first?.lease else {
            return .rejected(RegistryError(.staleToken, "no place of this lock has token \(token) any more"))
        }
        func holds() -> Bool { names.allSatisfy { registry.locks.standing(of: token, in: $0) == .holds } }
        guard !mustHold || holds() else { return .rejected(.notHolding(token)) }
        guard !sparesHolder || !holds() else { return .done([], .released) }
        var changes = entries.map { MVCC.Operation.deleteRange(DeleteRangeOperation(KeyRange(key: $0.key))) }
        if beginsDelay { changes += registry.delays(after: entries.map(\.key)).map(MVCC.Operation.put) }
        return .done(changes, endsLease ? .releasedWithLease(lease) : .released)
    }

    /// The entry, and the key of a candidate.
    private func keys(in name: LockName, _ registry: RegistryView) -> [KeyValue] {
        let entry = registry[name.entryKey(token)].map { [$0] } ?? []
        guard case .election(let queue) = name, let ticket = registry.locks.table.records[queue.name]?.keys[token]
        else {
            return entry
        }
        return entry + [registry[queue.key(of: ticket.lease)]].compactMap(\.self)
    }
}
