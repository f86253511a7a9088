internal import Coordination
internal import MVCC
internal import Replica
internal import Services

/// K9: a member rejects a write for lack of room, or raises NOSPACE, only if live data leaves no room. Old revisions
/// never justify that.
///
/// It checks only the quota, because no run has enough data to fill the memory of a member.
struct RoomChecker {
    /// What live data left of the quota at the end of the last turn, and a tenth of the quota.
    private var last: (left: Int, tenth: Int)?
    private var refusals: RoomRefusals?

    /// Call this at the end of each turn. A member decides by the state at the start of the turn or at its end.
    mutating func finding(in services: ServiceHost) -> String? {
        let quota = services.quota.bytesMax ?? .max
        let live = services.node.state.storedView.liveBytes + services.node.state.audit.bytes
        let (now, latest) = ((left: quota - live, tenth: quota - quota / 10 * 9), services.roomRefusals)
        defer { (last, refusals) = (now, latest) }
        guard let last, let refusals else { return nil }
        if latest.writes > refusals.writes, latest.lastNeed <= min(last.left, now.left) {
            return "rejects a write of \(latest.lastNeed) bytes, although live data takes \(live) of \(quota)"
        }
        if latest.alarms > refusals.alarms, last.left > last.tenth, now.left > now.tenth {
            return "raises NOSPACE, although live data takes \(live) of \(quota) bytes"
        }
        return nil
    }
}
