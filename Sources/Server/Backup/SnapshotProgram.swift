internal import BackupArchive
internal import Bytes
internal import Coordination
internal import EtcdFiles
public import LinuxSystem
internal import MVCC
internal import Raft
internal import ServerConfiguration
public import TLS

/// `holdfast snapshot`: fetches and checks backups, and restores them as new clusters.
public enum SnapshotProgram {
    /// Fetches a backup from the member at an address into a file. Returns an error message, or nil.
    public typealias Fetch = (BackupSource, SocketAddress, TLSSession?, _ file: String) -> String?

    /// The flags with a value that only `restore` has.
    public static let restoreFlags = SnapshotCommand.Restore.valuedFlagNames.map { "--\($0)" }

    /// Runs the command after `snapshot`. Returns the exit code: 0 for success, 1 for a failure, 2 for an invalid command line.
    ///
    /// - Parameter environment: variables that replace the flags of `save`.
    /// - Parameter hasEtcdDefaults: for the names `etcdctl` and `etcdutl`: flags that are absent have the defaults of those programs.
    public static func run(
        arguments: [String], environment: [String: String] = [:], hasEtcdDefaults: Bool = false, fetch: Fetch
    ) -> Int32 {
        do throws(SnapshotError) {
            let text =
                switch try SnapshotCommand(arguments, environment, hasEtcdDefaults: hasEtcdDefaults) {
                case .save(let file, let sources): try save(file, from: sources, fetch)
                case .status(let file, let output): try status(file, output)
                case .list(let directory, let isJSON): try list(directory, isJSON: isJSON)
                case .restore(let restore): try Self.restore(restore)
                case .help: SnapshotCommand.helpText
                }
            Terminal.write(text, to: .output)
            return 0
        } catch {
            Terminal.write("holdfast: \(error.message.printable)\n", to: .error)
            return error.code
        }
    }

    private static func save(
        _ file: String, from sources: [BackupSource], _ fetch: Fetch
    ) throws(SnapshotError) -> String {
        var failures: [SnapshotError] = []
        for source in sources {
            do throws(SnapshotError) {
                return try save(file, from: source, fetch)
            } catch {
                failures.append(error)
            }
        }
        throw SnapshotError(
            failures.map(\.message).joined(separator: "; "), code: failures.map(\.code).max() ?? 2)
    }

    private static func save(
        _ file: String, from source: BackupSource, _ fetch: Fetch
    ) throws(SnapshotError) -> String {
        let addresses: [SocketAddress]
        switch SocketAddress.resolve(source.endpoint) {
        case .success(let found): addresses = found
        case .failure(let failure) where source.hasPort: throw SnapshotError("snapshot save: \(failure)")
        case .failure: throw SnapshotCommand.usage("\(source.endpoint) is not an endpoint: use host:port")
        }
        let context: TLSContext?
        do throws(TLSError) {
            context = try source.security.map { (options) throws(TLSError) in try TLSContext(options) }
        } catch {
            throw SnapshotError("snapshot save: TLS is not available: \(error)")
        }
        // A name may resolve to hosts that are down.
        var failures: [String] = []
        for address in addresses {
            let session = context?.connect(to: source.certificateName)
            guard let failure = fetch(source, address, session, file) else { return "Snapshot saved at \(file)\n" }
            failures.append(failure)
        }
        throw SnapshotError("snapshot save: \(failures.joined(separator: "; "))")
    }

    private static func status(_ file: String, _ output: SnapshotCommand.Output) throws(SnapshotError) -> String {
        let summary = BackupSummary(try StoredBackup(file, BackupFile.Options(hash: .verifiedIfPresent)).contents)
        return switch output {
        case .json: summary.json
        case .table: summary.table
        case .simple: summary.line
        case .fields: summary.fields
        }
    }

    private static func list(_ directory: String, isJSON: Bool) throws(SnapshotError) -> String {
        do throws(ArchiveError) {
            let list = BackupList(ranges: try RestorableRange.all(at: directory))
            return isJSON ? list.json : list.table
        } catch {
            throw SnapshotError(error.message)
        }
    }

    private static func restore(_ restore: SnapshotCommand.Restore) throws(SnapshotError) -> String {
        let settings = try settings(restore)
        guard let member = settings.memberID else {
            throw SnapshotCommand.usage("--initial-cluster does not contain --name \(settings.name)")
        }
        try RestoredDirectory.checkIsFree(settings.dataDirectory)
        let stored =
            if let target = restore.target { try StoredBackup(restore.file, at: target) } else {
                try StoredBackup(restore.file, restore.reading)
            }
        let backup = stored.contents
        // Members of the old and the new cluster recognize each other only by the cluster ID.
        guard backup.clusterID != settings.initialCluster.clusterID else {
            throw SnapshotError(
                "--initial-cluster and --initial-cluster-token are the same as in the cluster that was backed up; use another --initial-cluster-token"
            )
        }
        let state: CoordinationState
        do throws(CoordinationState.RestoreError) {
            state =
                restore.keepsRevisions
                ? try backup.state.restoredAtSameRevision(from: backup.stateDigest)
                : try backup.state.restored(
                    from: backup.stateDigest, raisedBy: restore.raise,
                    keepingLeases: restore.keepsLeases(of: backup.source))
        } catch {
            throw SnapshotError("\(restore.file): its revision cannot be raised by that much")
        }
        do throws(SnapshotError) {
            try RestoredDirectory.make(at: settings.dataDirectory, with: state, member: member, settings: settings)
        } catch {
            throw SnapshotError("\(restore.file) cannot be restored: \(error.message)")
        }
        let report = RestoreReport(stored: stored, restored: state, options: restore)
        return """
            restored member \(settings.name) (\(String(member.rawValue, radix: 16))) of cluster \
            \(String(settings.initialCluster.clusterID, radix: 16)) into \(settings.dataDirectory): \(report.summary)

            """ + report.notes.map { "note: \($0)\n" }.joined()
    }

    /// Parses the flags as `serve` does, so that both mean the same member.
    private static func settings(_ restore: SnapshotCommand.Restore) throws(SnapshotError) -> ServerSettings {
        switch ServerSettings.parse(arguments: restore.serveFlags) {
        case .run(let settings, _): return settings
        case .rejected(let error): throw SnapshotError("snapshot restore: \(error)", code: 2)
        case .usage, .version: throw SnapshotCommand.usage("restore makes a data directory")
        }
    }
}
