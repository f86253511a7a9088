internal import BackupArchive
internal import ClientCommands
internal import Coordination
internal import EtcdFiles
internal import MVCC
internal import Server

/// Gives `undo` the keys of a backup, or of a moment in a backup directory.
enum UndoFromBackup {
    static let entry = UndoCommand.entry(identity: IdentityFiles.flag) { given throws(UsageError) in
        let identities = try IdentityFiles(given)
        return { try read($0, at: $1, identities) }
    }

    private static func read(_ path: String, at moment: UndoCommand.Moment?, _ identities: IdentityFiles) throws
        -> (keys: StoreView, revision: Revision?)
    {
        guard StoredBackup.hasScheduledBackups(path) else {
            let state = try StoredBackup(path, identities: identities.read()).contents.state
            switch moment {
            case .revision(let number): return (state.view, Revision(number))
            case .time(let time):
                // The cluster may have written more between the backup and a later time.
                let mark = state.revisionTimes.mark(atUnixMilliseconds: UInt64(clamping: time))
                let end = state.history.unixNanoseconds(at: state.time) ?? 0
                return (state.view, time <= end / 1_000_000 ? mark?.revision : nil)
            case nil: return (state.view, state.revision)
            }
        }
        let target: RecoveryPoint.Target =
            switch moment {
            case .revision(let number): .revision(number)
            case .time(let time): .time(time)
            case nil:
                throw SnapshotError(
                    "\(path) is a backup directory, whose latest moment has the mistake too: add --to-revision or --to-time"
                )
            }
        let state = try StoredBackup(path, at: target, identities: identities.read()).contents.state
        return (state.view, state.revision)
    }
}
