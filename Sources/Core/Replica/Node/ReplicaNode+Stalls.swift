internal import Raft

/// A leader can have a quorum for its heartbeats and none for its entries, because disks are full or hang.
///
/// That is an outage like one without a leader: writes are held.
extension ReplicaNode {
    /// In election timeouts: as long as a leader without a quorum takes to step down.
    private static let stallTimeouts: UInt64 = 2

    @inline(__always)
    var isCommitStalled: Bool { leadership?.isStalled == true }

    /// Whether this member is the leader, and holds writes instead of appending them.
    var holdsWrites: Bool { isCommitStalled || leadership?.holdsWritesUntil != nil }

    mutating func followCommits(_ effects: inout Effects) {
        let isWaiting = raft.commitIndex < raft.lastIndex || isDiskFull
        guard let waited = leadership?.ticksWithoutCommit(raft.commitIndex, isWaiting: isWaiting, at: ticks) else {
            return
        }
        let isStalled = waited >= Self.stallTimeouts * UInt64(options.electionTicks)
        guard isStalled != isCommitStalled else { return }
        leadership?.isStalled = isStalled
        effects.events.append(isStalled ? .commitsStalled : .commitsResumed)
        keepTimeOfDay(&effects)
    }
}
