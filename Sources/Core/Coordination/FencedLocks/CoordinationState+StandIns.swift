internal import MVCC

extension LockView {
    /// The first and the last stand-ins of a name that are not needed. Those in between keep no key waiting that would not wait anyway.
    fileprivate func endedStandIns(of name: [UInt8]) -> [StandIn] {
        guard let record = table.records[name] else { return [] }
        // The time does not count here: a `Deadline` deletes the record of a delay that has ended.
        func hasDelay(_ name: LockName) -> Bool {
            return store.get(name.delayed.delayKey) != nil
        }
        let isLockDelayed = hasDelay(.lock(FencedLockQueue(unchecked: name)))
        let isElectionDelayed = table.recoveryEnd != nil || hasDelay(.election(EtcdLockQueue(name)))
        func isNeeded(_ token: Int64) -> Bool {
            let isBehindLock = isLockDelayed || record.entries.contains { $0.line.hasAny(before: token) }
            let isBehindLeader = isElectionDelayed || record.delayedCandidates.hasAny(before: token)
            return (isBehindLock && record.lockKeys.hasAny(after: token))
                || (isBehindLeader && record.foreignKeys.hasAny(after: token))
        }
        let first = Array(record.standIns.tickets().prefix { !isNeeded($0.token) })
        let lastKey = record.foreignKeys.last?.token ?? 0
        return Set(first + record.standIns.tickets(from: lastKey)).sorted().map { StandIn(name, token: $0.token) }
    }

    /// The leases of the entries between a stand-in and the one before it.
    fileprivate func leases(representedBy standIn: StandIn) -> [LeaseID] {
        guard let record = table.records[standIn.name] else { return [] }
        let before = record.standIns.last(before: standIn.token)?.token ?? 0
        let lines = [record.delayedCandidates] + record.entries.map(\.line)
        return lines.flatMap { $0.tickets(from: before).prefix { $0.token < standIn.token }.map(\.lease) }
    }
}

extension CoordinationState {
    /// Creates stand-ins at a revision before that of the command.
    mutating func addStandIns(below names: [[UInt8]], at place: Place) {
        var place = place
        place.isLast = false
        beginPartOfEntry()
        let standIns = names.map { StandIn($0, token: revision.next.number) }
        changeBesideCommand(
            standIns.flatMap { [$0.key, $0.recordKey] }.map { .put(PutOperation(key: $0, value: [])) }, at: place)
    }

    /// Deletes the stand-ins and the marks of lock keys that a command has ended, at a revision after its own.
    @inline(never)
    mutating func settleStandIns(at place: Place) {
        let ended = lockTable.takeUnsettled().flatMap { locks.endedStandIns(of: $0) }
        let keys = (ended.flatMap { [$0.key, $0.recordKey] } + lockTable.takeEndedMarks()).sorted(by: KeyRange.precedes)
        guard !keys.isEmpty else { return }
        changeBesideCommand(keys.map { .deleteRange(DeleteRangeOperation(KeyRange(key: $0))) }, at: place)
        settleStandIns(at: place)
    }

    /// Keeps a client's write from deleting stand-ins. Such a deletion breaks the leases that the stand-in represents
    /// instead, so that etcd's clients wait for the former holder as Holdfast's clients do.
    @inline(never)
    mutating func spareStandIns(from request: WriteRequest) {
        let found: [StandIn] =
            switch request {
            case .deleteRange(let delete): standIns(deletedBy: .deleteRange(delete))
            case .transaction(let transaction): standIns(deletedBy: .transaction(transaction))
            case .put, .compact: []
            }
        store.spared = found.isEmpty ? nil : SparedKeys(Set(found.map(\.key)))
    }

    /// Breaks the leases of the stand-ins that a write tried to delete. Call this when the write is complete.
    @inline(never)
    mutating func breakSparedStandIns() {
        let reached = store.spared.take()?.reached.sorted(by: KeyRange.precedes).compactMap(StandIn.init(key:)) ?? []
        for lease in reached.flatMap({ locks.leases(representedBy: $0) }) { markBroken(lease) }
    }

    /// The leases that a command may break by deleting stand-ins.
    func leasesBroken(byDeletionsOf command: Command) -> [LeaseID] {
        let found: [StandIn] =
            switch command {
            case .deleteRange(let delete): standIns(deletedBy: .deleteRange(delete))
            case .transaction(let transaction), .registry(_, let transaction?):
                standIns(deletedBy: .transaction(transaction))
            default: []
            }
        return found.flatMap(locks.leases(representedBy:))
    }

    /// The stand-ins that the operation may delete, in either branch of a transaction.
    private func standIns(deletedBy operation: MVCC.Operation) -> [StandIn] {
        switch operation {
        case .deleteRange(let delete):
            let query = RangeQuery(StandIn.records(of: delete.range), keysOnly: true)
            let found = (try? view.range(query))?.keyValues ?? []
            return found.compactMap { StandIn(recordKey: $0.key) }
        case .transaction(let nested): return (nested.success + nested.failure).flatMap(standIns(deletedBy:))
        case .put, .range: return []
        }
    }

    /// A stand-in counts once for each deletion that reaches it.
    func standInCount(deletedBy transaction: Transaction) -> Int {
        [transaction.success, transaction.failure].joined().reduce(0) { count, operation in
            switch operation {
            case .deleteRange(let delete): count + view.count(StandIn.records(of: delete.range))
            case .transaction(let nested): count + standInCount(deletedBy: nested)
            case .put, .range: count
            }
        }
    }

    /// Makes changes at a revision of their own.
    mutating func changeBesideCommand(_ changes: [MVCC.Operation], at place: Place) {
        var (place, unlimited) = (place, Int.max)
        place.purpose = .registry(RegistryWork(result: .hold(.released), hasTransaction: false))
        _ = change(changes, at: place, &unlimited)
    }
}
