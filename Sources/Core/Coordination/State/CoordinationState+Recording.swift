internal import MVCC
internal import OldRules

/// Updates what follows from the keys after a write: leases, locks, deadlines, quotas, the audit log and the size of the registries' history.
extension CoordinationState {
    @inline(__always)
    mutating func record(_ changes: [Change], at place: Place) {
        if place.purpose != nil { registryHistory.count(changes) }
        var deletion = WriteRecord.Action.delete
        if case .ending(_, let result) = place.purpose { deletion = result == .revokeLease ? .revoke : .expire }
        let isRecorded = audit.isRecording
        guard leases.count > 0 || isRecorded || !quotas.isEmpty || place.purpose != nil else { return }
        let areDetached = changes.count > 16 && deletion == .delete && leases.noteIfAdjacentDeletions(changes)
        for change in changes {
            let (key, summary) = (change.current.key, change.summary)
            // The keys of an ending lease are removed from the table with it. A put in the same write, which promotes a
            // successor in a partition group, must still be recorded.
            if !areDetached, deletion == .delete || change.current.lease != .none { leases.note(summary, of: key) }
            if SystemKeyspace.contains(key) {
                noteInRegistry(change)
            } else if lockTable.concerns(summary, of: key) {
                lockTable.note(change, in: store.view)
            }
            if !quotas.isEmpty { quotas.note(summary, of: key) }
            guard isRecorded else { continue }
            audit.note(summary, of: key, deletion: deletion, at: time(at: place), sparesRecords: allows(.reclaim)) {
                change
            }
        }
    }

    /// The first letter of a registry's name rules out most keys, such as the thousands of messages of a publish.
    private mutating func noteInRegistry(_ change: Change) {
        let letter = change.current.key.dropFirst(SystemKeyspace.prefix.count).first
        if letter != UInt8(ascii: "t"), letter != UInt8(ascii: "u"), letter != UInt8(ascii: "p") {
            lockTable.note(change, in: store.view)
        }
        if letter == UInt8(ascii: "s") { quotas.followCount(change.current.key, in: store.view) }
        if change.kind == .put { deadlines.note(change.current) }
    }

    /// For a write of one user's key.
    @inline(__always)
    mutating func record(_ change: ChangeSummary, of key: [UInt8], at place: Place) {
        leases.note(change, of: key)
        if lockTable.concerns(change, of: key), let whole = view.lastChange(of: key) {
            lockTable.note(whole, in: store.view)
        }
        if !quotas.isEmpty { quotas.note(change, of: key) }
        guard audit.isRecording else { return }
        audit.note(change, of: key, deletion: .delete, at: time(at: place), sparesRecords: allows(.reclaim)) { [view] in
            view.lastChange(of: key)
        }
    }
}
