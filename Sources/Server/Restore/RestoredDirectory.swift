internal import Bytes
package import Coordination
internal import LinuxSystem
internal import MVCC
package import Raft
internal import Replica
package import ServerConfiguration
internal import Storage

/// Creates a member's data directory atomically: under a temporary name beside its place, and then renames it.
package enum RestoredDirectory {
    /// Rejects a path that exists already, unless it is an empty directory.
    @_optimize(none)
    package static func checkIsFree(_ path: String) throws(SnapshotError) {
        do throws(SystemError) {
            let directory = try Directory.open(path)
            guard try directory.items().isEmpty else {
                throw SystemError(.directoryNotEmpty, call: "restore", subject: path)
            }
        } catch {
            if error.errno == .noSuchFile { return }
            throw SnapshotError("--data-dir: \(error); nothing was changed")
        }
    }

    @_optimize(none)
    package static func make(
        at path: String, with state: CoordinationState, member: MemberID, settings: ServerSettings,
        limits: MemberLimits = MemberLimits()
    ) throws(SnapshotError) {
        let (parentPath, name) = split(path)
        guard !name.isEmpty, name != ".", name != ".." else {
            throw SnapshotError("--data-dir \(path): use the path of a new directory, such as /var/lib/holdfast")
        }
        try checkSpace(for: state, in: parentPath)
        let temporary = "\(name).restoring-\(String(SystemRandom.seed(), radix: 36))"
        do throws(SnapshotError) {
            let parent = try SnapshotError.translating { () throws(SystemError) in try Directory.create(parentPath) }
            do throws(SnapshotError) {
                let directory = try SnapshotError.translating { () throws(SystemError) in
                    try parent.createDirectory(temporary)
                }
                let cluster = settings.initialCluster
                let origin = MemberIdentity(
                    clusterID: cluster.clusterID, member: member, way: .bootstrapping,
                    configuration: cluster.configuration)
                try fill(directory, with: state, as: origin, settings, limits: limits)
                try SnapshotError.translating { () throws(SystemError) in
                    // With this file the directory defines the member, whatever the flags of its first start are.
                    try origin.write(in: try parent.createDirectory(temporary))
                    try parent.rename(temporary, to: name)
                    try parent.flush()
                }
            } catch {
                // A directory that cannot be removed has a name that shows what it is.
                try? remove(temporary, in: parent)
                throw error
            }
        } catch {
            throw SnapshotError("--data-dir \(path): \(error.message); nothing was changed")
        }
    }

    /// Rejects a state whose keys and values alone are more than the disk has free, before anything is created.
    @_optimize(none)
    private static func checkSpace(for state: CoordinationState, in path: String) throws(SnapshotError) {
        guard let free = try? Directory.open(path).freeBytes() else {
            let parent = split(path).parent
            return parent == path ? () : try checkSpace(for: state, in: parent)
        }
        guard state.view.liveBytes > free else { return }
        throw SnapshotError(
            "it has \(SizeText.decimal(state.view.liveBytes)) of keys and values, and the disk of \(path) has "
                + "\(SizeText.decimal(free)) free; nothing was changed")
    }

    /// Creates a log in an empty directory that starts with this state.
    static func fill(
        _ directory: consuming Directory, with state: CoordinationState, as origin: MemberIdentity,
        _ settings: ServerSettings, limits: MemberLimits = MemberLimits()
    ) throws(SnapshotError) {
        var options = MemberServer.storageOptions(settings, freeBytes: (try? directory.freeBytes()) ?? .max)
        limits.storage(&options)
        let identity = Identity(clusterID: origin.clusterID, memberID: origin.member, storeID: SystemRandom.seed())
        let executor = DiskExecutor(directory)
        var bootstrapping = InitialLogBuilder(
            storage: DurableLog(options: options, identity: identity), state: state,
            configuration: origin.configuration)
        var progress = bootstrapping.begin()
        while true {
            switch progress {
            case .working(let operations):
                invariant(!operations.isEmpty, "a log that is not made yet waits for its disk")
                progress = bootstrapping.completed(executor.perform(operations))
            case .founded: return
            case .failed(let failure):
                throw SnapshotError(StorageFailureText.describe(failure, directory: "the new directory"))
            case .noSpace(let failure):
                throw SnapshotError(failure.map { "\($0.call): \(Errno(rawValue: $0.errno))" } ?? "the disk is full")
            }
        }
    }

    private static func remove(_ name: String, in parent: borrowing Directory) throws(SystemError) {
        let directory = try parent.createDirectory(name)
        for item in try directory.items() { try directory.remove(item.name) }
        try parent.removeDirectory(name)
    }

    private static func split(_ path: String) -> (parent: String, name: String) {
        var path = path[...]
        while path.count > 1, path.last == "/" { path.removeLast() }
        guard let slash = path.lastIndex(of: "/") else { return (".", String(path)) }
        let parent = path[..<slash]
        return (parent.isEmpty ? "/" : String(parent), String(path[path.index(after: slash)...]))
    }
}
