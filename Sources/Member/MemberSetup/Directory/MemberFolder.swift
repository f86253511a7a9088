package import LinuxSystem
package import Observability
package import ServerConfiguration
internal import Storage

/// Where a member's files are: in `member/`, which runbooks for etcd delete or swap. Earlier releases put the files
/// into the data directory itself, and such files stay there.
package enum MemberFolder {
    static let name = "member"
    /// The directories of etcd in `member/`.
    static let etcdDatabaseName = "snap"
    static let etcdLogName = "wal"
    private static let proxyName = "proxy"

    private static let guardText =
        "This file keeps etcd from starting here: the data is Holdfast's, or is being imported.\n"

    /// The path of the folder, which may not exist yet.
    package static func path(in dataDirectory: String) throws(StartError) -> String {
        let items: [DirectoryItem]
        do throws(SystemError) {
            items = try Directory.open(dataDirectory).items()
        } catch {
            guard error.errno == .noSuchFile else { throw unusable(error) }
            items = []
        }
        guard hasLog(items) else { return "\(dataDirectory)/\(name)" }
        guard !items.contains(where: { $0.name == name }) else {
            throw StartError(
                "--data-dir: \(dataDirectory) has the files of a member, as earlier releases stored them, and also \(name)/; nothing was changed; "
                    + "to go on with \(name)/, move everything else out of the directory; to go on with the other files, move \(name)/ away",
                code: 1)
        }
        return dataDirectory
    }

    /// The error for a data directory that cannot be opened, created or locked.
    package static func unusable(_ error: SystemError) -> StartError {
        StartError(
            "--data-dir: \(error); name a directory to which this user can write, or mount a volume there", code: 1)
    }

    /// Call this at every start, before anything else in the folder is read.
    package static func finishReplacement(in directory: borrowing Directory, _ log: Logger) throws(StartError) {
        let items: [DirectoryItem]
        do throws(SystemError) {
            items = try directory.items()
            if hasLog(items) || hasEtcdFiles(items) {
                guard try AtomicDirectorySwap.finish(in: directory) else { return }
                return log.warn(
                    "completed a restore, an import or --force-new-cluster, which the last stop had interrupted")
            }
        } catch {
            throw StartError("--data-dir: \(error)", code: 1)
        }
        guard items.contains(where: { $0.name == AtomicDirectorySwap.making }) else { return }
        throw StartError(
            "--data-dir: a restore into \(directory.path) was interrupted; run it again, or delete that folder to start without data",
            code: 1)
    }

    /// Whether the data directory has data of Holdfast or of etcd.
    static func hasData(in dataDirectory: String) throws(SystemError) -> Bool {
        for path in [dataDirectory, "\(dataDirectory)/\(name)"] where try Directory.exists(path) {
            let items = try Directory.open(path).items()
            if hasLog(items) || (path != dataDirectory && hasEtcdFiles(items)) { return true }
        }
        return false
    }

    /// Whether a member would start there without data. If the directory cannot be read, the step that opens it reports why.
    package static func isFirstStart(in dataDirectory: String) -> Bool { (try? hasData(in: dataDirectory)) == false }

    static func hasLog(_ items: [DirectoryItem]) -> Bool {
        let names = items.filter { !isPointer($0) }.map(\.name)
        return !DurableLog.isUnused(names.map { FileName($0) }) || AtomicDirectorySwap.isCommitted(among: names)
    }

    static func hasEtcdFiles(_ items: [DirectoryItem]) -> Bool {
        items.contains { $0.kind != .file && [etcdDatabaseName, etcdLogName].contains($0.name) }
    }

    private static func isPointer(_ item: DirectoryItem) -> Bool {
        item.name == DurableLog.pointerFile.name && item.size <= DurableLog.pointerFile.bytes.count
    }

    /// Creates marker files that make other programs fail here, instead of starting with an empty store. The member
    /// does not need them, so errors are ignored.
    ///
    /// etcd fails if it finds a file in place of its directory `member/snap`, or of `proxy`, which its v2 proxy used.
    package static func protect(_ folder: String, in dataDirectory: String) {
        guard folder != dataDirectory else { return keepEtcdOut(ofDataDirectory: folder) }
        keepEtcdOut(of: folder)
        create(DurableLog.pointerFile.name, DurableLog.pointerFile.bytes, in: dataDirectory)
        // Remove the outer marker, so that etcd can start here when its own `member/` is put back.
        letEtcd(intoDataDirectory: dataDirectory)
    }

    static func keepEtcdOut(of folder: String) { create(etcdDatabaseName, Array(guardText.utf8), in: folder) }

    static func keepEtcdOut(ofDataDirectory path: String) { create(proxyName, Array(guardText.utf8), in: path) }

    static func letEtcd(intoDataDirectory path: String) {
        guard (try? File.contents(of: "\(path)/\(proxyName)", bytesMax: 1_024)) == Array(guardText.utf8) else { return }
        try? Directory.open(path).remove(proxyName)
    }

    private static func create(_ name: String, _ bytes: [UInt8], in path: String) {
        guard let directory = try? Directory.open(path), let file = try? directory.open(name, .create),
            (try? file.read(bytes.count, at: 0)) != bytes, (try? file.size()) ?? .max <= bytes.count
        else { return }
        try? file.write(bytes, at: 0)
        try? file.flush()
        try? directory.flush()
    }
}
