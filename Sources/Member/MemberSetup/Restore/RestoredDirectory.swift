internal import Bytes
internal import Coordination
internal import LinuxSystem
internal import MVCC
internal import MemberDisk
internal import Raft
internal import Replica
internal import ServerConfiguration
internal import Storage

/// Gives a member the files with which it starts a new cluster from a state.
enum RestoredDirectory {
    static func make(
        with state: CoordinationState, as origin: MemberIdentity, in target: RestoreTarget, _ settings: ServerSettings,
        limits: MemberLimits
    ) throws(SnapshotError) {
        try checkSpace(for: state, in: target.directory)
        do throws(SnapshotError) {
            try commit(state, as: origin, in: target.directory, settings, limits: limits)
        } catch {
            throw SnapshotError("--data-dir \(settings.dataDirectory): \(error.message); nothing was changed")
        }
        // An error is ignored, because the member's first start completes the swap too.
        _ = try? AtomicDirectorySwap.finish(in: target.directory)
        // The backup takes the place of the empty cluster that `holdfast setup` has prepared.
        try? Founding.removeFile(of: settings)
        MemberFolder.protect(target.directory.path, in: settings.dataDirectory)
    }

    /// Makes the new files the valid ones of a locked folder; ``AtomicDirectorySwap/finish(in:)`` puts them in place. An error changes nothing.
    ///
    /// - Parameters:
    ///   - kept: the name of a directory for the old files.
    ///   - mark: the name of an empty file that comes with the new ones.
    ///   - beforeCommit: runs when the new files are complete.
    static func commit(
        _ state: CoordinationState, as origin: MemberIdentity, in directory: borrowing Directory,
        _ settings: ServerSettings,
        keeping kept: String? = nil, mark: String? = nil, limits: MemberLimits = MemberLimits(),
        beforeCommit: () -> Void = {}
    ) throws(SnapshotError) {
        do throws(SnapshotError) {
            let (new, kept) = try SnapshotError.translating { () throws(SystemError) in
                (try AtomicDirectorySwap.beginAnew(in: directory).path, try unused(kept, in: directory))
            }
            try fill(
                try SnapshotError.translating { () throws(SystemError) in try Directory.open(new) }, with: state,
                as: origin, settings, limits: limits)
            try SnapshotError.translating { () throws(SystemError) in
                let new = try AtomicDirectorySwap.begin(in: directory)
                // With this file the directory defines the member, whatever the flags of its first start are.
                try origin.write(in: new)
                if let mark { try new.open(mark, .create).flush() }
                beforeCommit()
                try AtomicDirectorySwap.commit(in: directory, keeping: kept)
            }
        } catch {
            // The next attempt removes what remains. If there are no old files, the empty directory shows that a
            // restore is unfinished.
            _ = try? AtomicDirectorySwap.beginAnew(in: directory)
            if kept != nil { try? AtomicDirectorySwap.removeUnfinished(in: directory) }
            throw error
        }
    }

    private static func unused(_ name: String?, in directory: borrowing Directory) throws(SystemError) -> String? {
        guard let name else { return nil }
        let taken = Set(try directory.items().map(\.name))
        return ([name] + (0..<taken.count).map { "\(name)-\($0 + 2)" }).first { !taken.contains($0) }
    }

    /// Rejects a state whose keys and values alone are more than the disk has free.
    private static func checkSpace(for state: CoordinationState, in directory: borrowing Directory)
        throws(SnapshotError)
    {
        let (free, path) = ((try? directory.freeBytes()) ?? .max, directory.path)
        guard state.view.liveBytes > free else { return }
        throw SnapshotError(
            "it has \(SizeText.decimal(state.view.liveBytes)) of keys and values, and the disk of \(path) has "
                + "\(SizeText.decimal(free)) free; nothing was changed")
    }

    /// Creates a log in an empty directory that starts with this state.
    private static func fill(
        _ directory: consuming Directory, with state: CoordinationState, as origin: MemberIdentity,
        _ settings: ServerSettings, limits: MemberLimits = MemberLimits()
    ) throws(SnapshotError) {
        var options = MemberOptions.storage(
            settings, in: directory.path, freeBytes: (try? directory.freeBytes()) ?? .max)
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
}
