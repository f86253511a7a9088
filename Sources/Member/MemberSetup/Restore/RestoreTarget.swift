internal import LinuxSystem
internal import MemberDisk

/// A data directory that is reserved for a restore. Once it is, neither a member nor etcd starts there until the restore has ended, also if its process is killed.
package final class RestoreTarget {
    /// The member's folder.
    let directory: Directory
    private let lock: DirectoryLock

    /// Reserves the directory while `body` runs. If that fails, it is as before.
    package static func reserving<Result>(_ path: String, _ body: (RestoreTarget) throws -> Result) throws -> Result {
        try checkIsFree(path)
        let folder = "\(path)/\(MemberFolder.name)"
        let created = [folder, path].filter { (try? Directory.open($0)) == nil }
        let before = ((try? Directory.open(folder).items()) ?? []).map(\.name)
        let target = try RestoreTarget(folder)
        // A member may have started there meanwhile.
        try checkIsFree(path)
        do {
            _ = try SnapshotError.translating { () throws(SystemError) in
                try AtomicDirectorySwap.begin(in: target.directory)
            }
            MemberFolder.keepEtcdOut(of: folder)
            return try body(target)
        } catch {
            for item in (try? target.directory.items()) ?? [] where !before.contains(item.name) {
                try? target.directory.removeTree(item)
            }
            for path in created { try? Directory.open(path.hasPrefix("/") ? "/" : ".").removeDirectory(path) }
            throw error
        }
    }

    private init(_ folder: String) throws(SnapshotError) {
        do {
            let opened = try Directory.create(folder)
            lock = try DirectoryLock(opened, name: DiskExecutor.lockName)
            directory = opened
        } catch {
            throw SnapshotError("--data-dir: \(error); nothing was changed")
        }
    }

    /// Rejects a data directory that has the data of a member. Other files do not matter.
    private static func checkIsFree(_ path: String) throws(SnapshotError) {
        guard try SnapshotError.translating({ () throws(SystemError) in try MemberFolder.hasData(in: path) }) else {
            return
        }
        throw SnapshotError(
            "--data-dir: \(path) is not empty: it has the data of a member. Move that away; nothing was changed")
    }
}
