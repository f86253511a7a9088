internal import Coordination
public import Determinism
internal import Raft

extension ReplicaNode {
    /// Maximum interval between two stamps in the log while anything has a deadline, in nanoseconds.
    static let stampInterval = ClusterClock.leadMax / 2

    /// Cluster time in nanoseconds: the leader's time, as last received by this member. Never earlier than the last
    /// applied entry.
    ///
    /// Use it for ages and remaining times. To decide whether something has ended, use the time of the last applied
    /// entry.
    public func clusterTime(at now: Instant) -> UInt64 { max(state.time, clock.reading(at: now).nanoseconds) }

    /// Limits how far cluster time may get ahead of the log. Call this at the end of each step.
    @inline(__always)
    mutating func boundClock() {
        clock.bound(applied: state.time, isIdle: !state.hasDeadlines && appliedIndex == raft.lastIndex, at: now)
    }

    /// Whether this member is the leader, and can now log the expiry of leases and deadlines.
    var mayEndByTime: Bool {
        raft.facts.isLeader && raft.mayServeReads && raft.transferTarget == nil && mode != .closing && !isDiskFull
            && !isCommitStalled
    }

    /// Proposes the end of delays, old messages and a recovery, and logs a tick if nothing else has been logged for a while.
    mutating func keepDeadlines(_ effects: inout Effects) {
        guard state.hasDeadlines else { return }
        let time = clusterTime(at: now)
        // All members do this, so the next leader has already checked what is due.
        let due = state.deadlinesDue(by: time)
        guard mayEndByTime else { return }
        // An operator raises the CORRUPT alarm of all members to stop writes before a move to another cluster.
        if !isBelowFloor, !state.alarms.isCorrupt(Alarm.everyone) {
            for deadline in due {
                _ = proposeOwn(.registry(.deadline(.due(deadline)), nil), &effects)
            }
        }
        if state.hasDeadlines, raft.lastStamp.nanoseconds + Self.stampInterval <= time {
            _ = proposeOwn(.stamp, &effects)
        }
    }

    /// Proposes the next pieces of the registries' sweeps when the last ones are applied. So no write waits for more than one of each kind.
    mutating func keepSweeping(_ effects: inout Effects) {
        if let last = leadership?.sweptThrough, appliedIndex < last { return }
        state.hasNewSweeps = false
        guard mayEndByTime, mode != .failed, !isBelowFloor, !state.alarms.isCorrupt(Alarm.everyone) else {
            return
        }
        for sweep in state.nextSweeps() where proposeOwn(.registry(.deadline(.due(sweep)), nil), &effects) != nil {
            let last = raft.lastIndex
            leadership?.sweptThrough = last
        }
    }
}
