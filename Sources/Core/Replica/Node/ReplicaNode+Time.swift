internal import Coordination
public import Determinism
internal import Raft

extension ReplicaNode {
    /// This member's estimate of cluster time, in nanoseconds. Never earlier than the last applied entry,
    /// and at most as late as the leader's last message shows.
    public func clusterTime(at now: Instant) -> UInt64 { max(state.time, clock.reading(at: now).nanoseconds) }
}
