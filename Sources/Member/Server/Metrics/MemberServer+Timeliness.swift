internal import LinuxSystem
internal import Raft
internal import Replica
internal import ServerConfiguration
internal import Services

extension MemberServer {
    /// Records how long the replica's last step took. `applied` is the last applied index before it.
    func recordStep(_ input: Replica.Input, began: UInt64, applied: LogIndex) {
        let appliedNow = host.node.appliedIndex
        let committed = host.node.raft.commitIndex
        let now = Clocks.monotonic()
        metrics.timeliness.stepped(
            from: began, to: now, hasApplied: appliedNow != applied,
            isBehind: appliedNow < committed)
        guard case .tick = input else { return }
        let raft = host.node.raft
        metrics.timeliness.ticked(
            at: began, heartbeatNanoseconds: UInt64(settings.heartbeatMilliseconds) * 1_000_000,
            followers: raft.isLeader ? raft.configuration.members.count - 1 : 0)
    }
}
