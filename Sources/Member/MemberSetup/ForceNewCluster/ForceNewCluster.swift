internal import Bytes
internal import Coordination
internal import Determinism
package import LinuxSystem
internal import MVCC
internal import MemberDisk
package import Observability
package import Raft
internal import Replica
package import ServerConfiguration
internal import Storage

/// `--force-new-cluster`: a member whose cluster is lost starts a new one alone, with everything in its log.
///
/// The old log is opened as at every start, so that damage is reported by the same code.
/// The new one is created beside it, and ``AtomicDirectorySwap`` replaces the old one. A marker file in the new directory records this:
/// while the flag stays, later starts do not create another cluster, and a start without the flag removes the marker.
package enum ForceNewCluster {
    /// The marker file: the flag has taken effect.
    static let markName = "force-new-cluster.done"

    /// Call this at every start, before the log is read.
    package static func prepare(
        _ directory: borrowing Directory, _ settings: ServerSettings, _ limits: MemberLimits, _ log: Logger
    ) throws(StartError) {
        do throws(SystemError) {
            let isMarked = try directory.items().contains { $0.name == markName }
            guard settings.forcesNewCluster else {
                if isMarked {
                    try directory.remove(markName)
                    try directory.flush()
                }
                return
            }
            guard !isMarked else {
                log.warn("ignoring --force-new-cluster, because it took effect at an earlier start: remove the flag")
                return
            }
        } catch {
            throw StartError("--data-dir: \(error)", code: 1)
        }
        do throws(SnapshotError) {
            try force(directory, settings, limits, log)
        } catch {
            throw StartError(
                "--force-new-cluster: \(error.message); no new cluster was created, and the data was not changed",
                code: 1)
        }
        do throws(SystemError) {
            _ = try AtomicDirectorySwap.finish(in: directory)
        } catch {
            throw StartError(
                "--data-dir: \(error); the new cluster was created, and the next start completes it", code: 1)
        }
    }

    /// Call this when the log is read. It fails if the flag is set although the new cluster has grown: the flag may be
    /// left over, or that cluster may be lost too, and only the operator knows which.
    package static func checkIsAlone(in configuration: Configuration, _ settings: ServerSettings, folder: String)
        throws(StartError)
    {
        guard settings.forcesNewCluster, configuration.voters.count > 1 else { return }
        throw StartError(
            "--force-new-cluster took effect at an earlier start, and members were added since; nothing was changed; "
                + "remove the flag, or if those members are lost too, delete \(folder)/\(markName) and start again",
            code: 2)
    }

    private static func force(
        _ directory: borrowing Directory, _ settings: ServerSettings, _ limits: MemberLimits, _ log: Logger
    ) throws(SnapshotError) {
        let old = try origin(in: directory, settings)
        let survivingState = try survivingState(old, in: directory.path, settings, limits)
        guard !survivingState.state.alarms.doubtsData(of: old.member.rawValue) || settings.ignoresAlarm else {
            throw SnapshotError(
                "this member has a CORRUPT alarm, so its data may be wrong; \(waysBack). If there is neither, add --ignore-alarm"
            )
        }
        let own = survivingState.configuration.addresses.filter { $0.member == old.member }
        let new = MemberIdentity(
            clusterID: SystemRandom.seed(), member: old.member, way: .forced,
            configuration: Configuration(voters: [old.member], addresses: own))
        let state: CoordinationState
        do throws(CoordinationState.RestoreError) {
            state = try survivingState.bootstrapping(new.clusterID)
        } catch {
            throw SnapshotError("the revision \(survivingState.state.revision.number) cannot be raised any further")
        }
        let kept = "before-force-new-cluster-\(String(old.clusterID, radix: 16))"
        try RestoredDirectory.commit(state, as: new, in: directory, settings, keeping: kept, mark: markName)
        log.warn(
            "created a new cluster with only this member, as --force-new-cluster says; data that only other members had is not in it. Never start the others with their old directories again: add them as new members.",
            [
                "cluster": .identifier(new.clusterID), "old_cluster": .identifier(old.clusterID),
                "last_index": .unsigned(survivingState.last.position),
                "last_term": .unsigned(survivingState.term.number),
                "old_revision": .integer(survivingState.state.revision.number),
                "revision": .integer(state.revision.number),
                "old_files": .text("\(directory.path)/\(kept)"),
            ])
        if state.isMigrating {
            log.warn(
                "the new cluster keeps its copy, and serves no clients until `holdfast mirror takeover` or the end of `holdfast migrate`"
            )
        }
    }

    /// The member's identity. The one in its directory has precedence over the flags, whatever `--initial-cluster-state` is.
    private static func origin(
        in directory: borrowing Directory, _ settings: ServerSettings
    ) throws(SnapshotError) -> MemberIdentity {
        do throws(SystemError) {
            guard try !DurableLog.isUnused(directory.items().map { FileName($0.name) }) else {
                throw SystemError(.noSuchFile, call: "looking for a log", subject: settings.dataDirectory)
            }
        } catch {
            throw SnapshotError("\(error): the flag needs the data directory of a member of the lost cluster")
        }
        do throws(StartError) {
            if let kept = try MemberIdentity.read(in: directory) { return kept }
        } catch {
            throw SnapshotError(error.message)
        }
        guard let bootstrapping = MemberIdentity(bootstrapping: settings.initialCluster, as: settings.name) else {
            throw SnapshotError("--initial-cluster does not contain --name \(settings.name)")
        }
        return bootstrapping
    }

    /// Opens the log as every start does.
    private static func survivingState(
        _ old: MemberIdentity, in path: String, _ settings: ServerSettings, _ limits: MemberLimits
    ) throws(SnapshotError) -> SurvivingState {
        let executor: DiskExecutor
        let options: StorageOptions
        do throws(SystemError) {
            let directory = try Directory.open(path)
            options = MemberOptions.storage(settings, in: path, freeBytes: try directory.freeBytes())
            executor = DiskExecutor(directory)
        } catch {
            throw SnapshotError("\(error)")
        }
        let identity = Identity(clusterID: old.clusterID, memberID: old.member, storeID: SystemRandom.seed())
        // Entries must have the same results as in the old cluster.
        var replica = Replica.Options()
        limits.replica(&replica)
        var recovery = ReplicaRecovery(
            member: old.member, options: replica, storage: DurableLog(options: options, identity: identity),
            start: old.start, seed: SystemRandom.seed())
        var progress = recovery.begin(now: now)
        while true {
            switch progress {
            case .working(let operations):
                guard !operations.isEmpty else { throw SnapshotError("\(path): the disk is full") }
                progress = recovery.completed(executor.perform(operations), now: now)
            case .failed(let failure):
                guard case .failed(_, let text) = MemberExit(failure, member: old.member, directory: path) else {
                    unreachable("a failure ends a member")
                }
                throw SnapshotError("\(text). If the cluster is lost: \(waysBack)")
            case .ready(let node, let recovered, let operations):
                _ = executor.perform(operations)
                do throws(SurvivingState.Failure) {
                    return try SurvivingState(node, recovered)
                } catch {
                    throw SnapshotError("\(path): \(describe(error))")
                }
            }
        }
    }

    private static var now: Instant { Instant(nanoseconds: Clocks.monotonic()) }

    private static let waysBack =
        "use another remaining member, or restore a backup (holdfast snapshot restore)"

    private static func describe(_ failure: SurvivingState.Failure) -> String {
        switch failure {
        case .empty: "this member has never joined the cluster and has no data"
        case .entriesLost(let last, let promised):
            "the log is damaged: it has entries up to \(last.position) of \(promised.position), and the missing ones may have been acknowledged; \(waysBack). If another member still works, start both without this flag to repair the log"
        case .notAMember: "according to its log, this member is not part of the cluster; \(waysBack)"
        case .notUnderstood(let index, let failure):
            "log entry \(index.position): \(failure.message); use the release that wrote it"
        }
    }
}
