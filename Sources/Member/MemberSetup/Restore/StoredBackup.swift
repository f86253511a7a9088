package import Age
package import BackupArchive
internal import Bytes
package import Coordination
package import EtcdFiles
internal import LinuxSystem
package import Raft
package import ServerConfiguration

/// What a path of `snapshot status` or `snapshot restore` holds: a backup, a snapshot of etcd, or the data of a stopped etcd member.
package struct StoredBackup {
    private let path: String
    package let contents: BackupFile
    /// The end of the member's log, if the path is in a data directory of etcd.
    package private(set) var log: WALTail?
    /// How the contents were rebuilt, if they are a moment of scheduled backups.
    package private(set) var point: RecoveryPoint?

    /// The users and roles to restore, if they are not those of the contents.
    package var access: AuthStore?
    /// The latest known states of the old cluster, whose holders may still be working.
    package var laterStates: [CoordinationState] = []

    private static let databasePath = "member/snap/db"

    /// Whether the path is a backup directory, or the folder of a member in one.
    package static func hasScheduledBackups(_ path: String) -> Bool {
        (try? Directory.exists("\(path)/member/snap")) != true && (try? ArchiveFolder.all(at: path).isEmpty) == false
    }

    /// Rebuilds a moment from a directory of scheduled backups.
    package init(_ directory: String, at target: RecoveryPoint.Target, identities: [AgeIdentity] = [])
        throws(SnapshotError)
    {
        path = directory
        do throws(ArchiveError) {
            let point = try RecoveryPoint.rebuild(target, from: directory, identities: identities)
            (contents, self.point) = (BackupFile(point.state, clusterID: point.clusterID, digest: point.digest), point)
        } catch {
            throw SnapshotError(error.message)
        }
    }

    /// Reads the whole file. Error messages begin with its path.
    ///
    /// - Parameter path: a file, a data directory of etcd, or the file `member/snap/db` in one.
    /// - Parameter logDirectory: etcd's `--wal-dir`, if it had one.
    /// - Parameter memoryLimit: reading ends with an error before the process reaches it.
    package init(
        _ path: String, _ options: BackupFile.Options = BackupFile.Options(), logDirectory: String? = nil,
        memoryLimit: MemoryLimit = .automatic, identities: [AgeIdentity] = []
    )
        throws(SnapshotError)
    {
        self.path = path
        let isDirectory = try SnapshotError.hasDirectory(path)
        let filePath = isDirectory ? "\(path)/\(Self.databasePath)" : path
        if isDirectory, try !SnapshotError.hasDirectory("\(path)/member/snap") {
            guard !Self.hasScheduledBackups(path) else {
                throw SnapshotError(
                    "\(path): it is a directory of scheduled backups. Name one of its files, or use `holdfast snapshot list`"
                )
            }
            throw SnapshotError(
                "\(path): it is a directory, and not the data directory of an etcd member: it has no member/snap")
        }
        let file = try OpenFile(filePath)
        file.memoryLimit = memoryLimit.bytes(available: ResourceLimits.current.memoryBytes)
        // etcd holds the exclusive lock while it runs, and reuses pages while we would read them.
        guard file.lockShared() else {
            throw SnapshotError(
                "\(filePath): an etcd that is running uses it. Stop that member, or restore a file from `holdfast snapshot save`"
            )
        }
        let logPath = logDirectory ?? String(filePath.dropLast("snap/db".count)) + "wal"
        let hasLog = filePath.hasSuffix("snap/db") ? try SnapshotError.hasDirectory(logPath) : false
        var reading = options
        if hasLog, options.hash == .required { reading.hash = .verifiedIfPresent }
        let result = try file.withContents(identities) { contents in
            Result { () throws(BackupFileError) in try BackupFile(contents, reading) }
        }
        switch result {
        case .success(let backup): contents = backup
        case .failure(let error): throw SnapshotError("\(filePath): \(error.message)")
        }
        guard hasLog else { return }
        log = try Self.readLog(in: logPath)
        guard options.hash == .required else { return }
        guard let log else {
            throw SnapshotError(
                "\(logPath): the end of the log is missing or damaged, so the database may lack acknowledged writes. \(Self.remedy)"
            )
        }
        guard !lacksEntries else {
            throw SnapshotError(
                "\(filePath): it has the entries up to \(contents.consistentIndex), but the member's log has them up to "
                    + "\(log.lastIndexWithData), so it may lack acknowledged writes. "
                    + "etcd 3.4 records that number only with a write: put a key just before you stop it. Otherwise: \(Self.remedy)"
            )
        }
    }

    /// How revisions and leases continue after the restore.
    package enum Continuation: Equatable {
        case sameRevision
        case newHistory(raisedBy: Int64, keepsLeases: Bool)
    }

    /// Creates the data directory of one member of a new cluster, and returns its state.
    @discardableResult
    package func restore(
        _ continuation: Continuation, as member: MemberID, in target: RestoreTarget, _ settings: ServerSettings,
        limits: MemberLimits = MemberLimits()
    )
        throws(SnapshotError) -> CoordinationState
    {
        let (state, cluster) = (try state(continuation, digest: contents.stateDigest), settings.initialCluster)
        let origin = MemberIdentity(
            clusterID: Self.clusterID(of: cluster, restoredTo: state), member: member, way: .restored,
            configuration: cluster.configuration)
        do throws(SnapshotError) {
            try RestoredDirectory.make(with: state, as: origin, in: target, settings, limits: limits)
        } catch {
            throw SnapshotError("\(path) cannot be restored: \(error.message)")
        }
        return state
    }

    package static func clusterID(of cluster: InitialCluster, restoredTo state: CoordinationState) -> UInt64 {
        MemberIdentity.clusterID(from: cluster.clusterID, beginningWith: state)
    }

    func state(_ continuation: Continuation, digest: SHA256Digest) throws(SnapshotError) -> CoordinationState {
        let (state, digest) =
            access.map { contents.state.replacingAccess(by: $0, digest: digest) } ?? (contents.state, digest)
        do throws(CoordinationState.RestoreError) {
            switch continuation {
            case .sameRevision: return try state.restoredAtSameRevision(from: digest)
            case .newHistory(let raise, let keepsLeases):
                return try state.restored(from: digest, raisedBy: raise, keepingLeases: keepsLeases, later: laterStates)
            }
        } catch {
            throw SnapshotError("\(path): its revision cannot be raised by that much")
        }
    }

    /// etcd writes its database up to 100 ms after it has acknowledged a write.
    package var lacksEntries: Bool { log.map { $0.lastIndexWithData > contents.consistentIndex } ?? false }

    private static let remedy =
        "Start etcd on a copy of the data directory with --force-new-cluster, save a snapshot and restore that. "
        + "`holdfast snapshot restore` with --skip-hash-check accepts the database as it is"

    private static func readLog(in path: String) throws(SnapshotError) -> WALTail? {
        let items = try SnapshotError.translating { () throws(SystemError) in try Directory.open(path).items() }
        let files = items.compactMap { item in WALTail.firstIndex(ofFileNamed: item.name).map { (item.name, $0) } }
        guard let (name, firstIndex) = files.max(by: { $0.0 < $1.0 }) else { return nil }
        return try OpenFile("\(path)/\(name)").withContents { WALTail($0, firstIndex: firstIndex) }
    }
}

/// A file that a pure reader reads. The reader sees a failed read as the end of the file, and this type reports its cause.
private final class OpenFile {
    private let file: File
    private var failure: (any Error)?
    var memoryLimit = Int.max
    private var isOutOfMemory = false
    private var bytesUnchecked = 0

    init(_ path: String) throws(SnapshotError) {
        file = try SnapshotError.translating { () throws(SystemError) in try File.openFollowingLinks(path) }
    }

    func lockShared() -> Bool {
        // Some network file systems have no locks. No etcd runs on those.
        (try? file.lockShared()) ?? true
    }

    func withContents<Value>(_ identities: [AgeIdentity] = [], _ body: (FileContents) -> Value) throws(SnapshotError)
        -> Value
    {
        let size = try SnapshotError.translating { () throws(SystemError) in try file.size() }
        guard size > 0 || (try? file.read(1, at: 0)) != nil else {
            throw SnapshotError(
                "\(file.path): it is not a regular file. If it is a pipe, write its data to a file first")
        }
        let reader: AgeReader
        do {
            reader = try AgeReader(file.path, size: size, identities: identities) { try self.file.read($0, at: $1) }
        } catch {
            throw SnapshotError("\(error)")
        }
        guard (try? reader.read(LogChunk.fileStart.count, at: 0)) != LogChunk.fileStart else {
            throw SnapshotError(
                "\(file.path): it is a file of the log beside scheduled backups. Restore its directory"
            )
        }
        let value = body(FileContents(size: reader.size) { self.read($0, at: $1, from: reader) })
        if let failure { throw SnapshotError("\(failure)") }
        guard !isOutOfMemory else {
            throw SnapshotError(
                "\(file.path): its keys and old revisions do not fit into the memory limit of \(memoryLimit >> 20) MiB. Give this process more memory, or compact the cluster that the data is from"
            )
        }
        return value
    }

    /// What is built from the file takes a little more memory later.
    private static let usedPercentMax = 85

    private func read(_ count: Int, at offset: Int, from reader: AgeReader) -> [UInt8] {
        bytesUnchecked += count
        if bytesUnchecked >= 1 << 20 {
            bytesUnchecked = 0
            if ResidentMemory.bytes > memoryLimit / 100 * Self.usedPercentMax { isOutOfMemory = true }
        }
        guard !isOutOfMemory else { return [] }
        do {
            return try reader.read(count, at: offset)
        } catch {
            failure = failure ?? error
            return []
        }
    }
}
