public import MVCC

/// Whether an entry holds its lock, or has won its election.
public enum LockStanding: Hashable, Sendable {
    case holds
    /// The number of entries ahead of it, where all keys of etcd's form count as one; 0 if it waits only for a time.
    case waits(behind: Int)
    /// It was released, or its lease has ended or is broken.
    case gone
}

/// Determines the holders of all locks and elections at one moment. Grants, fencing checks, waiting calls and listings
/// all use it.
///
/// The cost of a query about one entry does not grow with the number of holders or waiters.
public struct LockView: Sendable {
    package let table: LockTable
    package let store: StoreView
    package let leases: LeaseTable
    package let time: UInt64
    /// Whether the cluster has ``Feature/oneLock``.
    package let isOneLock: Bool

    package init(table: LockTable, store: StoreView, leases: LeaseTable, time: UInt64, isOneLock: Bool) {
        self.table = table
        self.store = store
        self.leases = leases
        self.time = time
        self.isOneLock = isOneLock
    }

    public func standing(of token: Int64, in name: LockName) -> LockStanding {
        if case .election(let queue) = name, table.records[queue.name]?.keys[token] == nil { return .gone }
        let (standing, lease) = place(of: token, in: name)
        return leases.isBroken(lease) ? .gone : standing
    }

    /// The lease of the entry; `.none` if the entry is gone.
    public func lease(of token: Int64, in name: LockName) -> LeaseID { place(of: token, in: name).lease }

    /// Like ``standing(of:in:)``, except that an entry whose lease is broken keeps its place. So does a candidate with a delay whose key is deleted.
    package func place(of token: Int64, in name: LockName) -> (standing: LockStanding, lease: LeaseID) {
        switch name {
        case .lock(let queue):
            guard let keyValue = store.get(queue.key(of: token)), let own = FencedLockEntry(keyValue) else {
                return (.gone, .none)
            }
            return (standing(of: own, in: queue, queue.delays(in: store)), keyValue.lease)
        case .election(let queue):
            guard let record = table.records[queue.name],
                let ticket = record.keys[token] ?? record.delayedCandidates[token]
            else { return (.gone, .none) }
            return (standing(ofKey: token, in: queue), ticket.lease)
        }
    }

    /// The standing of an entry of the lock, which may be one that is about to be added.
    func standing(of own: FencedLockEntry, in queue: FencedLockQueue, _ delays: LockDelays) -> LockStanding {
        let record = table.records[queue.name]
        let isFirst = record?.firstEntry { _ in true }?.token ?? .max >= own.token
        let ahead = isFirst ? 0 : queue.count(before: own.token, in: store)
        if let record, hasKey(ahead: own.token, record) { return .waits(behind: ahead + 1) }
        let isBehindOtherMode = record?.firstEntry { $0 != own.mode }?.token ?? .max < own.token
        guard !isBehindOtherMode, ahead < own.mode.holdersMax else { return .waits(behind: ahead) }
        let former = queue.formerHolders(delays, in: store, at: time)
        let fits = former.allSatisfy { $0.mode == own.mode } && ahead + former.count < own.mode.holdersMax
        return fits && !isRecovering ? .holds : .waits(behind: 0)
    }

    private func hasKey(ahead token: Int64, _ record: LockRecord) -> Bool {
        return !record.inheritedKeys.isEmpty || (isOneLock && record.lockKeys.hasAny(before: token))
    }

    /// The standing of a key of etcd's form, which may be one that is about to be created.
    func standing(ofKey token: Int64, in queue: EtcdLockQueue) -> LockStanding {
        if let record = table.records[queue.name] {
            if record.keys.hasAny(before: token) || record.delayedCandidates.hasAny(before: token) {
                return .waits(behind: 1)
            }
            if record.lockKeys[token] != nil, record.standIns.hasAny(before: token) { return .waits(behind: 1) }
        }
        return isRecovering || !delays(of: .election(queue)).isEmpty ? .waits(behind: 0) : .holds
    }

    private var isRecovering: Bool { table.recoveryEnd != nil }

    /// How long the ``Recovery`` still lasts; 0 only if there is none.
    public var recoveryNanoseconds: UInt64 { table.recoveryEnd.map { max(1, $0 - min($0, time)) } ?? 0 }

    /// The delays and minimum times of former holders that have not ended.
    public func delays(of name: LockName) -> [LockDelays.Delay] { name.delayed.delays(in: store, at: time) }

    /// The first entries of a queue, oldest first. Those of a lock include the keys of etcd's clients that are in its queue.
    public func tickets(in name: LockName, atMost countMax: Int) -> [(name: LockName, ticket: Ticket)] {
        guard let record = table.records[name.bytes] else { return [] }
        func first(_ line: TicketLine, of name: LockName) -> [(name: LockName, ticket: Ticket)] {
            line.tickets().prefix(countMax).map { (name, $0) }
        }
        guard case .lock = name else { return first(record.keys, of: name) }
        let keys = first(isOneLock ? record.lockKeys : record.inheritedKeys, of: .election(EtcdLockQueue(name.bytes)))
        let all = record.entries.flatMap { first($0.line, of: name) } + keys
        return Array(all.sorted { $0.ticket < $1.ticket }.prefix(countMax))
    }

    /// The number of keys of etcd's form below the name.
    public func keyCount(of queue: EtcdLockQueue) -> Int { table.records[queue.name]?.keys.count ?? 0 }

    /// Whether a key of etcd's form is also in the queue of the lock with its name.
    public func isInLock(_ token: Int64, of queue: EtcdLockQueue) -> Bool {
        table.records[queue.name].flatMap { isOneLock ? $0.lockKeys[token] : $0.inheritedKeys[token] } != nil
    }

    /// The names that have keys of etcd's form, in no order.
    public var namesWithKeys: some Sequence<[UInt8]> { table.records.lazy.filter { !$0.value.keys.isEmpty }.map(\.key) }

    /// The key of an election's winner, or of the holder of an etcd lock.
    public func leader(of queue: EtcdLockQueue) -> KeyValue? {
        guard let first = table.records[queue.name]?.keys.first,
            standing(of: first.token, in: .election(queue)) == .holds
        else { return nil }
        return store.get(queue.key(of: first.lease))
    }

    /// The entry with this token; nil also for a key of etcd's clients.
    public func entry(_ token: Int64, in name: LockName) -> FencedLockEntry? {
        store.get(name.entryKey(token)).flatMap(FencedLockEntry.init)
    }
}
