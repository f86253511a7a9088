internal import Determinism
internal import Raft
internal import Replica

/// A follower receives no messages of an election, and learns of the new term from the new leader's first entry. Its disk is stalled meanwhile, so the new term
/// and entries of both terms are written together. A power cut may tear that write, but must not leave entries without their term.
extension FaultInjector {
    func beginMissedElection(_ fault: PlannedFault, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        let followers = members.filter {
            $0.isUp && !$0.isPaused && $0.index != leader && configuration.voters.contains($0.id)
        }
        guard leader != nil, followers.count > 1 else { return false }
        let follower = chance.pick(followers)
        follower.latency.stalledUntil = Instant(nanoseconds: fault.ends)
        add(.speedUpDisk(follower.index), to: index)
        lay(.blocks(.votes), on: .oneWay(from: world.nodes, to: NodeSet([world.node(follower.index)])), by: index)
        schedule(.missedElection(fault: index, follower: follower.index), due: later((fault.ends - now) / 2))
        return true
    }

    /// Transfers leadership to a member other than the stalled follower.
    func beginElection(missedBy follower: Int, _ index: Int) {
        guard !isOver, let leader else { return }
        var chance = SplitMix64(seed: plan[index].seed ^ 1)
        let others = configuration.voters.filter { $0 != members[leader].id && $0 != members[follower].id }
        guard !others.isEmpty else { return }
        _ = clusterOperator.request([.transferLeadership(to: chance.pick(others))], of: members[leader], &chance)
    }
}
