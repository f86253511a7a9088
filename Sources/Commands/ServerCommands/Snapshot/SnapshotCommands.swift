internal import Arguments
internal import BackupArchive
internal import ClientCommands
internal import EtcdFiles
internal import Server

/// `snapshot`: makes, checks and restores backups.
enum SnapshotCommands {
    /// - Parameter hasEtcdDefaults: for the names `etcdctl` and `etcdutl`: flags that are absent have the defaults of those programs.
    static func group(hasEtcdDefaults: Bool) -> CommandEntry {
        CommandEntry(
            group: "snapshot", "make, check and restore backups",
            details: """
                Backups of `snapshot save` have the format of etcd's snapshots, so `etcdutl snapshot restore` starts an etcd
                cluster from them. To check or restore, FILE may also be a snapshot of etcd, or the data directory of an etcd
                member that was stopped.
                """,
            [
                SnapshotSaveCommand.entry, SnapshotStatusCommand.entry(hasEtcdDefaults: hasEtcdDefaults),
                SnapshotListCommand.entry, SnapshotRestoreCommand.entry(hasEtcdDefaults: hasEtcdDefaults),
            ])
    }

    /// Another name of `--endpoints`.
    private static let endpoint = Flag("endpoint", .text("HOST:PORT"))
    /// Names of the same setting. If both are given, the first one counts.
    private static let synonyms = [
        ("--endpoint", "--endpoints"), ("--timeout", "--command-timeout"), ("--cert-key", "--key"),
    ]

    /// Rewrites a command line of `snapshot` to the syntax of the other commands; nil for the line of another command.
    ///
    /// Scripts may rely on more forms than these have. Any flag may precede the command, as in `etcdctl --data-dir DIR snapshot restore FILE`,
    /// a long flag may have one dash, and a setting may be given by two of its names.
    static func normalized(_ arguments: [String]) -> [String]? {
        guard arguments.contains("snapshot") else { return nil }
        let known =
            ClientProgram.commonFlags + SnapshotRestoreCommand.flags + [endpoint, SnapshotSaveCommand.recipient]
        var words: [String] = []
        var flags: [(spelling: String, value: String?)] = []
        var rest = arguments[...]
        while rest.first != "--", let argument = rest.popFirst() {
            guard FlagSyntax.isFlag(argument) else {
                words.append(argument)
                continue
            }
            var (spelling, value) = FlagSyntax.split(argument)
            let long = "--" + spelling.drop { $0 == "-" }
            if known.first(spelled: long) != nil { spelling = long }
            if value == nil, known.first(spelled: spelling)?.isSwitch == false { value = rest.popFirst() }
            flags.append((spelling, value))
        }
        guard words.first == "snapshot" else { return nil }
        for (first, second) in synonyms where flags.contains(where: { $0.spelling == first }) {
            flags.removeAll { $0.spelling == second }
        }
        let rewritten = flags.map { spelling, value in
            (spelling == "--endpoint" ? "--endpoints" : spelling) + (value.map { "=\($0)" } ?? "")
        }
        return words + rewritten + rest
    }
}

/// `snapshot status`: verifies a backup and prints its summary.
struct SnapshotStatusCommand: LocalCommand, Hashable {
    enum Format: String, CaseIterable { case simple, table, json, fields }

    static func entry(hasEtcdDefaults: Bool) -> CommandEntry {
        let usual = hasEtcdDefaults ? Format.simple : .table
        let format = Flag<Format>("write-out", letter: "w", .choice(), "output format (default: \(usual.rawValue))")
        return CommandEntry(
            local: "status", ["FILE"], "verify a backup, and print its hash, revision, number of keys and size",
            flags: [format, IdentityFiles.flag],
            examples: [.init("snapshot status backup.db -w json", "verify a backup in a script")]
        ) { given throws(UsageError) in
            Self(
                file: try SnapshotPath.read(given), format: try given.value(of: format) ?? usual,
                identities: try IdentityFiles(given))
        }
    }

    let file: String
    let format: Format
    let identities: IdentityFiles

    func run() throws -> String {
        let summary = BackupSummary(
            try StoredBackup(file, BackupFile.Options(hash: .verifiedIfPresent), identities: identities.read()).contents
        )
        return switch format {
        case .json: summary.json
        case .table: summary.table
        case .simple: summary.line
        case .fields: summary.fields
        }
    }
}

/// `snapshot list`: prints the scheduled backups in a directory.
struct SnapshotListCommand: LocalCommand {
    enum Format: String, CaseIterable { case table, json }

    private static let format = Flag<Format>("write-out", letter: "w", .choice(), "output format (default: table)")

    static let entry = CommandEntry(
        local: "list", ["DIRECTORY"],
        "list the scheduled backups in a member's --backup-directory, and the moments that can be restored",
        flags: [format, IdentityFiles.flag],
        examples: [.init("snapshot list /backup/holdfast", "print what can be restored")]
    ) { given throws(UsageError) in
        SnapshotListCommand(
            directory: try SnapshotPath.read(given), isJSON: try given.value(of: format) == .json,
            identities: try IdentityFiles(given))
    }

    let directory: String
    let isJSON: Bool
    let identities: IdentityFiles

    func run() throws -> String {
        let identities = try identities.read()
        do throws(ArchiveError) {
            let list = BackupList(ranges: try RestorableRange.all(at: directory, identities: identities))
            return isJSON ? list.json : list.table
        } catch {
            throw SnapshotError(error.message)
        }
    }
}
