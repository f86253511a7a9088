internal import LinuxSystem
internal import Storage

/// Gives a member's folder new files, for a restore, an import or `--force-new-cluster`: all or none, whenever the process ends.
///
///     making ── commit ──► ready:   the old files move into their own directory
///                      ──► placing: the new files move up, with that directory ──► done
///
/// Before the commit, a start finds the old files. After it, ``finish(in:)`` continues where the last start stopped.
/// The folder itself is not renamed, because it may be a mount point.
enum AtomicDirectorySwap {
    static let making = "replacement.making"
    static let ready = "replacement.ready"
    static let placing = "replacement.placing"
    /// The names that earlier releases used.
    private static let earlierNames = [
        ("force-new-cluster.making", making), ("force-new-cluster.ready", ready),
        ("force-new-cluster.placing", placing),
    ]

    static func isCommitted(among names: [String]) -> Bool {
        earlierNames.dropFirst().contains { names.contains($0) || names.contains($1) }
    }

    /// The directory for the new files, which may contain some already.
    static func begin(in directory: borrowing Directory) throws(SystemError) -> Directory {
        try directory.createDirectory(making)
    }

    /// Like ``begin(in:)``, but removes the files of an earlier attempt.
    static func beginAnew(in directory: borrowing Directory) throws(SystemError) -> Directory {
        let new = try begin(in: directory)
        for item in try new.items() { try new.removeTree(item) }
        return new
    }

    /// Makes the new files the valid ones. `kept` is the name of the directory for the old files, if there are any. An error here changes nothing:
    /// the rename is the last step, and ``finish(in:)`` makes it durable before it moves anything.
    static func commit(in directory: borrowing Directory, keeping kept: String?) throws(SystemError) {
        let new = try directory.createDirectory(making)
        if let kept { _ = try new.createDirectory(kept) }
        try new.flush()
        try directory.rename(making, to: ready)
    }

    /// Completes a replacement that was committed. Returns false if there is none.
    static func finish(in directory: borrowing Directory) throws(SystemError) -> Bool {
        for item in try directory.items() {
            if let (old, new) = earlierNames.first(where: { $0.0 == item.name }) { try directory.rename(old, to: new) }
        }
        try removeUnfinished(in: directory)
        let names = try directory.items().map(\.name)
        if names.contains(ready) {
            try directory.flush()
            try setOldAside(in: directory)
        } else if !names.contains(placing) {
            return false
        }
        let new = try directory.createDirectory(placing)
        for item in try new.items() { try directory.rename("\(placing)/\(item.name)", to: item.name) }
        try directory.flush()
        try new.flush()
        try directory.removeDirectory(placing)
        try directory.flush()
        return true
    }

    private static func setOldAside(in directory: borrowing Directory) throws(SystemError) {
        let new = try directory.createDirectory(ready)
        let kept = try new.items().first { $0.kind == .directory }?.name
        for item in try directory.items() where belongsToMember(item) {
            // Without a log there is nothing to keep: these files are left from an unfinished first start.
            guard let kept else {
                try directory.remove(item.name)
                continue
            }
            do {
                try directory.rename(item.name, to: "\(ready)/\(kept)/\(item.name)")
            } catch {
                // etcd's log directory may be a mount point. It then stays, and nothing reads it.
                guard error.errno == .busy, item.name == MemberFolder.etcdLogName else { throw error }
            }
        }
        if let kept { try new.createDirectory(kept).flush() }
        try directory.flush()
        try directory.rename(ready, to: placing)
        try directory.flush()
    }

    /// Other files, such as a key for tokens, stay where they are.
    private static func belongsToMember(_ item: DirectoryItem) -> Bool {
        let others =
            MemberIdentity.fileNames + [
                StaleDirectoryMarker.name, FormerPeersMarker.name, FormerPeerURLs.fileName, RewriteRecord.fileName,
            ]
        return item.kind == .file && (FileName(item.name).belongsToLog || others.contains(item.name))
            || MemberFolder.hasEtcdFiles([item])
    }

    /// Removes new files that were not committed.
    static func removeUnfinished(in directory: borrowing Directory) throws(SystemError) {
        guard try directory.items().contains(where: { $0.name == making }) else { return }
        _ = try beginAnew(in: directory)
        try directory.removeDirectory(making)
        try directory.flush()
    }
}
