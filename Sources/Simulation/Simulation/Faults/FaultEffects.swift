// The effects of faults that runs of the cores and whole runs share.

package import Determinism
package import Raft
package import StorageTestKit

extension Target {
    /// The members that a fault hits, by their indexes.
    package func choose(among candidates: [Int], leader: Int?, voters: Int, _ chance: inout SplitMix64) -> [Int] {
        guard !candidates.isEmpty else { return [] }
        var up = candidates
        func some(_ count: Int) -> [Int] {
            var chosen: [Int] = []
            while chosen.count < count, !up.isEmpty { chosen.append(up.remove(at: chance.draw(below: up.count))) }
            return chosen
        }
        switch self {
        case .anyone: return some(1)
        case .leader: return leader.map { [$0] } ?? some(1)
        case .follower:
            up.removeAll { $0 == leader }
            return some(1)
        case .minority: return some(max(1, (voters - 1) / 2))
        case .half: return some(max(1, voters / 2))
        case .majority: return some(voters / 2 + 1)
        case .all: return up
        }
    }
}

extension FaultKind {
    /// The layers of a flapping link, a filter or a degraded network; none for other faults.
    package func layers(
        among everyone: NodeSet, leader: NetworkNode?, at now: Instant, _ options: RunOptions,
        _ chance: inout SplitMix64
    ) -> [NetworkLayer] {
        switch self {
        case .flap(let shape, let period):
            guard let links = shape.links(among: everyone, leader: leader, &chance) else { return [] }
            let up = Int(period) * (1 + chance.draw(below: 8)) / 10
            return [NetworkLayer(.flaps(Flapping(period: Int(period), up: up, start: now)), on: links)]
        case .filter(let shape): return [NetworkLayer(.blocks(shape.blocked), on: .among(everyone))]
        case .degradedNetwork:
            let slow = DelayDistribution(
                minimum: 0, mean: Int(options.electionNanoseconds) / chance.pick([50, 10, 3]),
                tail: Odds(perMillion: 10_000), tailFactor: 20)
            let effects: [LinkEffect] = [
                .delays(slow), .loses(Odds(perMillion: chance.pick([1_000, 50_000, 300_000])), of: .all),
                .duplicates(Odds(perMillion: chance.pick([1_000, 100_000, 500_000]))),
                .corrupts(Odds(perMillion: chance.pick([0, 1_000, 10_000]))),
            ]
            return effects.map { NetworkLayer($0, on: .among(everyone)) }
        default: return []
        }
    }
}

extension NetworkPartitionShape {
    /// The links to cut; nil if there is only one node.
    package func links(among everyone: NodeSet, leader: NetworkNode?, _ chance: inout SplitMix64) -> LinkSet? {
        let order = chance.shuffled(everyone.nodes)
        guard order.count > 1 else { return nil }
        let one = order[0]
        switch self {
        case .one: return .isolating(one, among: everyone)
        case .leader: return .isolating(leader ?? one, among: everyone)
        case .minority:
            let side = NodeSet(order.prefix(max(1, (order.count - 1) / 2)))
            return .between(side, and: everyone.subtracting(side))
        case .halves: return .randomHalves(of: everyone, using: &chance)
        case .bridge: return .bridge(order)
        case .ring: return .ringOfMajorities(order)
        case .chain: return .chain(order)
        case .star: return .star(around: one, among: everyone)
        case .deaf: return .oneWay(from: everyone, to: NodeSet([leader ?? one]))
        case .mute: return .oneWay(from: NodeSet([leader ?? one]), to: everyone)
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

extension TriggerPoint {
    package func isMet(by message: Message) -> Bool {
        switch (self, message.body) {
        case (.vote, .voteReply(granted: true)), (.vote, .requestVote): true
        case (.firstAppendOfTerm, .append(let append)):
            append.entries.contains { $0.kind == .noOperation && $0.term == message.term }
        case (.configuration, .append(let append)): append.entries.contains { $0.kind == .configuration }
        case (.snapshotHalfSent, .installSnapshot(let chunk, _)): chunk.offset > 0
        case (.timeoutNow, .timeoutNow): true
        case (.acknowledgement, .appendAccepted): true
        default: false
        }
    }
}

extension SimulatedDisk {
    /// Sets ``faults`` for a failing flush, a failing write or a full disk.
    package mutating func suffer(_ kind: FaultKind, _ chance: inout SplitMix64) {
        switch kind {
        case .flushFails:
            faults.flush = .once(after: chance.draw(below: 20))
            faults.failedFlushWritesSome = chance.draw(below: 2) == 0
        case .writeFails: faults.write = .once(after: chance.draw(below: 20))
        case .full: faults.capacityBytes = usedBytes + 512 * chance.draw(below: 64)
        default: break
        }
    }
}
