internal import ServerConfiguration

/// A command of `holdfast snapshot`.
enum SnapshotCommand: Hashable {
    /// Fetches a backup from the first of these members that sends one.
    case save(file: String, [BackupSource])
    case status(file: String, Output)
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

          holdfast snapshot restore FILE --name NAME (--initial-cluster NAME=URL,… | --single-member) --initial-cluster-token TOKEN
                [--initial-advertise-peer-urls URL,…] [--data-dir DIRECTORY] [--bump-revision N] [--skip-hash-check]
              creates the data directory of one member of a new cluster. Run it for each member with the same FILE and
              the same --initial-cluster, and start each member with `holdfast serve` and the same --name, --data-dir and --initial-… flags. For a cluster
              of one member, --single-member replaces --initial-cluster. The token must differ from that of the cluster
              that was backed up. Revisions rise by 2^40, or by N if that is more, so that clients never see a lower revision than before; older ones are compacted, and all
              leases are deleted, together with the keys that are attached to them. Request IDs that were used after the backup may be used again.

        """

    /// Parses the arguments after `snapshot`.
    ///
    /// - Parameter environment: variables that replace flags.
    init(_ arguments: [String], _ environment: [String: String] = [:]) throws(SnapshotError) {
        guard let verb = arguments.first else { throw Self.usage("missing subcommand; use save, status or restore") }
        let rest = Array(arguments.dropFirst())
        switch verb {
        case "save":
            let given = try GivenArguments(
                rest, valued: BackupSource.flags, bare: BackupSource.bareFlags, short: BackupSource.shortFlags)
            self = .save(file: try given.file(), try BackupSource.all(given, environment))
        case "status":
            let given = try GivenArguments(
                rest, valued: BackupSource.flags, bare: BackupSource.bareFlags, short: BackupSource.shortFlags)
            guard let output = Output(rawValue: given["write-out"] ?? "table") else {
                throw Self.usage("--write-out must be simple, table, json or fields")
            }
            self = .status(file: try given.file(), output)
        case "restore": self = .restore(try Restore(rest))
        case "help", "--help", "-h": self = .help
        default: throw Self.usage("unknown command \(SettingsText.plain(verb)): use save, status or restore")
        }
    }

    static func usage(_ text: String) -> SnapshotError { SnapshotError("snapshot: \(text)", code: 2) }
}

extension SnapshotCommand.Restore {
    private static let serveFlagNames = [
        "name", "data-dir", "initial-cluster", "initial-cluster-token", "initial-advertise-peer-urls",
    ]

    fileprivate init(_ arguments: [String]) throws(SnapshotError) {
        // Accepts `--mark-compacted`: etcd's command does that on request, this one always.
        let given = try GivenArguments(
            arguments,
            valued: Self.serveFlagNames + ["bump-revision", "wal-dir", "initial-memory-map-size"] + BackupSource.flags,
            bare: ["skip-hash-check", "mark-compacted", "single-member"] + BackupSource.bareFlags)
        file = try given.file()
        guard given["wal-dir"] == nil else {
            throw SnapshotCommand.usage("--wal-dir is not supported: the log is always in --data-dir. Remove the flag.")
        }
        // Without this check, the command could create three clusters with the same ID if it runs on three machines.
        guard (given["initial-cluster"] != nil) != (given["single-member"] == "true") else {
            throw SnapshotCommand.usage(
                given["initial-cluster"] == nil
                    ? "restore requires --initial-cluster NAME=URL,… with all members of the new cluster, the same for each. For a cluster of one member, use --single-member."
                    : "--single-member cannot be used with --initial-cluster")
        }
        serveFlags = Self.serveFlagNames.flatMap { name in given[name].map { ["--\(name)", $0] } ?? [] }
        raise = Int64(try given.number("bump-revision", in: 0...(1 << 61)) ?? 0)
        checksHash = given["skip-hash-check"] == nil
    }
}
