internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import MVCC
internal import Protobuf

/// Collects the records of etcd's buckets and makes a state of them.
struct EtcdSnapshotReader {
    private var database: BoltReader
    private var compacted = Revision.nothingCompacted
    private var lastRevision = Revision.initial
    private var consistentIndex: UInt64 = 0
    private var members: [[UInt8]] = []
    private var keys = KeyspaceImport(compacted: .nothingCompacted)
    private var leases: [(id: LeaseID, timeToLive: TimeToLive)] = []
    private var isAuthEnabled = false
    private var hasCorruptAlarm = false
    private var authRevision = AuthRevision.initial
    private var users: [AuthUser] = []
    private var roles: [AuthRole] = []
    private var own: BackupReader?

    init(_ database: BoltReader) { self.database = database }

    /// - Parameter digest: the SHA-256 of the database.
    mutating func read(digest: SHA256Digest, _ options: BackupFile.Options) throws(BackupFileError) -> BackupFile {
        let buckets = try database.buckets()
        let names = buckets.map { EtcdBuckets.Name(rawValue: String(decoding: $0.name, as: UTF8.self)) }
        guard names.contains(.key), names.contains(.meta) else { throw .notOfEtcd }
        // These come first: a newer etcd may have other records, and the compacted revision decides which versions are kept.
        var preview = database
        for (bucket, name) in zip(buckets, names) where name == .meta || name == .cluster {
            try preview.forEach(in: bucket) { (key, value, _) throws(BackupFileError) in
                try readSetting(Array(key), value)
            }
        }
        keys = KeyspaceImport(compacted: compacted)
        var checksum = CRC32C()
        var walk = database
        for (bucket, name) in zip(buckets, names) {
            checksum.add(bucket.name)
            try walk.forEach(in: bucket) { (key, value, isBucket) throws(BackupFileError) in
                checksum.add(key)
                guard !isBucket else { return }
                checksum.add(value)
                if let name { try readRecord(of: name, key, value) }
            }
        }
        let revision = max(lastRevision, compacted)
        let backup = try ownBackup(through: revision)
        let (state, source, detachedKeys) = try makeState(backup?.state, at: revision, options)
        return BackupFile(
            state: state, source: source, revision: revision, clusterID: backup?.header.clusterID, digest: digest,
            statusHash: checksum.value, statusBytes: database.databaseBytes, detachedKeys: detachedKeys,
            consistentIndex: consistentIndex, etcdMembers: members, hasCorruptAlarm: hasCorruptAlarm)
    }

    private func ownBackup(through revision: Revision) throws(BackupFileError) -> Backup? {
        let backup: Backup?
        do throws(BackupError) {
            backup = try own?.finish()
        } catch {
            throw .backup(error == .notABackup ? .damagedHeader : error)
        }
        guard backup?.header.revision ?? revision <= revision else { throw .backup(.contradiction) }
        return backup
    }

    private func makeState(
        _ own: CoordinationState?, at revision: Revision, _ options: BackupFile.Options
    ) throws(BackupFileError) -> (CoordinationState, BackupFile.Source, detachedKeys: Int) {
        // etcd's restore adds the members. So etcd never ran with a file that has none, and Holdfast's bucket has
        // everything but the keys.
        if let own, own.revision == revision, members.isEmpty {
            guard let state = own.withUsersKeys(keys) else { throw .backup(.contradiction) }
            return (state, .holdfast, 0)
        }
        var state = own ?? CoordinationState()
        let source: BackupFile.Source
        switch own?.revision {
        case nil: source = .etcd(.none)
        case revision: source = .etcd(.current)
        case .some(let older): source = .etcd(options.keepsOutdatedRegistries ? .outdated(older) : .dropped(older))
        }
        if own == nil || source == .etcd(.dropped(state.revision)) { state.removeRegistries(at: revision) }
        let auth: AuthStore
        do throws(AuthError) {
            auth = try AuthStore(isEnabled: isAuthEnabled, revision: authRevision, users: users, roles: roles)
        } catch {
            throw .auth(error)
        }
        guard let detachedKeys = state.import(keys, at: revision, leases: leases, auth: auth) else {
            throw .backup(.contradiction)
        }
        return (state, source, detachedKeys)
    }

    /// Reads a record of the buckets `meta` and `cluster`.
    private mutating func readSetting(_ key: [UInt8], _ value: UnsafeRawBufferPointer) throws(BackupFileError) {
        switch key {
        case EtcdBuckets.finishedCompaction, EtcdBuckets.scheduledCompaction:
            // The two differ while a compaction runs. Clients are already rejected below the greater one.
            guard let floor = RevisionKey(value) else { throw .malformedRecord(bucket: "meta") }
            compacted = max(compacted, floor.revision)
        case EtcdBuckets.consistentIndex: consistentIndex = EtcdBuckets.number(value) ?? 0
        case EtcdBuckets.storageVersion, EtcdBuckets.clusterVersion:
            let text = String(decoding: value.prefix(32), as: UTF8.self)
            let numbers = text.split(separator: ".").prefix(2).compactMap { Int($0) }
            if [3, EtcdBuckets.minorVersionMax].lexicographicallyPrecedes(numbers) { throw .newerEtcd(text) }
        default: break
        }
    }

    private mutating func readRecord(
        of bucket: EtcdBuckets.Name, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer
    ) throws(BackupFileError) {
        let malformed = BackupFileError.malformedRecord(bucket: bucket.rawValue)
        func decode<Message: ProtobufMessage>(_ type: Message.Type) throws(BackupFileError) -> Message {
            guard let message = try? Message(decoding: value) else { throw malformed }
            return message
        }
        switch bucket {
        case .key:
            guard let place = RevisionKey(key) else { throw malformed }
            guard try add(try decode(EtcdAPI.KeyValue.self), at: place) else { throw malformed }
        case .lease:
            let record = try decode(LeaseRecord.self)
            guard record.id != 0, EtcdBuckets.number(key) == UInt64(bitPattern: record.id) else { throw malformed }
            leases.append((LeaseID(record.id), TimeToLive(seconds: UInt64(max(record.seconds, 1)))))
        case .auth where key.elementsEqual(EtcdBuckets.authEnabled): isAuthEnabled = value.elementsEqual([1])
        case .auth where key.elementsEqual(EtcdBuckets.authRevision):
            guard let number = EtcdBuckets.number(value) else { throw malformed }
            authRevision = max(AuthRevision(number), .initial)
        case .authUsers:
            let user = try decode(EtcdAPI.User.self)
            guard key.elementsEqual(user.name) else { throw malformed }
            users.append(user.imported)
        case .authRoles:
            let role = try decode(EtcdAPI.Role.self)
            guard key.elementsEqual(role.name) else { throw malformed }
            roles.append(role.imported)
        case .holdfast:
            if own == nil { own = BackupReader() }
            own?.add(Array(value))
        case .members: if members.count < BackupFile.etcdMembersMax { members.append(Array(value)) }
        case .alarm:
            guard let record = try? AlarmMember(decoding: key) else { throw malformed }
            if record.alarm == .corrupt { hasCorruptAlarm = true }
        case .auth, .cluster, .membersRemoved, .meta: break
        }
    }

    /// Returns false if the record contradicts its place.
    private mutating func add(_ record: EtcdAPI.KeyValue, at place: RevisionKey) throws(BackupFileError) -> Bool {
        lastRevision = max(lastRevision, place.revision)
        // A record without a key only holds the revision.
        guard !record.key.isEmpty else { return true }
        guard !SystemKeyspace.contains(record.key) else { throw .reservedKey(revision: place.revision.number) }
        guard record.key.count + record.value.count <= StoreLimits.replicated.keyAndValueBytesMax else {
            throw .valueTooLarge(revision: place.revision.number)
        }
        var version = MVCC.KeyValue(key: record.key, modified: place.revision)
        if !place.isDeletion {
            guard record.modRevision == place.revision.number, record.version != 0 else { return false }
            (version.value, version.created) = (record.value, Revision(record.createRevision))
            (version.version, version.lease) = (record.version, LeaseID(record.lease))
        }
        return keys.add(StoredVersion(version, order: place.order))
    }
}
