internal import Determinism
internal import Raft
internal import Replica

/// Membership changes and leadership transfers that an operator requests during other faults.
extension FaultInjector {
    func beginMembershipChange(_ kind: FaultKind, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        switch kind {
        case .transfer:
            // The target may also be a learner, a member that is down, or none in particular.
            let targets: [MemberID?] = [nil] + members.map { $0.id }
            world.counters[.transfers] += 1
            return clusterOperator.request([.transferLeadership(to: chance.pick(targets))], of: nil, &chance)
        case .hastyChange:
            arm(.isAskedForChange, at: .firstAppendOfTerm, by: index)
            return clusterOperator.request([.transferLeadership(to: nil)], of: nil, &chance)
        default:
            guard let change = change(kind, &chance) else { return false }
            return clusterOperator.request([.changeMembership(change)], of: nil, &chance)
        }
    }

    private func change(_ kind: FaultKind, _ chance: inout SplitMix64) -> MembershipChange? {
        switch kind {
        case .addMember:
            guard let joiner = newMember() else { return nil }
            let urls = World.address(joiner.id).peerURLs
            let step: MembershipChange.Step =
                chance.draw(below: 2) == 0
                ? .addVoter(joiner.id, peerURLs: urls) : .addLearner(joiner.id, peerURLs: urls)
            return MembershipChange([step])
        case .removeMember:
            guard configuration.voters.count > 1 else { return nil }
            return MembershipChange([.remove(leaving(&chance))])
        case .replaceMember:
            guard let joiner = newMember() else { return nil }
            let urls = World.address(joiner.id).peerURLs
            return MembershipChange([.addVoter(joiner.id, peerURLs: urls), .remove(leaving(&chance))])
        default: return nil
        }
    }

    /// Requests one or two changes from a newly elected leader, and may cut it off once it has started with them.
    func requestChanges(of leader: SimulatedMember, by fault: Int) {
        guard !isOver, plan[fault].ends > now else { return }
        var chance = SplitMix64(seed: plan[fault].seed)
        let kinds: [FaultKind] = [.removeMember, .addMember, .replaceMember]
        let changes = (0...chance.draw(below: 2)).compactMap { _ in change(chance.pick(kinds), &chance) }
        guard clusterOperator.request(changes.map { .changeMembership($0) }, of: leader, &chance),
            chance.draw(below: 2) == 0
        else {
            return
        }
        arm(.isIsolated, at: .configuration, by: fault)
    }

    /// Prefers a member whose disk is lost; otherwise any member.
    private func leaving(_ chance: inout SplitMix64) -> MemberID {
        let lost = configuration.members.filter { id in
            let place = Int(id.rawValue) - 1
            return place < members.count && (members[place].isLost || members[place].isBarred)
        }
        return chance.pick(lost.isEmpty ? configuration.members : lost)
    }

    /// Starts a joining member with an empty disk.
    private func newMember() -> SimulatedMember? {
        guard configuration.members.count < 7, members.count < RunOptions.membersMax else { return nil }
        let joiner = world.addMachine()
        joiner.isJoiner = true
        world.start(joiner)
        return joiner
    }
}
