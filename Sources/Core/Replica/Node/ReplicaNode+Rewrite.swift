internal import Coordination
internal import Raft
internal import Storage

/// Rewrites the member's log and snapshot files, so that they no longer contain deleted data. `Storage` decides which
/// snapshots that needs.
extension ReplicaNode {
    /// The entry that this member has requested, so that the next snapshot of a rewrite has another index.
    struct RequestedEntry: Sendable {
        var after: LogIndex
        var tick: UInt64
    }

    /// Whether ``Input/rewriteFiles`` has no result yet.
    public var isRewritingFiles: Bool { storage.isRewriting }

    mutating func beginRewrite(_ effects: inout Effects) {
        guard !isRewritingFiles else { return }
        // The state already includes the first commands of an unfinished entry.
        record(storage.step(.rewrite(isApplyUnfinished ? appliedIndex.next : appliedIndex)), &effects)
    }

    /// Requests an entry if an idle log lacks the one that the next snapshot needs. A lost request is retried after an
    /// election timeout.
    mutating func extendLogForRewrite(_ effects: inout Effects) {
        guard let wanted = storage.rewriteIndex, raft.lastIndex < wanted, mode == .serving, let leader = reachableLeader
        else { return }
        if let last = entryForRewrite, last.after == raft.lastIndex, ticks < last.tick + UInt64(options.electionTicks) {
            return
        }
        entryForRewrite = RequestedEntry(after: raft.lastIndex, tick: ticks)
        if leader != id, mayLog(Command.stamp.encode()[...]) {
            forwardOwn(.stamp, to: leader, &effects)
        } else if mayEndByTime {
            _ = proposeOwn(.stamp, &effects)
        }
    }
}
