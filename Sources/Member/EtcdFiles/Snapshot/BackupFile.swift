public import Bytes
public import Coordination
public import MVCC

/// The contents of a file that a cluster can be restored from: a snapshot or database of etcd, or a backup of any release of Holdfast.
public struct BackupFile: Sendable {
    /// The server that wrote the file.
    public enum Source: Hashable, Sendable {
        case holdfast
        case etcd(Registries)
    }

    /// The state of the registries and request IDs in a file of etcd. The file has them if that etcd was restored from
    /// a backup of Holdfast.
    public enum Registries: Hashable, Sendable {
        case none
        /// etcd has changed no key since.
        case current
        /// They are as of this earlier revision, and were kept on request.
        case outdated(Revision)
        /// They were as of this earlier revision, and were left out.
        case dropped(Revision)
    }

    public struct Options: Hashable, Sendable {
        /// What to do with the SHA-256 at the end of the file.
        public enum Hash: Hashable, Sendable { case required, verifiedIfPresent, ignored }

        public var hash: Hash
        public var keepsOutdatedRegistries: Bool

        public init(hash: Hash = .required, keepsOutdatedRegistries: Bool = false) {
            self.hash = hash
            self.keepsOutdatedRegistries = keepsOutdatedRegistries
        }
    }

    @Indirect public private(set) var state: CoordinationState
    public let source: Source
    /// The revision of the cluster when the file was written.
    public let revision: Revision
    /// The ID of the Holdfast cluster that the data is from. Snapshots of etcd name no cluster.
    public let clusterID: UInt64?
    /// The SHA-256 of the file without the hash at its end.
    public let digest: SHA256Digest
    /// The hash and the size that `snapshot status` prints. For etcd's format they are those of `etcdutl`.
    public let statusHash: UInt32
    public let statusBytes: Int
    /// The number of keys that named a lease which does not exist. etcd never expires such keys, so they have no lease now.
    public let detachedKeys: Int
    /// The last entry of etcd's log that the database includes; 0 in files of Holdfast.
    public let consistentIndex: UInt64
    /// The members that etcd has recorded, each in JSON.
    public internal(set) var etcdMembers: [[UInt8]] = []
    /// Whether etcd has recorded a CORRUPT alarm for any member. etcd 3.4 does not always name the one whose data is wrong.
    public internal(set) var hasCorruptAlarm = false

    /// Further ones are not read.
    static let etcdMembersMax = 128

    /// The SHA-256 that identifies ``state``: members that were restored with different options must not form a cluster.
    public var stateDigest: SHA256Digest {
        if case .etcd(.outdated) = source { SHA256.of(digest.bytes) } else { digest }
    }
}

extension BackupFile {
    private static let bytesPerRead = 1 << 20
    /// etcd recognises a hash by this remainder of the file's length.
    private static let grain = 512
    private static let packers: [(program: String, magic: [UInt8])] = [
        ("gzip", [0x1F, 0x8B]), ("zip", [0x50, 0x4B, 3, 4]), ("zstd", [0x28, 0xB5, 0x2F, 0xFD]),
        ("xz", [0xFD, 0x37, 0x7A, 0x58, 0x5A, 0]), ("bzip2", [0x42, 0x5A, 0x68]),
    ]

    /// A state of a Holdfast cluster that no single file contains.
    public init(_ state: CoordinationState, clusterID: UInt64, digest: SHA256Digest) {
        self.init(
            state: state, source: .holdfast, revision: state.revision, clusterID: clusterID, digest: digest,
            statusHash: 0,
            statusBytes: 0, detachedKeys: 0, consistentIndex: 0)
    }

    /// Reads a whole file. Any bytes result in a state or in an error.
    public init(_ file: FileContents, _ options: Options = Options()) throws(BackupFileError) {
        guard file.size > 0 else { throw .empty }
        let start = file.read(16, 0)
        if let packer = Self.packers.first(where: { start.starts(with: $0.magic) }) {
            throw .compressed(packer.program)
        }
        guard !BackupReader.recognizes(start) else {
            self = try Self.readFormat1(file, checkingHash: options.hash != .ignored)
            return
        }
        let database = try BoltReader(file)
        var reader = EtcdSnapshotReader(database)
        self = try reader.read(digest: try Self.verifiedDigest(of: file, database, options.hash), options)
    }

    private static func verifiedDigest(
        of file: FileContents, _ database: BoltReader, _ rule: Options.Hash
    ) throws(BackupFileError) -> SHA256Digest {
        let hasHash = file.size % grain == SHA256Digest.byteCount
        if !hasHash, rule != .ignored {
            let extra = file.size - database.databaseBytes
            guard file.size % grain == 0 else { throw .backup(extra < SHA256Digest.byteCount ? .cutShort : .tooLong) }
            if rule == .required { throw .noHash }
        }
        let end = hasHash ? file.size - SHA256Digest.byteCount : database.databaseBytes
        var hash = SHA256()
        for offset in stride(from: 0, to: end, by: bytesPerRead) {
            hash.add(file.read(min(bytesPerRead, end - offset), offset))
        }
        if hasHash, rule != .ignored, SHA256Digest(file.read(SHA256Digest.byteCount, end)) != hash.digest {
            throw .backup(.hashMismatch)
        }
        return hash.digest
    }

    private static func readFormat1(_ file: FileContents, checkingHash: Bool) throws(BackupFileError) -> BackupFile {
        var reader = BackupReader()
        for offset in stride(from: 0, to: file.size, by: bytesPerRead) where !reader.hasFailed {
            reader.add(file.read(bytesPerRead, offset))
        }
        let backup: Backup
        do throws(BackupError) {
            backup = try reader.finish(checkingHash: checkingHash)
        } catch {
            throw .backup(error)
        }
        return BackupFile(
            state: backup.state, source: .holdfast, revision: backup.header.revision,
            clusterID: backup.header.clusterID, digest: backup.digest,
            statusHash: backup.digest.bytes.prefix(4).reduce(0) { $0 << 8 | UInt32($1) },
            statusBytes: backup.header.fileBytes, detachedKeys: 0, consistentIndex: 0)
    }
}
