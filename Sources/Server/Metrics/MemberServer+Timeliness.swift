internal import LinuxSystem
internal import Raft
internal import Replica
internal import ServerConfiguration
internal import Services

extension MemberServer {
    /// Records how long the replica's last step took. `applied` is the last applied index before it.
    func recordStep(_ input: Replica.Input, began: UInt64, applied: LogIndex?) {
        guard let node = host.node else { return }
        let now = Clocks.monotonic()
        metrics.timeliness.stepped(
            from: began, to: now, hasApplied: node.appliedIndex != applied,
            isBehind: node.appliedIndex < node.raft.commitIndex)
        guard case .tick = input else { return }
        metrics.timeliness.ticked(
            at: began, heartbeatNanoseconds: UInt64(settings.heartbeatMilliseconds) * 1_000_000,
            followers: node.raft.isLeader ? node.raft.configuration.members.count - 1 : 0)
    }
}
