internal import Coordination
internal import MVCC

/// The states after a few log entries, and their encoded form.
enum StateSeeds {
    static let states: [CoordinationState] = CommandSeeds.stories.map { story in
        var state = CoordinationState()
        for (position, command) in story.enumerated() {
            // The last entry deletes what the others created.
            guard position < max(1, story.count - 1) else { continue }
            _ = state.apply(
                index: state.appliedIndex + 1, term: 1, stamp: UInt64(position + 1) * 1_000_000,
                payload: command.encode()[...])
        }
        return state
    }

    static func encoded(_ state: CoordinationState, format: SnapshotFormat = .byKey, bytesPerPiece: Int = 1 << 20)
        -> [UInt8]
    {
        var encoder = StateSnapshotEncoder(state, format: format)
        var bytes: [UInt8] = []
        while let piece = encoder.next(bytesMax: bytesPerPiece) { bytes += piece }
        return bytes
    }

    /// Writes a backup and reads it again, with a different chunk size.
    static func throughBackup(_ state: CoordinationState) throws(BackupError) -> Backup {
        var writer = BackupWriter(state, clusterID: 1)
        var reader = BackupReader()
        while true {
            switch writer.next(bytesMax: 1_000) {
            case .counting: continue
            case .piece(let piece, _): reader.add(piece)
            case .ended: return try reader.finish()
            }
        }
    }
}
