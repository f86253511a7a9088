@testable import Raft

/// The data of a member that survives a crash.
struct Disk {
    enum Operation {
        case persist(PersistRequest)
        /// Replaces the stored log with the snapshot.
        case reset(SnapshotMetadata)
    }

    var hardState = HardState.initial
    var base: SnapshotMetadata
    var entries: [Entry] = []
    var snapshot: (metadata: SnapshotMetadata, bytes: [UInt8])?

    mutating func perform(_ operation: Operation) {
        switch operation {
        case .persist(let request):
            if let hardState = request.persist.hardState { self.hardState = hardState }
            guard let first = request.persist.append.first else { return }
            precondition(first.index > base.index)
            let kept = Int(first.index.position - base.index.position) - 1
            precondition(kept <= entries.count, "an append leaves no gap")
            entries.removeSubrange(kept...)
            entries += request.persist.append
        case .reset(let metadata):
            guard metadata.index > base.index else { return }
            base = metadata
            entries = []
        }
    }

    var end: LogEnd {
        entries.last.map { LogEnd($0.term, $0.index) } ?? LogEnd(base.term, base.index)
    }

    /// Makes all entries after `index` unreadable; the end of the log stays known. Committed entries stay readable, because a recovery could not
    /// restore them otherwise.
    mutating func lose(after index: LogIndex) {
        let kept = max(index, max(base.index, hardState.commit))
        guard kept < end.index else { return }
        hardState.promisedEnd = max(end, hardState.promisedEnd ?? end)
        entries.removeAll { $0.index > kept }
    }

    /// Removes the entries that the snapshot contains.
    mutating func trim() {
        guard let metadata = snapshot?.metadata, metadata.index > base.index else { return }
        let slot = Int(metadata.index.position - base.index.position) - 1
        if slot < entries.count, entries[slot].term == metadata.term {
            entries.removeSubrange(...slot)
        } else {
            entries = []
        }
        base = metadata
    }

    mutating func recover() throws -> RecoveredState {
        trim()
        return try RecoveredState(hardState: hardState, base: base, entries: entries)
    }
}
