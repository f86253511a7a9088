internal import Raft

// The identity file is rewritten beside the old one if it is damaged, and before the log gets records that older releases cannot read.
// Those releases detect this by the file's version before they read the log.
extension DurableLog {
    /// The content that the file has or will have next.
    var identityFile: IdentityFile { IdentityFile(identity: identity, incarnation: incarnation, format: format) }

    /// Whether records are waiting that the directory's format does not allow.
    var isFormatTooOld: Bool { hasLongRecords && format < Format.longRecordsVersion }

    /// Writes the identity file, unless it is being written. ``identityWritten(_:)`` then checks whether it has to be written again.
    mutating func writeIdentity(_ effects: inout StorageEffects) {
        guard formatUnderWay == nil else { return }
        var file = identityFile
        if hasLongRecords { file.format = Format.longRecordsVersion }
        formatUnderWay = file.format
        let bytes = file.encoded()
        enqueue(.identityWhole, &effects) { lane in
            [
                .create(lane.nextID(), file: .identityTemporary),
                .write(lane.nextID(), file: .identityTemporary, at: 0, bytes: bytes),
                .flush(lane.nextID(), file: .identityTemporary),
            ]
        }
    }

    mutating func nameIdentity(_ effects: inout StorageEffects) {
        enqueue(.identityNamed, &effects) { lane in
            [.rename(lane.nextID(), from: .identityTemporary, to: .identity), .flushDirectory(lane.nextID())]
        }
    }

    mutating func identityWritten(_ effects: inout StorageEffects) {
        format = formatUnderWay.take() ?? format
        effects.events += damaged.filter { $0.file == .identity }.map { .damageRepaired($0) }
        damaged.removeAll { $0.file == .identity }
        guard hasLongRecords else { return }
        if logLane.isIdle { restore(&effects) }
        pump(&effects)
    }
}
