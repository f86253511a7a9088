internal import Bytes
internal import Coordination
internal import EtcdFiles
internal import JSON
package import LinuxSystem
internal import MVCC
package import Observability
internal import Raft
package import ServerConfiguration

/// Converts the files of etcd in a member's folder. It does so only where no other member can have writes that these
/// files lack.
package enum EtcdImport {
    /// The directory in the folder to which etcd's files are moved.
    static let keptName = "before-import"

    /// Call this at every start, before the log is read.
    package static func prepare(_ directory: borrowing Directory, _ settings: ServerSettings, _ log: Logger)
        throws(StartError)
    {
        guard let items = try? directory.items(), MemberFolder.hasEtcdFiles(items),
            directory.path != settings.dataDirectory
        else { return }
        do throws(SnapshotError) {
            guard !MemberFolder.hasLog(items) else {
                guard MemberFolder.hasEtcdFiles(items.filter { $0.name == MemberFolder.etcdDatabaseName }) else {
                    return
                }
                throw SnapshotError("it also has files of Holdfast; move those of one of the two away")
            }
            log.info("importing the data of etcd", ["directory": .text(directory.path)])
            try convert(directory, settings, log)
        } catch {
            MemberFolder.letEtcd(intoDataDirectory: settings.dataDirectory)
            throw StartError(
                "--data-dir: \(settings.dataDirectory) holds the data of an etcd member, which was not imported: \(error.message); nothing was changed",
                code: 1)
        }
        do throws(SystemError) {
            _ = try AtomicDirectorySwap.finish(in: directory)
        } catch {
            throw StartError(
                "--data-dir: \(error); the data of etcd was imported, and the next start completes that", code: 1)
        }
    }

    private static func convert(_ directory: borrowing Directory, _ settings: ServerSettings, _ log: Logger)
        throws(SnapshotError)
    {
        // `etcdutl snapshot restore` may have been run without the --wal-dir of the member.
        let hasOwnLog = try SnapshotError.hasDirectory("\(directory.path)/wal")
        var hasLog = hasOwnLog
        if !hasLog, let path = settings.etcdLogDirectory { hasLog = try SnapshotError.hasDirectory(path) }
        guard hasLog else {
            throw SnapshotError(
                "its log (wal) is missing, so its database may lack acknowledged writes. Use `holdfast snapshot restore`"
            )
        }
        guard try SnapshotError.hasDirectory("\(directory.path)/snap"),
            (try? FileStamp(of: "\(directory.path)/snap").device) == (try? FileStamp(of: directory.path).device)
        else {
            throw SnapshotError("its database is missing, or on a disk of its own. Use `holdfast snapshot restore`")
        }
        // Lock the database, so that an etcd that starts meanwhile waits. Unlike a marker file, the lock is gone if
        // this process is killed.
        let database = try? File.openFollowingLinks("\(directory.path)/snap/db")
        _ = try? database?.lockShared()
        defer { _ = try? database?.size() }
        let stored = try StoredBackup(
            settings.dataDirectory, logDirectory: hasOwnLog ? nil : settings.etcdLogDirectory,
            memoryLimit: settings.memoryLimit)
        guard let tail = stored.log, tail.memberID != 0 else { throw SnapshotError("its log names no member") }
        if case .etcd(.dropped) = stored.contents.source {
            throw SnapshotError(
                "it has topics, unique names or partitions of an earlier Holdfast cluster, and etcd has written since. Use `holdfast snapshot restore` with --keep-registries or --drop-registries"
            )
        }
        guard !settings.forcesNewCluster || !stored.contents.hasCorruptAlarm || settings.ignoresAlarm else {
            throw SnapshotError(
                "its cluster has a CORRUPT alarm, so its data may be wrong. Restore a backup with `holdfast snapshot restore`; if there is none, add --ignore-alarm"
            )
        }
        let isFresh = tail.isFromRestore && stored.contents.consistentIndex == tail.lastIndex
        var members = try (isFresh ? tail.firstMembers : stored.contents.etcdMembers).map(address)
        if settings.forcesNewCluster { members.removeAll { $0.member.rawValue != tail.memberID } }
        guard isFresh || members.count == 1 else {
            throw SnapshotError(
                "its cluster has \(members.count) members, and the others may have later writes. Use `holdfast migrate`, or restore all members with `holdfast snapshot restore`"
            )
        }
        guard members.contains(where: { $0.member.rawValue == tail.memberID }),
            members.count <= SettingsLimits.membersMax,
            Set(members.map(\.member)).count == members.count
        else { throw SnapshotError("its list of members does not fit its log") }
        // The cluster of a snapshot may have continued since. Leases are treated as after `holdfast snapshot restore`
        // of the same file.
        let continuation: StoredBackup.Continuation =
            isFresh ? .newHistory(raisedBy: 0, keepsLeases: stored.contents.clusterID == nil) : .sameRevision
        // Hash the records and not the file, because two databases with the same records may have different pages.
        var records: [UInt8] = []
        records.appendBigEndian(stored.contents.statusHash)
        let state = try stored.state(continuation, digest: SHA256.of(records))
        members.sort { $0.member < $1.member }
        let origin = MemberIdentity(
            clusterID: MemberIdentity.clusterID(from: tail.clusterID, beginningWith: state),
            member: MemberID(tail.memberID),
            way: .imported, configuration: Configuration(voters: members.map(\.member), addresses: members))
        try RestoredDirectory.commit(state, as: origin, in: directory, settings, keeping: keptName) {
            // Keep etcd out: what it wrote after a crash of this process would be lost when the next start completes
            // the import.
            MemberFolder.keepEtcdOut(ofDataDirectory: settings.dataDirectory)
        }
        log.warn(
            "imported the data of etcd; its files are kept, and lack all later writes",
            [
                "old_files": .text("\(directory.path)/\(keptName)"), "members": .count(members.count),
                "old_revision": .integer(stored.contents.revision.number), "revision": .integer(state.revision.number),
            ])
    }

    /// Reads a member as etcd stores it, in JSON.
    private static func address(_ text: [UInt8]) throws(SnapshotError) -> Configuration.Address {
        let found = text.withUnsafeBytes { bytes in
            var reader = JSONReader(bytes, depthMax: 8)
            return try? fields(&reader)
        }
        guard let (id, texts) = found, id != 0, (1...Configuration.addressesMax).contains(texts.count) else {
            throw SnapshotError("its list of members is damaged")
        }
        var urls: [String] = []
        for text in texts {
            do { urls.append(try Endpoint.read(text[...], hosts: .anyName, allowsAnyPort: true).description) } catch {
                throw SnapshotError("a peer URL: \(error.reason). Use `holdfast snapshot restore`")
            }
        }
        return Configuration.Address(member: MemberID(id), peerURLs: urls.sorted())
    }

    private static func fields(_ reader: inout JSONReader) throws(JSONError) -> (id: UInt64, peerURLs: [String]) {
        var (id, urls): (UInt64, [String]) = (0, [])
        try reader.beginObject()
        while let name = try reader.nextName() {
            switch name {
            case "id": id = try reader.readInteger()?.uint64 ?? 0
            case "peerURLs":
                try reader.beginArray()
                while try reader.nextElement() { urls.append(try reader.readString()) }
            default: try reader.skipValue()
            }
        }
        return (id, urls)
    }
}
