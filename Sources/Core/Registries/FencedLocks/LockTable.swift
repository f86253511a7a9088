public import MVCC

/// The ``LockRecord`` of each name. Every log entry that changes a queue updates its record, whichever client has sent
/// it.
///
/// The table is derived from the keys, so it is in no snapshot, and is the same whenever a member builds it.
/// ``LockView`` reads it.
public struct LockTable: Sendable {
    package private(set) var records: [[UInt8]: LockRecord] = [:]
    /// For each entry that was requested under other locks: their tokens.
    private(set) var enclosing: [NamedToken: [Int64]] = [:]
    /// When the ``Recovery`` ends; nil if there is none.
    package private(set) var recoveryEnd: UInt64?
    /// See ``ClusterHistory/inheritsLocksThrough``.
    private var moved = Revision.zero
    package private(set) var standInCount = 0
    package private(set) var keyCount = 0

    /// The keys that have a ``LockKeyMark``.
    private var marked: Set<[UInt8]> = []
    /// The marks whose keys are gone.
    private var endedMarks: [[UInt8]] = []

    /// The names whose stand-ins or marks may have ended. The same entry deletes these.
    package private(set) var unsettled: Set<[UInt8]> = []

    /// Recent changes, which wake the calls that wait for a lock.
    public private(set) var changes = LockChanges()

    struct NamedToken: Hashable, Sendable {
        var name: LockName
        var token: Int64
    }

    package init() {}

    /// Reads all keys with a lease, the marks of lock keys, and the records of stand-ins.
    package init(in store: StoreView, _ leased: LeasedKeys, movedAt moved: Revision?) {
        self.moved = moved ?? .zero
        var found: [KeyValue] = []
        for lease in leased.leases {
            for key in leased.keys(of: lease)
            where EtcdLockQueue.isEntry(key, of: lease) || LockName.entry(ofKey: key) != nil {
                if let keyValue = store.get(key) { found.append(keyValue) }
            }
        }
        found.sort { ($0.created, $0.lease) < ($1.created, $1.lease) }
        let standIns = (try? store.range(RangeQuery(.prefix(StandIn.records))))?.keyValues ?? []
        let marks = (try? store.range(RangeQuery(.prefix(LockKeyMark.prefix))))?.keyValues ?? []
        let recovery = [store.get(Recovery.key)].compactMap(\.self)
        for keyValue in [marks, found, standIns, recovery].joined() { set(keyValue, true, store) }
        // A restore or a takeover has deleted these keys with their leases.
        for key in marked.subtracting(found.lazy.map(\.key)) { endMark(of: key) }
        changes = LockChanges()
    }

    package var memoryBytes: Int { 320 * records.count + 96 * (keyCount + marked.count) }

    package var hasInheritedKeys: Bool { records.values.contains { !$0.inheritedKeys.isEmpty } }

    /// Whether a change of a user's key may affect a queue. Returns quickly for unrelated keys.
    @inlinable @inline(__always)
    package func concerns(_ change: ChangeSummary, of key: [UInt8]) -> Bool {
        if let lease = change.current?.lease, EtcdLockQueue.isEntry(key, of: lease) { return true }
        if let lease = change.previous?.lease, EtcdLockQueue.isEntry(key, of: lease) { return true }
        return false
    }

    /// - Parameter store: has the change, and all others of its revision.
    package mutating func note(_ change: Change, in store: StoreView) {
        let isReplaced = change.kind == .put && change.previous?.lease == change.current.lease
        if let previous = change.previous, !isReplaced { set(previous, false, store) }
        if change.kind == .put { set(change.current, true, store) }
    }

    /// The entries of a lease that is broken no longer hold or wait.
    package mutating func noteBreak(of lease: LeaseID, _ attached: LeasedKeys, in store: StoreView) {
        // More changes than the list keeps. Reset it, so that readers check all queues.
        guard attached.count(of: lease) <= LockChanges.keptMax else { return changes = LockChanges() }
        for key in attached.keys(of: lease) {
            if let (name, token) = LockName.entry(ofKey: key) { changes.add(name.bytes, token) }
            if let queue = EtcdLockQueue(key: key, of: lease), let created = store.get(key)?.created {
                changes.add(queue.name, created.number)
            }
        }
    }

    package mutating func takeUnsettled() -> [[UInt8]] {
        defer { unsettled = [] }
        return unsettled.sorted(by: KeyRange.precedes)
    }

    package mutating func takeEndedMarks() -> [[UInt8]] {
        defer { endedMarks = [] }
        return endedMarks
    }

    /// Whether the key is an entry of a lock, and a put would hide that.
    package func needsMark(_ keyValue: KeyValue) -> Bool {
        guard !marked.contains(keyValue.key), let queue = EtcdLockQueue(key: keyValue.key, of: keyValue.lease),
            let lockKeys = records[queue.name]?.lockKeys
        else { return false }
        let token = keyValue.created.number
        return lockKeys.tickets(from: token).prefix { $0.token == token }.contains { $0.lease == keyValue.lease }
    }

    private mutating func endMark(of key: [UInt8]) {
        endedMarks.append(LockKeyMark.prefix + key)
        unsettled.insert(Array(key[..<(key.lastIndex(of: UInt8(ascii: "/")) ?? 0)]))
    }

    private mutating func set(_ keyValue: KeyValue, _ isPresent: Bool, _ store: StoreView) {
        let key = keyValue.key
        guard SystemKeyspace.contains(key) else { return setKey(keyValue, isPresent, store) }
        if let (name, token) = LockName.entry(ofKey: key), let entry = FencedLockEntry(keyValue) {
            let ticket = Ticket(token: token, lease: keyValue.lease)
            if !entry.enclosing.isEmpty {
                enclosing[NamedToken(name: name, token: token)] = isPresent ? entry.enclosing : nil
            }
            change(name.bytes, token) { record in
                switch name {
                case .lock: record.set(ticket, entry.mode, isPresent)
                case .election: record.delayedCandidates.set(ticket, isPresent && entry.delayMilliseconds > 0)
                }
            }
        } else if let name = LockName(delayKey: key) {
            for name in [name.bytes, name.delayed.name] { change(name, 0) { _ in } }
        } else if let standIn = StandIn(recordKey: key) {
            standInCount += isPresent ? 1 : -1
            change(standIn.name, 0) { $0.standIns.set(Ticket(token: standIn.token, lease: .none), isPresent) }
        } else if let key = LockKeyMark.key(markedBy: key) {
            if isPresent { marked.insert(key) } else { marked.remove(key) }
        } else if key == Recovery.key {
            recoveryEnd = isPresent ? Recovery.end(in: keyValue.value) : nil
            unsettled.formUnion(records.lazy.filter { !$0.value.standIns.isEmpty }.map(\.key))
            changes = LockChanges()
        }
    }

    private mutating func setKey(_ keyValue: KeyValue, _ isPresent: Bool, _ store: StoreView) {
        guard let queue = EtcdLockQueue(key: keyValue.key, of: keyValue.lease) else { return }
        let ticket = Ticket(token: keyValue.created.number, lease: keyValue.lease)
        let isForeign = isPresent && store.get(LockName.election(queue).entryKey(ticket.token))?.lease != ticket.lease
        let isInherited = isForeign && keyValue.value.isEmpty && keyValue.modified <= moved
        let isMarked = marked.contains(keyValue.key)
        let isOfLock = isForeign && (isMarked || (keyValue.value.isEmpty && keyValue.version == 1))
        if isMarked, !isPresent { endMark(of: keyValue.key) }
        var added = 0
        change(queue.name, ticket.token) { record in
            added = -record.keys.count
            record.keys.set(ticket, isPresent)
            added += record.keys.count
            record.foreignKeys.set(ticket, isForeign)
            record.lockKeys.set(ticket, isInherited || isOfLock)
            record.inheritedKeys.set(ticket, isInherited)
        }
        keyCount += added
    }

    private mutating func change(_ name: [UInt8], _ token: Int64, _ body: (inout LockRecord) -> Void) {
        var record = records.removeValue(forKey: name) ?? LockRecord()
        body(&record)
        if !record.standIns.isEmpty { unsettled.insert(name) }
        if !record.isEmpty { records[name] = record }
        changes.add(name, token)
    }
}

/// The latest changes of queues. They are not part of the state: each member records only the changes that it has
/// applied.
public struct LockChanges: Sendable {
    /// A reader's position in the changes.
    public struct Position: Sendable {
        fileprivate var origin: Origin?
        fileprivate var count = 0

        public init() {}
    }

    fileprivate final class Origin: Sendable {}

    fileprivate static let keptMax = 8_192

    private let origin = Origin()
    private var kept: [(name: [UInt8], token: Int64)] = []
    private var dropped = 0

    fileprivate mutating func add(_ name: [UInt8], _ token: Int64) {
        if kept.count == Self.keptMax {
            kept.removeFirst(Self.keptMax / 2)
            dropped += Self.keptMax / 2
        }
        kept.append((name, token))
    }

    public var end: Position {
        var end = Position()
        (end.origin, end.count) = (origin, dropped + kept.count)
        return end
    }

    /// The queues that have changed since `position`, each with the token of the changed entry, or 0. Nil if any queue
    /// may have changed.
    public func since(_ position: Position) -> [(name: [UInt8], token: Int64)]? {
        guard position.origin === origin, (dropped...dropped + kept.count).contains(position.count) else { return nil }
        return Array(kept[(position.count - dropped)...])
    }
}
