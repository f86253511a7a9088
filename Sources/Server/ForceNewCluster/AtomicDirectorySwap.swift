internal import LinuxSystem
internal import Storage

/// Replaces a member's files with new ones: all or none, whenever the process ends.
///
///     making ── commit ──► ready:   the old files move into their own directory
///                      ──► placing: the new files move up, with that directory ──► done
///
/// Before the commit, a start finds the old files. After it, ``finish(in:)`` continues where the last start stopped.
/// The data directory itself is not renamed, because it may be a mount point.
enum AtomicDirectorySwap {
    static let making = "force-new-cluster.making"
    static let ready = "force-new-cluster.ready"
    static let placing = "force-new-cluster.placing"

    /// The directory for the new files, which may contain some already.
    static func begin(in directory: borrowing Directory) throws(SystemError) -> Directory {
        try directory.createDirectory(making)
    }

    /// Makes the new files the valid ones. `kept` is the name of the directory for the old files. An error here changes nothing:
    /// the rename is the last step, and ``finish(in:)`` makes it durable before it moves anything.
    static func commit(in directory: borrowing Directory, keeping kept: String) throws(SystemError) {
        let new = try directory.createDirectory(making)
        _ = try new.createDirectory(kept)
        try new.flush()
        try directory.rename(making, to: ready)
    }

    /// Completes a replacement that was committed. Returns false if there is none.
    @_optimize(none)
    static func finish(in directory: borrowing Directory) throws(SystemError) -> Bool {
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

    @_optimize(none)
    private static func setOldAside(in directory: borrowing Directory) throws(SystemError) {
        let new = try directory.createDirectory(ready)
        guard let kept = try new.items().first(where: { $0.kind == .directory })?.name else {
            throw SystemError(.noSuchFile, call: "looking for a directory", subject: "\(directory.path)/\(ready)")
        }
        for item in try directory.items() where belongsToMember(item) {
            try directory.rename(item.name, to: "\(ready)/\(kept)/\(item.name)")
        }
        let old = try new.createDirectory(kept)
        try old.flush()
        try directory.flush()
        try directory.rename(ready, to: placing)
        try directory.flush()
    }

    /// Other files, such as a key for tokens, stay where they are.
    private static func belongsToMember(_ item: DirectoryItem) -> Bool {
        let others = MemberIdentity.fileNames + [StaleDirectoryMarker.name]
        return item.kind == .file && (FileName(item.name).belongsToLog || others.contains(item.name))
    }

    /// Removes new files that were not committed.
    static func removeUnfinished(in directory: borrowing Directory) throws(SystemError) {
        guard try directory.items().contains(where: { $0.name == making }) else { return }
        let new = try directory.createDirectory(making)
        for item in try new.items() {
            if item.kind == .directory { try new.removeDirectory(item.name) } else { try new.remove(item.name) }
        }
        try directory.removeDirectory(making)
        try directory.flush()
    }
}
