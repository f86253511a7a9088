internal import Bytes
public import Coordination
internal import EtcdAPI
internal import MVCC
internal import Protobuf

/// Creates a backup of a state as a snapshot of etcd, in steps of limited work. The state can change in the meantime.
///
///     sorting ──► measuring ──► writing ──► hash ──► ended
///
/// etcd stores versions in the order of their revisions, so they are sorted first.
/// The first page states the length of the file, so all records are measured before they are written.
public struct EtcdSnapshotWriter: Sendable {
    private enum Phase: Sendable {
        case sorting
        case measuring(start: SnapshotRecords)
        case writing
        case hash
        case ended
    }

    /// How many versions or records one step sorts or measures.
    private static let recordsPerStep = 4_096

    private var phase = Phase.sorting
    private var records: SnapshotRecords
    private var database = BoltWriter()
    /// The bytes at the front of the database's output that were returned already.
    private var sent = 0
    private var remaining = 0
    private var hash = SHA256()

    public init(_ state: CoordinationState, clusterID: UInt64) {
        records = SnapshotRecords(state, clusterID: clusterID)
    }

    /// Whether the hash has been returned.
    public var hasEnded: Bool { if case .ended = phase { true } else { false } }

    /// Continues the preparation, or returns the next piece of `bytesMax` bytes. Only the last piece before the hash can be shorter.
    public mutating func next(bytesMax: Int) -> BackupWriter.Step {
        switch phase {
        case .sorting:
            if records.prepare(budget: Self.recordsPerStep) { phase = .measuring(start: records) }
            return .counting
        case .measuring(let start):
            var budget = Self.recordsPerStep
            while budget > 0, !records.isAtEnd { budget -= records.addNext(to: &database) }
            guard records.isAtEnd else { return .counting }
            let layout = database.finish()
            (records, database, remaining, phase) = (start, BoltWriter(layout), layout.fileBytes, .writing)
            return .counting
        case .writing:
            let piece = makePiece(min(max(bytesMax, 1), remaining))
            remaining -= piece.count
            hash.add(piece)
            if remaining == 0 { phase = .hash }
            return .piece(piece, remaining: remaining)
        case .hash:
            phase = .ended
            return .piece(hash.digest.bytes, remaining: 0)
        case .ended: return .ended
        }
    }

    private mutating func makePiece(_ count: Int) -> [UInt8] {
        if database.output.count - sent < count {
            database.output.removeFirst(sent)
            sent = 0
        }
        while database.output.count - sent < count {
            invariant(!records.isAtEnd, "a file has the length that was measured")
            _ = records.addNext(to: &database)
            if records.isAtEnd { _ = database.finish() }
        }
        defer { sent += count }
        return Array(database.output[sent..<(sent + count)])
    }
}

/// The records of all buckets of a state, one after the other.
private struct SnapshotRecords: Sendable {
    private static let pieceBytes = 64 << 10

    @Indirect private var state: CoordinationState
    private var versions: VersionsByRevision
    private var leases: LeasesByID
    private var own: BackupWriter
    /// The first piece of Holdfast's own bucket, which ends the preparation of its writer.
    private var firstPiece: [UInt8]?
    private var buckets = EtcdBuckets.Name.allCases[...]
    /// The number of records that the current bucket has so far.
    private var count = 0
    private var lastRevision = Revision.initial
    /// Reused for each version.
    private var key: [UInt8] = []

    var isAtEnd: Bool { buckets.isEmpty }

    init(_ state: CoordinationState, clusterID: UInt64) {
        self.state = state
        versions = VersionsByRevision(state.view)
        leases = LeasesByID(state.leases)
        own = BackupWriter(state.withoutUsersKeys, clusterID: clusterID)
    }

    /// Does a part of the work that precedes the first record. Returns whether all of it is done.
    mutating func prepare(budget: Int) -> Bool {
        guard versions.prepare(budget: budget), leases.prepare(budget: budget) else { return false }
        if case .piece(let piece, _) = own.next(bytesMax: Self.pieceBytes) { firstPiece = piece }
        return firstPiece != nil
    }

    /// Adds a record or ends a bucket. Returns the work that this took, as a number of small records.
    mutating func addNext(to database: inout BoltWriter) -> Int {
        guard let bucket = buckets.first else { return 1 }
        if bucket == .key ? addVersion(to: &database) : addRecord(of: bucket, to: &database) {
            count += 1
        } else {
            database.endBucket(named: bucket.rawValue)
            buckets.removeFirst()
            count = 0
        }
        return bucket == .holdfast ? Self.pieceBytes / 64 : 1
    }

    private mutating func addVersion(to database: inout BoltWriter) -> Bool {
        let hasVersion = versions.withNext { version, storedKey, value in
            let stored = version.keyValue
            lastRevision = stored.modified
            key.removeAll(keepingCapacity: true)
            RevisionKey(revision: stored.modified, order: version.order, isDeletion: version.isDeletion).encode(
                to: &key)
            let record = BorrowedKeyValue(
                key: storedKey, createRevision: stored.created.number,
                modRevision: version.isDeletion ? 0 : stored.modified.number, version: stored.version, value: value,
                lease: stored.lease.rawValue)
            database.add(key: key, valueBytes: record.encodedBytes) { record.encode(to: &$0) }
        }
        // etcd continues after the revision of its last record, so add one for the current revision. The latest
        // revisions may have changed only registries, or may be compacted.
        guard !hasVersion, lastRevision < state.revision else { return hasVersion }
        lastRevision = state.revision
        database.add(key: RevisionKey(revision: lastRevision).encoded, value: [])
        return true
    }

    private mutating func addRecord(of bucket: EtcdBuckets.Name, to database: inout BoltWriter) -> Bool {
        guard let (key, value) = nextRecord(of: bucket) else { return false }
        database.add(key: key, value: value)
        return true
    }

    private mutating func nextRecord(of bucket: EtcdBuckets.Name) -> (key: [UInt8], value: [UInt8])? {
        switch bucket {
        case .auth:
            let records: [([UInt8], [UInt8])] = [
                (EtcdBuckets.authEnabled, [state.auth.isEnabled ? 1 : 0]),
                (EtcdBuckets.authRevision, EtcdBuckets.encode(state.auth.revision.number)),
            ]
            return records.dropFirst(count).first
        case .authRoles:
            return state.auth.roles.dropFirst(count).first.map { ($0.name.utf8, EtcdAPI.Role($0).encoded()) }
        case .authUsers:
            return state.auth.users.dropFirst(count).first.map { ($0.name.utf8, EtcdAPI.User($0).encoded()) }
        case .holdfast:
            if count == 0 { return firstPiece.map { (EtcdBuckets.encode(UInt64(0)), $0) } }
            guard case .piece(let piece, _) = own.next(bytesMax: Self.pieceBytes) else { return nil }
            return (EtcdBuckets.encode(UInt64(count)), piece)
        case .lease:
            guard let (id, timeToLive) = leases.next() else { return nil }
            let record = LeaseRecord(id: id.rawValue, seconds: Int64(timeToLive.wholeSeconds))
            return (EtcdBuckets.encode(id.rawValue), record.encoded())
        case .meta:
            guard state.view.compacted >= .initial else { return nil }
            let key = [EtcdBuckets.finishedCompaction, EtcdBuckets.scheduledCompaction].dropFirst(count).first
            return key.map { ($0, RevisionKey(revision: state.view.compacted).encoded) }
        // A restore sets the members. Alarms name members, and etcd 3.6 does not start with a cluster version above its own.
        case .alarm, .cluster, .members, .membersRemoved, .key: return nil
        }
    }
}

/// The leases of a table in the order of their keys in the bucket `lease`.
private struct LeasesByID: Sendable {
    private struct Order: RunOrder {
        func precedes(_ a: (LeaseID, TimeToLive), _ b: (LeaseID, TimeToLive)) -> Bool {
            UInt64(bitPattern: a.0.rawValue) < UInt64(bitPattern: b.0.rawValue)
        }
    }

    private var shards: ArraySlice<[LeaseID: Lease]>
    private var sorted = SortedRuns(Order())

    init(_ table: LeaseTable) { shards = table.shards[...] }

    mutating func prepare(budget: Int) -> Bool {
        var budget = budget
        while budget > 0, let shard = shards.popFirst() {
            for (id, lease) in shard { sorted.add((id, lease.timeToLive)) }
            budget -= shard.count
        }
        return shards.isEmpty
    }

    mutating func next() -> (LeaseID, TimeToLive)? { sorted.next() }
}

extension BorrowedKeyValue {
    /// The length of ``encode(to:)``. Each tag takes one byte, and fields with the default value are left out.
    fileprivate var encodedBytes: Int {
        func size(_ number: Int64) -> Int { number == 0 ? 0 : 1 + [UInt8].varintSize(UInt64(bitPattern: number)) }
        return size(Int64(key.count)) + key.count + size(createRevision) + size(modRevision) + size(version)
            + size(Int64(value.count)) + value.count + size(lease)
    }
}
