internal import Bytes
public import MVCC

/// Encodes a whole state in pieces. In the format `byKey` equal states have equal encodings, on every member.
public struct StateSnapshotEncoder: Sendable {
    public static let format = StateSnapshotFormat.format

    /// Encoded bytes from before the store that were not returned yet.
    private var head: [UInt8]
    private var checksum = CRC32C()
    private let leases: LeaseTable
    private let operations: ClientRequestTable
    private let audit: AuditLog
    private var auditCursor = (range: 0, record: 0)
    private var shard = 0
    private var shardOfEnded = 0
    private var isHeadComplete = false
    private var store: SnapshotEncoder
    /// The new copy of a mirror, which follows the store.
    private var secondStore: StoreView?

    /// The state can change in the meantime: this encodes the state as it is now. An entry that is being applied in slices is not part of it.
    ///
    /// - Parameter format: that of the keys and values: `byKey`, or ``CoordinationState/fastestSnapshotFormat``.
    public init(_ state: CoordinationState, format: SnapshotFormat = .byKey) {
        head = [StateSnapshotFormat.format]
        head.append(section: .place, Self.place(of: state))
        head.append(section: .members, Self.members(of: state))
        leases = state.leases
        if leases.grants > 0 {
            var grants: [UInt8] = []
            grants.appendVarint(leases.grants)
            head.append(section: .grants, grants)
        }
        operations = state.operations
        if !operations.isPristine {
            var issued: [UInt8] = []
            issued.appendVarint(operations.issued)
            head.append(section: .issued, issued)
        }
        if operations.removedNames.count > 0 { head.append(section: .removedNames, operations.removedNames.encode()) }
        if !state.alarms.raised.isEmpty { head.append(section: .alarms, Self.alarms(of: state)) }
        if !state.registryHistory.isPristine { head.append(section: .registryHistory, Self.registryHistory(of: state)) }
        if !state.members.pledges.isEmpty { head.append(section: .pledges, Self.pledges(of: state)) }
        if !state.auth.isPristine { head.append(section: .auth, state.auth.encode()) }
        if let migration = state.migration { head.append(section: .migration, migration.encode()) }
        if !state.history.isPristine { head.append(section: .history, state.history.encode()) }
        if state.allows(.revisionTimes), state.revisionTimes.count > 0 {
            head.append(section: .revisionTimes, state.revisionTimes.encode())
        }
        if !state.quotas.isEmpty { head.append(section: .quotas, state.quotas.encode()) }
        if let erasure = state.lastErasure { head.append(section: .lastErasure, erasure.encode()) }
        if let pending = state.erasing { head.append(section: .erasing, pending.encode()) }
        audit = state.audit
        if !audit.isPristine { head.append(section: .audit, audit.encodeSettings()) }
        if let losses = audit.encodeLosses() { head.append(section: .auditLosses, losses) }
        if audit.access.count > 0 { head.append(section: .accessAudit, audit.encodeAccess()) }
        checksum.add(head)
        store =
            if case .copying(let copy) = state.migration { SnapshotEncoder(copy.view) } else {
                SnapshotEncoder(state.view, format: format)
            }
        if case .copying(let copy) = state.migration { secondStore = copy.newView }
    }

    /// The next bytes, at least one and at most `bytesMax`; nil at the end.
    public mutating func next(bytesMax: Int) -> [UInt8]? {
        while head.isEmpty, !isHeadComplete { makeHead() }
        guard !head.isEmpty else {
            if let piece = store.next(bytesMax: bytesMax) { return piece }
            guard let second = secondStore.take() else { return nil }
            store = SnapshotEncoder(second)
            return store.next(bytesMax: bytesMax)
        }
        let piece = Array(head.prefix(max(bytesMax, 1)))
        head.removeFirst(piece.count)
        return piece
    }

    /// Encodes the next part of the head: records of the audit log, one shard of the leases or of the client requests, or the end.
    private mutating func makeHead() {
        if let records = audit.encodeRecords(from: &auditCursor) {
            head.append(section: .auditRecords, records)
            return checksum.add(head)
        }
        if let ended = leases.endedKeyLeases.encode(from: &shardOfEnded) {
            head.append(section: .endedKeyLeases, ended)
            return checksum.add(head)
        }
        if shard >= leases.shards.count, shard - leases.shards.count < ClientRequestTable.shardCount,
            !operations.isPristine
        {
            let part = operations.encode(shard: shard - leases.shards.count)
            shard += 1
            guard let part else { return }
            head.append(section: .operations, part)
            checksum.add(head)
            return
        }
        guard shard < leases.shards.count else {
            head.append(StateSnapshotFormat.Section.end.rawValue)
            checksum.add(head)
            head.appendBigEndian(checksum.value)
            isHeadComplete = true
            return
        }
        let leases = leases.shards[shard]
        shard += 1
        guard !leases.isEmpty else { return }
        head.append(section: .leases, Self.leases(of: leases))
        checksum.add(head)
    }

    /// Encodes a shard of the leases.
    static func leases(of shard: [LeaseID: Lease]) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendVarint(UInt64(shard.count))
        for (id, lease) in shard.sorted(by: { $0.key < $1.key }) {
            bytes.appendBigEndian(id.rawValue)
            bytes.appendVarint(lease.generation)
            bytes.appendVarint(lease.timeToLive.milliseconds)
            bytes.appendBigEndian(lease.deadline)
            bytes.append((lease.isDeferred ? 1 : 0) | (lease.isBroken ? 2 : 0) | (lease.endsWithKeys ? 4 : 0))
        }
        return bytes
    }

    /// Encodes the small tables: everything in the state except keys, leases, client requests and the records of the audit log.
    static func tables(of state: CoordinationState) -> [UInt8] {
        members(of: state) + alarms(of: state) + pledges(of: state) + state.auth.encode() + registryHistory(of: state)
            + state.quotas.encode() + (state.audit.isPristine ? [] : state.audit.encodeSettings())
    }

    private static func registryHistory(of state: CoordinationState) -> [UInt8] {
        var bytes: [UInt8] = []
        state.registryHistory.encode(to: &bytes)
        return bytes
    }

    private static func place(of state: CoordinationState) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendBigEndian(state.appliedIndex)
        bytes.appendBigEndian(state.appliedTerm)
        bytes.appendBigEndian(state.time)
        bytes.appendBigEndian(state.hash)
        bytes.appendVarint(UInt64(state.featureLevel))
        return bytes
    }

    private static func alarms(of state: CoordinationState) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendVarint(UInt64(state.alarms.raised.count))
        for raised in state.alarms.raised {
            bytes.append(raised.alarm)
            bytes.append(raised.isOwn ? 1 : 0)
        }
        return bytes
    }

    private static func pledges(of state: CoordinationState) -> [UInt8] {
        var bytes: [UInt8] = []
        for pledge in state.members.pledges { bytes.append(pledge) }
        return bytes
    }

    private static func members(of state: CoordinationState) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendVarint(UInt64(state.members.members.count))
        for member in state.members.members { bytes.append(member) }
        for ids in [state.members.present, state.members.removed] {
            bytes.appendVarint(UInt64(ids.count))
            for id in ids { bytes.appendVarint(id) }
        }
        return bytes
    }
}

extension CoordinationState {
    /// `chunks` if the store has no compacted versions left and no migration is under way; otherwise `byKey`.
    public var fastestSnapshotFormat: SnapshotFormat {
        view.isSwept && !isMigrating ? .chunks : .byKey
    }
}

extension [UInt8] {
    fileprivate mutating func append(section: StateSnapshotFormat.Section, _ bytes: [UInt8]) {
        append(section.rawValue)
        appendLengthPrefixed(bytes)
    }
}
