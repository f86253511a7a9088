internal import Determinism
internal import Raft

/// V9: a member that the majority does not need is partly cut off, without any other fault. Clients are idle too: a member whose log falls behind
/// gets no votes. So a member that reaches others, but not their leader, is most disruptive now.
extension LivenessPhase {
    /// Requires that all members have the same state.
    func checkPartlyCutMember() {
        // A disk with a latency above the election timeout could depose its leader legitimately.
        for member in members { member.latency = DiskLatency() }
        // Gives members time to register incarnations that started in this phase, and to complete slow operations.
        world.run(until: now + 2 * world.options.electionNanoseconds)
        guard world.violations.isEmpty, let leader, members[leader].facts.last == world.consensus.commits.lastIndex,
            let cutOff = unneededFollower(beside: leader)
        else { return }
        let before = (leader: members[leader].id, term: highestTerm)
        let layer = world.network.add(NetworkLayer(.blocks(.all), on: halfCut(of: cutOff, leader)))
        world.log("m\(cutOff + 1) is half cut off")
        world.run(until: now + Self.calmElections * world.options.electionNanoseconds)
        world.network.remove(layer)
        guard world.violations.isEmpty else { return }
        guard let after = self.leader, members[after].id == before.leader, highestTerm == before.term else {
            return violate(
                .v9,
                "m\(cutOff + 1) is half cut off, and terms go from \(before.term), led by \(before.leader), to \(highestTerm):\n\(world.memberSummary)"
            )
        }
    }

    /// Enough election timeouts for two elections by a member that campaigns again and again.
    private static let calmElections: UInt64 = 5

    /// A follower without which the leader still has a running majority.
    private func unneededFollower(beside leader: Int) -> Int? {
        guard !configuration.isJoint else { return nil }
        let running = configuration.voters.map { Int($0.rawValue) - 1 }.filter { members[$0].isUp }
        let followers = running.filter { $0 != leader }
        guard running.count - 1 > configuration.voters.count / 2, !followers.isEmpty else { return nil }
        return world.random.members.pick(followers)
    }

    /// Links whose loss separates the member from the leader in one or both directions, and from some, all or none of the others.
    private func halfCut(of member: Int, _ leader: Int) -> LinkSet {
        let (one, leading) = (NodeSet([world.node(member)]), NodeSet([world.node(leader)]))
        switch world.random.members.draw(below: 6) {
        case 0, 1: return .between(one, and: leading)
        case 2: return .oneWay(from: leading, to: one)
        case 3: return .oneWay(from: world.nodes, to: one)
        case 4: return .oneWay(from: one, to: world.nodes)
        default:
            let others = world.nodes.nodes.filter { $0 != world.node(member) && $0 != world.node(leader) }
            let friend = world.random.members.pick(others)
            return .between(one, and: world.nodes.subtracting(NodeSet([friend])))
        }
    }
}
