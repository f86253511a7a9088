internal import BackupArchive
internal import EtcdFiles
internal import Observability
internal import ServerConfiguration

/// A command of `holdfast snapshot`.
enum SnapshotCommand: Hashable {
    /// Fetches a backup from the first of these members that sends one.
    case save(file: String, [BackupSource])
    case status(file: String, Output)
    case list(directory: String, isJSON: Bool)
    case restore(Restore)
    case help

    enum Output: String, Hashable { case simple, table, json, fields }

    struct Restore: Hashable {
        var file: String
        /// The flags of `serve` that identify the member and its directory.
        var serveFlags: [String]
        /// By how much to raise revisions, if that is more than the default.
        var raise: Int64
        var checksHash: Bool
        var keepsRevisions = false
        var keepsRegistries = false
        var expiresLeases = false
        /// The moment to restore, if `file` is a directory of scheduled backups.
        var target: RecoveryPoint.Target?

        var reading: BackupFile.Options {
            BackupFile.Options(hash: checksHash ? .required : .ignored, keepsOutdatedRegistries: keepsRegistries)
        }

        /// etcd's restore keeps leases, and its users rely on that. Ours ends them, because a lock may have changed hands since.
        func keepsLeases(of source: BackupFile.Source) -> Bool {
            keepsRevisions || (source != .holdfast && !expiresLeases)
        }
    }

    static let helpText = """
        Make, check and restore backups of a Holdfast cluster.

          holdfast snapshot save FILE [--endpoints HOST:PORT,…] [--timeout TIME] [--user NAME:PASSWORD]
                [--cacert FILE] [--cert FILE --cert-key FILE] [--insecure-skip-tls-verify]
              fetches the state of one member, as etcdctl snapshot save does, verifies its SHA-256 and writes it to
              FILE. --discovery-srv, HOLDFAST_ENDPOINTS, ETCDCTL_ENDPOINTS and the other flags and variables of
              `holdfast help` work as well.

          holdfast snapshot status FILE [--write-out simple|table|json|fields]
              verifies FILE and prints hash, revision, number of keys and size

          holdfast snapshot list DIRECTORY [--write-out table|json]
              lists the scheduled backups in a member's --backup-directory, and the moments that can be restored

          holdfast snapshot restore FILE --name NAME (--initial-cluster NAME=URL,… | --single-member) --initial-cluster-token TOKEN
                [--initial-advertise-peer-urls URL,…] [--data-dir DIRECTORY]
              creates the data directory of one member of a new cluster. Run it for each member with the same FILE, flags
              and --initial-cluster, and start each member with `holdfast serve` and the same --name, --data-dir and
              --initial-… flags. For a cluster of one member, --single-member replaces --initial-cluster. The token must
              differ from that of the cluster that was backed up.

              Revisions rise by 2^40, so that clients never see a lower revision than before, and older ones are compacted.
              Leases of a Holdfast backup are deleted with their keys; those of an etcd snapshot start with their full TTL.
              Request IDs that were used after the backup may be used again.

              --to-time TIME      FILE is a --backup-directory: restore the moment TIME, such as 2026-03-01T12:00:00Z
              --to-revision N     the same for the moment directly after the write with revision N
              --bump-revision N   raise revisions by N, if that is more
              --keep-revisions    keep revisions, history and leases. Only if the old cluster took no write after the backup
              --expire-leases     delete the leases of an etcd snapshot too, with their keys
              --keep-registries   keep topics, unique names, partitions and fenced locks, although etcd has written since
              --skip-hash-check   accept a wrong or missing SHA-256, or an etcd database that is behind its log

        Backups of `snapshot save` have the format of etcd's snapshots, so `etcdutl snapshot restore` starts an etcd cluster from them.
        FILE may also be a snapshot of etcd, or the data directory of an etcd member that was stopped.

        """

    /// Parses the arguments after `snapshot`.
    ///
    /// - Parameter environment: variables that replace flags.
    init(
        _ arguments: [String], _ environment: [String: String] = [:], hasEtcdDefaults: Bool = false
    ) throws(SnapshotError) {
        guard let verb = arguments.first else {
            throw Self.usage("missing subcommand; use save, status, list or restore")
        }
        let rest = Array(arguments.dropFirst())
        switch verb {
        case "save":
            let given = try GivenArguments(
                rest, valued: BackupSource.flags, bare: BackupSource.bareFlags, short: BackupSource.shortFlags)
            self = .save(file: try given.file(), try BackupSource.all(given, environment))
        case "status":
            let given = try GivenArguments(
                rest, valued: BackupSource.flags, bare: BackupSource.bareFlags, short: BackupSource.shortFlags)
            guard let output = Output(rawValue: given["write-out"] ?? (hasEtcdDefaults ? "simple" : "table")) else {
                throw Self.usage("--write-out must be simple, table, json or fields")
            }
            self = .status(file: try given.file(), output)
        case "list":
            let given = try GivenArguments(rest, valued: ["write-out"], short: ["w": "write-out"])
            guard [nil, "table", "json"].contains(given["write-out"]) else {
                throw Self.usage("--write-out must be table or json")
            }
            self = .list(directory: try given.file(), isJSON: given["write-out"] == "json")
        case "restore": self = .restore(try Restore(rest, hasEtcdDefaults: hasEtcdDefaults))
        case "help", "--help", "-h": self = .help
        default: throw Self.usage("unknown command \(SettingsText.plain(verb)): use save, status, list or restore")
        }
    }

    static func usage(_ text: String) -> SnapshotError { SnapshotError("snapshot: \(text)", code: 2) }
}

extension SnapshotCommand.Restore {
    private static let serveFlagNames = [
        "name", "data-dir", "initial-cluster", "initial-cluster-token", "initial-advertise-peer-urls",
    ]
    static let valuedFlagNames =
        serveFlagNames + ["bump-revision", "to-time", "to-revision", "wal-dir", "initial-memory-map-size"]

    fileprivate init(_ arguments: [String], hasEtcdDefaults: Bool) throws(SnapshotError) {
        // Accepts `--mark-compacted`: etcd's command does that on request, this one whenever it raises revisions.
        let given = try GivenArguments(
            arguments,
            valued: Self.valuedFlagNames + BackupSource.flags,
            bare: [
                "skip-hash-check", "mark-compacted", "single-member", "keep-revisions", "keep-registries",
                "expire-leases",
            ] + BackupSource.bareFlags)
        file = try given.file()
        guard given["wal-dir"] == nil else {
            throw SnapshotCommand.usage("--wal-dir is not supported: the log is always in --data-dir. Remove the flag.")
        }
        // Without this check, the command could create three clusters with the same ID if it runs on three machines.
        let isSingle = try given.isSet("single-member") || (hasEtcdDefaults && given["initial-cluster"] == nil)
        guard (given["initial-cluster"] != nil) != isSingle else {
            throw SnapshotCommand.usage(
                given["initial-cluster"] == nil
                    ? "restore requires --initial-cluster NAME=URL,… with all members of the new cluster, the same for each. For a cluster of one member, use --single-member."
                    : "--single-member cannot be used with --initial-cluster")
        }
        serveFlags = Self.serveFlagNames.flatMap { name in given[name].map { ["--\(name)", $0] } ?? [] }
        if hasEtcdDefaults, given["data-dir"] == nil {
            serveFlags += ["--data-dir", "\(given["name"] ?? "default").etcd"]
        }
        raise = Int64(try given.number("bump-revision", in: 0...(1 << 61)) ?? 0)
        checksHash = !(try given.isSet("skip-hash-check"))
        keepsRevisions = try given.isSet("keep-revisions")
        keepsRegistries = try given.isSet("keep-registries")
        expiresLeases = try given.isSet("expire-leases")
        if keepsRevisions, raise > 0 || expiresLeases {
            throw SnapshotCommand.usage("--keep-revisions cannot be used with --bump-revision or --expire-leases")
        }
        target = try Self.target(given)
    }

    private static func target(_ given: GivenArguments) throws(SnapshotError) -> RecoveryPoint.Target? {
        let revision = try given.number("to-revision", in: 1...Int.max)
        guard let text = given["to-time"] else { return revision.map { .revision(Int64($0)) } }
        guard revision == nil else { throw SnapshotCommand.usage("--to-time cannot be used with --to-revision") }
        guard let time = Timestamp(text) else {
            throw SnapshotCommand.usage(
                "--to-time \(SettingsText.quoted(text)): use a date, a time and a zone, such as 2026-03-01T12:00:00Z or 2026-03-01T13:00:00+01:00"
            )
        }
        return .time(time.millisecondsSince1970)
    }
}
