internal import BackupArchive
internal import ClientCommands
internal import Coordination
internal import EtcdFiles
internal import MVCC
internal import Server

/// What `snapshot restore` did with revisions, leases and registries.
struct RestoreReport {
    let stored: StoredBackup
    let restored: CoordinationState
    let options: SnapshotRestoreCommand

    static let registries = "topics, unique names, partitions, fenced locks and request IDs"

    /// The end of the first line.
    var summary: String {
        let revision = stored.contents.revision.number
        let revisions =
            options.keepsRevisions
            ? "revision \(revision) and its history are kept"
            : "revision \(revision) was raised to \(restored.revision.number), and goes on from the time of day"
        let leases =
            options.keepsLeases(of: stored.contents.source)
            ? "leases start with their full TTL (\(restored.leases.count) of them)"
                + (options.keepsRevisions ? "" : ", and cannot be renewed")
            : restored.leases.count == 0
                ? "leases have expired"
                : "the leases of clients have expired, and those of keys with a TTL go on (\(restored.leases.count) of them)"
        let sequences = options.keepsRevisions ? "" : "sequences and the offsets of topics jump too; "
        let authentication = "authentication is \(restored.auth.isEnabled ? "enabled" : "not enabled")"
        return
            "\(revisions); \(sequences)\(leases); \(authentication); request IDs that were used after the backup may be used again"
    }

    /// Further lines, about things that the operator has to check.
    var notes: [String] {
        var notes: [String] = []
        if options.ignoresLogDirectory { notes.append("--wal-dir has no effect: the log is in --data-dir") }
        if let end = restored.view.get(Recovery.key).map({ Recovery.end(in: $0.value) }), end > restored.time {
            notes.append(RecoveryCommands.waiting(for: (end - restored.time) / 1_000_000))
        }
        if let point = stored.point {
            notes.append(
                "rebuilt from \(point.backup) and \(point.entries) log entries; the hashes of the state match the member's"
            )
        }
        switch stored.contents.source {
        case .holdfast, .etcd(.none), .etcd(.current): break
        case .etcd(.dropped(let revision)):
            notes.append("left out the \(Self.registries) of revision \(revision.number), as --drop-registries says")
        case .etcd(.outdated(let revision)):
            notes.append(
                "\(Self.registries) are as of revision \(revision.number); etcd has written or raised its revision since"
            )
        }
        if stored.contents.detachedKeys > 0 {
            notes.append(
                "keys whose lease does not exist: \(stored.contents.detachedKeys); they have no lease now, and do not expire, as in etcd"
            )
        }
        if let log = stored.log {
            notes.append(
                "the member's log ends at index \(log.lastIndex)\(log.lastTerm > 0 ? " of term \(log.lastTerm)" : ""); "
                    + "of several members, only the one with the highest term, then index, is sure to have all acknowledged writes"
            )
            if stored.lacksEntries {
                notes.append(
                    "the database ends at entry \(stored.contents.consistentIndex): the writes of later entries are lost"
                )
            }
        }
        return notes
    }
}
