internal import Determinism
internal import Replica

/// Scenarios for a leader that may read by its lease.
extension FaultInjector {
    func beginLeaseScenario(
        _ scenario: LeaderLeaseScenario, _ fault: PlannedFault, _ index: Int, _ chance: inout SplitMix64
    ) -> Bool {
        guard let leader else { return false }
        let one = NodeSet([world.node(leader)])
        let others = world.nodes.subtracting(one)
        let length = fault.ends - now
        switch scenario {
        case .lateAnswers:
            slowDown(to: one, from: others, by: index, &chance)
            blockLater(.oneWay(from: one, to: others), after: length / 2, by: index)
        case .handOver:
            guard beginMembershipChange(.transfer, index, &chance) else { return false }
            slowDown(to: one, from: others, by: index, &chance)
        case .oldRequest: continueOldRequest(index)
        case .sleep:
            members[leader].clock.suspend(at: Instant(nanoseconds: now))
            world.pause(members[leader])
            add(.wake(leader), to: index)
            lay(.blocks(.all), on: .between(one, and: others), by: index)
        case .restart:
            let followers = chance.shuffled(others.nodes.filter { members[$0.position].isUp })
            guard let stranger = followers.first else { return false }
            lay(.blocks(.all), on: .between(one, and: NodeSet([stranger])), by: index)
            blockLater(.between(one, and: others), after: length / 2, by: index)
            for follower in followers.dropFirst() {
                world.events.insert(.losePower(member: follower.position), due: later(length / 2))
                world.events.insert(.start(member: follower.position), due: later(length / 2 + 1_000_000))
            }
        }
        return true
    }

    /// Repeats a TimeoutNow request that the leader sent to a follower in an earlier term, so the follower has to ignore it.
    /// Transfers leadership until there is such a leader.
    func continueOldRequest(_ index: Int) {
        let fault = plan[index]
        guard !isOver, fault.ends > now, let leader else { return }
        var chance = SplitMix64(seed: fault.seed &+ now)
        let others = chance.shuffled(members.filter { $0.index != leader && $0.isUp })
        let delay = chance.draw(below: world.options.electionNanoseconds / 4)
        guard others.contains(where: { world.repeatRequest(from: leader, to: $0, after: delay) }) else {
            let successor = others.first { world.timeoutNowRequests[$0.index]?[leader] != nil } ?? others.first
            if let successor { _ = clusterOperator.request([.transferLeadership(to: successor.id)], of: nil, &chance) }
            return schedule(.oldRequest(fault: index), due: later(world.options.electionNanoseconds))
        }
        // Cuts off the leader as soon as the follower has the request.
        let one = NodeSet([world.node(leader)])
        blockLater(.between(one, and: world.nodes.subtracting(one)), after: delay + 1, by: index)
    }

    /// Delays messages from the other members by between half of an election timeout and nearly all of it.
    private func slowDown(
        to one: NodeSet, from others: NodeSet, by index: Int, _ chance: inout SplitMix64
    ) {
        let delay = world.options.electionNanoseconds * (50 + chance.draw(below: 45)) / 100
        lay(.delays(.exactly(Int(delay))), on: .oneWay(from: others, to: one), by: index)
    }

    private func blockLater(_ links: LinkSet, after nanoseconds: UInt64, by index: Int) {
        let flapping = Flapping(
            period: Int(world.options.faultNanoseconds), up: Int(nanoseconds), start: Instant(nanoseconds: now))
        lay(.flaps(flapping), on: links, by: index)
    }
}
