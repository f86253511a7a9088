package import BackupArchive

/// A member's files in the backup directory that may have erased data, apart from its current backups.
package struct OldBackupFiles: Sendable {
    private var logs: [(name: String, index: UInt64)] = []
    private var path = ""
    /// No member deletes these folders, because an operator may need them for a restore.
    package private(set) var formerFolders: [String] = []

    package init() {}

    /// Lists the files, so call it on a worker thread.
    package init(of folder: ArchiveFolder) {
        (logs, path, formerFolders) = (folder.logBeginnings(), folder.path, folder.formerPaths())
    }

    /// The newest log file with entries from before this one. An operator who deletes backups may leave it.
    package func lastLog(before index: UInt64) -> String? {
        logs.last { $0.index < index }.map { "\(path)/\($0.name)" }
    }
}
