internal import Determinism

/// Network faults: temporary layers over the links.
extension FaultInjector {
    func beginNetworkFault(_ fault: PlannedFault, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        let everyone = world.nodes
        switch fault.kind {
        case .cut(let shape):
            guard let links = links(cutBy: shape, &chance) else { return false }
            lay(.blocks(.all), on: links, by: index)
            breakSilentlyOrNot(links, &chance)
        case .flap(let shape, let period):
            guard let links = links(cutBy: shape, &chance) else { return false }
            let up = Int(period) * (1 + chance.draw(below: 8)) / 10
            lay(.flaps(Flapping(period: Int(period), up: up, start: Instant(nanoseconds: now))), on: links, by: index)
        case .swizzle:
            let swizzle = Swizzle(
                of: everyone, from: Instant(nanoseconds: now), lasting: Int(fault.ends - now), using: &chance)
            for clog in swizzle.clogs { schedule(.clog(clog, fault: index), due: clog.begin) }
        case .filter(let shape): lay(.blocks(shape.blocked), on: .among(everyone), by: index)
        case .degradedNetwork:
            let slow = DelayDistribution(
                minimum: 0, mean: Int(world.options.electionNanoseconds) / chance.pick([50, 10, 3]),
                tail: Odds(perMillion: 10_000), tailFactor: 20)
            lay(.delays(slow), on: .among(everyone), by: index)
            lay(
                .loses(Odds(perMillion: chance.pick([1_000, 50_000, 300_000])), of: .all), on: .among(everyone),
                by: index)
            lay(.duplicates(Odds(perMillion: chance.pick([1_000, 100_000, 500_000]))), on: .among(everyone), by: index)
            lay(.corrupts(Odds(perMillion: chance.pick([0, 1_000, 10_000]))), on: .among(everyone), by: index)
        case .slowLink(let bytesPerSecond):
            let order = chance.shuffled(everyone.nodes)
            guard order.count > 1 else { return false }
            lay(
                .limits(bytesPerSecond: Int(bytesPerSecond)),
                on: .oneWay(from: NodeSet([order[0]]), to: NodeSet([order[1]])), by: index)
            add(.reset(from: order[0].position, to: order[1].position), to: index)
        case .reset(let target):
            let hit = hit(target, &chance)
            for member in hit {
                for peer in members where peer.index != member.index {
                    world.loseConnection(from: member, to: peer, isRefused: false, after: 0)
                    world.loseConnection(from: peer, to: member, isRefused: false, after: 0)
                }
            }
            return !hit.isEmpty
        case .replay(let count):
            world.network.options.replays = Odds(perMillion: UInt32(count) * 1_000)
            add(.stopReplaying, to: index)
        case .fragile(let target):
            let hit = hit(target, &chance)
            for member in hit {
                lay(
                    .breaks(Odds(perMillion: 50_000)), on: .isolating(world.node(member.index), among: everyone),
                    by: index)
            }
            return !hit.isEmpty
        case .cutClients(let target):
            let hit = hit(target, &chance)
            for member in hit {
                cutFromClients(member.index, by: 1)
                add(.reachable(member.index), to: index)
            }
            return !hit.isEmpty
        case .leaseScenario(let scenario): return beginLeaseScenario(scenario, fault, index, &chance)
        case .missedElection: return beginMissedElection(fault, index, &chance)
        default: return false
        }
        return true
    }

    // MARK: Layers

    func lay(_ effect: LinkEffect, on links: LinkSet, by fault: Int) {
        add(.lift(world.network.add(NetworkLayer(effect, on: links))), to: fault)
    }

    func isolate(_ member: Int, by fault: Int) {
        lay(.blocks(.all), on: .isolating(world.node(member), among: world.nodes), by: fault)
    }

    /// Connections over cut links close soon, or stay open until one side times out.
    private func breakSilentlyOrNot(_ links: LinkSet, _ chance: inout SplitMix64) {
        guard chance.draw(below: 2) == 0 else { return }
        for link in links.links {
            guard link.from.position < members.count, link.to.position < members.count else { continue }
            world.loseConnection(
                from: members[link.from.position], to: members[link.to.position], isRefused: false,
                after: chance.draw(below: 2 * world.options.electionNanoseconds))
        }
    }

    private func links(cutBy shape: NetworkPartitionShape, _ chance: inout SplitMix64) -> LinkSet? {
        let everyone = world.nodes
        let order = chance.shuffled(everyone.nodes)
        guard order.count > 1 else { return nil }
        let one = order[0]
        switch shape {
        case .one: return .isolating(one, among: everyone)
        case .leader: return .isolating(leader.map(world.node) ?? one, among: everyone)
        case .minority:
            let side = NodeSet(order.prefix(max(1, (order.count - 1) / 2)))
            return .between(side, and: everyone.subtracting(side))
        case .halves: return .randomHalves(of: everyone, using: &chance)
        case .bridge: return .bridge(order)
        case .ring: return .ringOfMajorities(order)
        case .chain: return .chain(order)
        case .star: return .star(around: one, among: everyone)
        case .deaf: return .oneWay(from: everyone, to: NodeSet([leader.map(world.node) ?? one]))
        case .mute: return .oneWay(from: NodeSet([leader.map(world.node) ?? one]), to: everyone)
        case .pair: return .oneWay(from: NodeSet([one]), to: NodeSet([order[1]]))
        }
    }
}

extension FilterShape {
    /// The messages that do not pass.
    var blocked: MessageKinds {
        switch self {
        case .onlyVotes: MessageKinds.all.subtracting(.votes)
        case .onlyHeartbeats: MessageKinds.all.subtracting(.heartbeats)
        case .noSnapshots: .snapshots
        case .noForwards: .forwards
        case .noAppends: .appends
        case .noVotes: .votes
        }
    }
}
