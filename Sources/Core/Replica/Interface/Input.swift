public import Raft
public import Storage

/// The events that a replica processes.
public enum Input: Sendable {
    /// ``Options/tickNanoseconds`` have passed. Missed ticks are not made up for.
    case tick
    /// Messages of one peer, in order of arrival.
    case received([PeerMessage], from: Sender)
    /// A peer rejected this member. Ignored unless the rejection names this process.
    case rejectedByPeer(PeerRejection, by: MemberID)
    /// Client requests, in order of arrival.
    case requests([Request])
    /// The client disconnected. A request that was not handed over yet is dropped; others continue without a response.
    case cancelled(RequestID)
    /// Completions from the disk, in order.
    case disk([DiskCompletion])
    /// The log's files and the free space beside them have this many bytes.
    case diskMeasured(bytes: Int)
    /// This member's own connection to a peer was established.
    case connected(MemberID)
    /// This member's own connection to a peer was closed.
    case disconnected(MemberID)
    /// This member's own connection to a peer closed and an immediate reconnect was refused.
    case connectionRefused(MemberID)
    /// This member and a quorum of the voters have received nothing from their leader for unusually long. `place` is
    /// the number of voters that should campaign before this member.
    case leaderIsSilent(MemberID, place: Int)
    /// Continue the work that ``Effects/hasMoreWork`` announced.
    case proceed
    /// Advances cluster time by this duration at once, as if all members had been paused. For tests of leases and other expiring data.
    case stoodStill(for: Duration)
    /// The offset between the time of day (nanoseconds since 1970) and the monotonic clock has changed. `random` may
    /// become the ID of the history.
    case timeOfDay(offset: UInt64, random: UInt64)
    /// Replace the snapshots and the log, unless that is under way. The cluster must have a leader.
    /// ``ReplicaEvent/filesRewritten(through:)`` or ``ReplicaEvent/rewriteFailed(_:)`` follows.
    case rewriteFiles
    /// Give up leadership, and do not campaign for this duration.
    case stepDown(for: Duration)
    /// The member will stop soon: transfer leadership and accept no more requests.
    case handOver
    /// Finish the outstanding disk operations and close the log. ``ReplicaEvent/closed`` follows.
    case close
}
