internal import Coordination
internal import LinuxSystem
package import Raft
internal import Reactor
package import Replica
internal import Storage

/// How a member's process ended.
package enum MemberExit {
    /// The member was asked to stop, and did.
    case stopped
    case failed(code: Int32, String)

    /// The exit code for a disk that failed: EX_IOERR of sysexits.h.
    static let diskFailureCode: Int32 = 74

    /// What to do about a member whose directory can no longer be used.
    static let replacementSteps =
        "if the other members work without it, remove the member from the cluster and add it again with an empty directory and --initial-cluster-state existing. Keep this directory until the cluster is healthy: it may be the only copy"

    package static func removed(_ member: MemberID, directory: String) -> MemberExit {
        .failed(
            code: 1,
            "member \(member) was removed from the cluster permanently; delete \(directory) if the other members work and have the data. To bring the member back, add it again, and start it with an empty directory and --initial-cluster-state existing"
        )
    }

    package init(_ failure: ReplicaError, member: MemberID, directory: String) {
        switch failure {
        case .storage(let storage):
            if case .disk(let disk) = storage.reason {
                let code = disk.kind == .ioError ? Self.diskFailureCode : 1
                self = .failed(code: code, StorageFailureText.describe(storage, directory: directory))
            } else {
                self = .failed(code: 1, StorageFailureText.describe(storage, directory: directory))
            }
        case .diskLost:
            self = .failed(
                code: 1,
                "data directory \(directory) is not the one recorded for member \(member); the member was not started, because that could lose acknowledged writes; \(Self.replacementSteps)"
            )
        case .otherCluster:
            self = .failed(
                code: 1,
                "most members at the peer URLs belong to another cluster with the same ID, which was started with the same flags or restored from the same file; \(directory) is intact, and may have writes that they lack; do not delete it before you know which cluster has the right data"
            )
        case .directoryOutdated:
            self = .failed(
                code: 1,
                "data directory \(directory) is an old copy: member \(member) has run with a newer one since; the member was not started, because that could lose acknowledged writes; \(Self.replacementSteps)"
            )
        case .memberInUse:
            self = .failed(
                code: 1,
                "member \(member) is already running: the other members are connected to another process of it, and \(directory) is a copy of its data directory; the cluster was not changed; to run another member here, add a new one and start it with an empty directory"
            )
        case .recoveredState(let fault):
            self = .failed(
                code: 1,
                "the log in \(directory) is inconsistent (\(fault)); nothing was changed; \(Self.replacementSteps)"
            )
        case .snapshotNotUnderstood(let metadata):
            self = .failed(
                code: 1,
                "the snapshot of index \(metadata.index.position) in \(directory) was written by a newer release; start that release"
            )
        case .releaseTooOld(let level):
            self = .failed(
                code: 1,
                "this release is too old for the cluster: it supports feature level \(Command.featureLevel), and the cluster uses level \(level); no data in \(directory) is lost; start the member with the release that the other members run"
            )
        case .commandNotUnderstood(let index, let decodingError):
            self = .failed(
                code: 1, "log entry \(index.position): \(decodingError.message); start the release that wrote it")
        }
    }
}

/// Describes an error of the log in one line: the file, what is lost, and what to do.
enum StorageFailureText {
    static func describe(_ failure: StorageError, directory: String) -> String {
        var text = failure.file.map { "\(directory)/\($0.rawValue): " } ?? "\(directory): "
        text += reason(failure.reason)
        if let offset = failure.offset { text += " at byte \(offset)" }
        if let index = failure.firstLostIndex { text += "; entries from \(index.position) on may be lost" }
        return text + "; " + remedy(failure.remedy)
    }

    private static func reason(_ reason: StorageError.Reason) -> String {
        switch reason {
        case .foreignDirectory(let cluster, let member, let group):
            "belongs to member \(member) of cluster \(String(cluster, radix: 16)), group \(group), not to this one"
        case .newerFormat(let version): "has format version \(version), which a newer release wrote"
        case .olderFormat(let version): "has format version \(version), which this release does not read"
        case .identityMissing: "the identity file is missing, but there is a log"
        case .identityDamaged: "the identity file is damaged"
        case .recordsDamaged: "the end of the log is damaged: the last vote and the last entry are unknown"
        case .segmentHeaderDamaged: "the last log segment is damaged: the last entry is unknown"
        case .segmentMissing: "the last log segment is missing: the last entry is unknown"
        case .logMissing: "all log segments are missing: the last vote and the last entry are unknown"
        case .snapshotDamaged: "the snapshot is damaged"
        case .contradiction(let what): "the records of the log are inconsistent (\(what))"
        case .disk(let failure): "\(failure.call) failed: \(Errno(rawValue: failure.errno))"
        }
    }

    private static func remedy(_ remedy: StorageError.Remedy) -> String {
        switch remedy {
        case .useTheRightDirectory: "nothing was changed; start the member with its own data directory"
        case .useANewerRelease: "nothing was changed; start the newer release"
        case .useTheOlderRelease: "nothing was changed; start the release that wrote it"
        case .replaceMember:
            "nothing was changed; starting the member could lose acknowledged writes: \(MemberExit.replacementSteps)"
        case .checkDiskAndRestart:
            "no write was acknowledged after that; check the disk and start the member again, which checks and repairs the end of the log"
        }
    }
}
