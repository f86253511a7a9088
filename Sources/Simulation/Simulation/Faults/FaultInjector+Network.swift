internal import Determinism

/// Network faults: temporary layers over the links.
extension FaultInjector {
    func beginNetworkFault(_ fault: PlannedFault, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        let everyone = world.nodes
        switch fault.kind {
        case .cut(let shape):
            guard let links = shape.links(among: everyone, leader: leader.map(world.node), &chance) else {
                return false
            }
            lay(.blocks(.all), on: links, by: index)
            breakSilentlyOrNot(links, &chance)
        case .swizzle:
            let swizzle = Swizzle(
                of: everyone, from: Instant(nanoseconds: now), lasting: Int(fault.ends - now), using: &chance)
            for clog in swizzle.clogs { schedule(.clog(clog, fault: index), due: clog.begin) }
        case .flap, .filter, .degradedNetwork:
            let layers = fault.kind.layers(
                among: everyone, leader: leader.map(world.node), at: Instant(nanoseconds: now), world.options, &chance)
            for layer in layers { lay(layer.effect, on: layer.links, by: index) }
            return !layers.isEmpty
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
}
