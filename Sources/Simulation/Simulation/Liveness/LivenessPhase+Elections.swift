internal import Determinism
internal import Raft
internal import Replica

/// V1 with members that behave alike: they have equal clocks, tick at the same moments, and messages have a constant delay. Only random election
/// timeouts prevent a split vote in every election.
extension LivenessPhase {
    func checkElections() {
        guard !configuration.isJoint, let leader, areAlike else { return }
        makeAlike()
        let others = NodeSet([world.node(leader)])
        let layer = world.network.add(
            NetworkLayer(.blocks(.all), on: .between(others, and: world.nodes.subtracting(others))))
        world.log("m\(leader + 1) is cut off, and all others are alike")
        let hasLeader = world.run(nanoseconds: Self.electionsOfAlikeMax * world.options.electionNanoseconds) {
            self.leader.map { $0 != leader } ?? false
        }
        guard world.violations.isEmpty else { return }
        guard hasLeader else {
            return violate(
                .v1,
                "members that are alike elect no leader in \(Self.electionsOfAlikeMax) timeouts:\n\(world.memberSummary)"
            )
        }
        world.network.remove(layer)
        world.run(until: now + 2 * world.options.electionNanoseconds)
        if world.violations.isEmpty { checkElectionWithHigherTerm() }
    }

    /// Random timeouts may still split votes. Five members that choose among five ticks each hardly ever do so this often in a row.
    private static let electionsOfAlikeMax: UInt64 = 60

    /// Whether a majority runs without the leader, and all have the same tick length and election timeout.
    private var areAlike: Bool {
        let running = configuration.voters.map { members[Int($0.rawValue) - 1] }.filter(\.isUp)
        return running.count - 1 > configuration.voters.count / 2
            && running.allSatisfy {
                $0.options.tickNanoseconds == running[0].options.tickNanoseconds
                    && $0.options.electionTicks == running[0].options.electionTicks
            }
    }

    private func makeAlike() {
        world.network.options = BaselineConditions.fair.network
        world.network.options.delay = .exactly(200_000)
        for member in members { member.clock.setDrift(.none, at: Instant(nanoseconds: now)) }
        world.ticksTogether = true
        world.run(until: now + 2 * world.options.electionNanoseconds)
    }

    /// One member starts an election in a new term while its messages are blocked, so its term is ahead of all others. Then the leader is isolated.
    /// If that member is the first to send pre-vote requests, it must win the election at once.
    private func checkElectionWithHigherTerm() {
        guard !world.options.replica.pledgesVote, let leader,
            members[leader].facts.last == world.consensus.commits.lastIndex
        else { return }
        let followers = configuration.voters.map { members[Int($0.rawValue) - 1] }.filter {
            $0.isUp && $0.index != leader
        }
        guard followers.allSatisfy({ $0.facts.last == world.consensus.commits.lastIndex }), let ahead = followers.first
        else { return }
        let term = highestTerm
        let mute = world.network.add(
            NetworkLayer(.blocks(.all), on: .oneWay(from: NodeSet([world.node(ahead.index)]), to: world.nodes)))
        var chance = SplitMix64(seed: now)
        _ = world.faults.clusterOperator.request([.transferLeadership(to: ahead.id)], of: members[leader], &chance)
        let isAhead = world.run(nanoseconds: world.options.electionNanoseconds / 2) { ahead.facts.term > term }
        _ = world.network.add(NetworkLayer(.blocks(.all), on: .isolating(world.node(leader), among: world.nodes)))
        world.network.remove(mute)
        let timers = followers.dropFirst().compactMap { $0.process?.replica.raft.ticksUntilElection }
        guard isAhead, let timer = ahead.process?.replica.raft.ticksUntilElection, let next = timers.min(),
            // By then the others no longer follow the leader, and none of them campaigns at the same time.
            timer > ahead.options.electionTicks, timer + 2 <= next
        else { return }
        world.log("m\(ahead.index + 1) is a term ahead, and is the first to campaign")
        let began = now
        world.run(until: now + UInt64(timer + 2) * ahead.options.tickNanoseconds)
        // A replayed message of an earlier incarnation makes its receiver close the connection, and the request or its response can be lost with it.
        let wasCutOff = followers.dropFirst().contains {
            world.hasDisconnected(ahead.index, $0.index, since: began)
                || world.hasDisconnected($0.index, ahead.index, since: began)
        }
        if world.violations.isEmpty, !wasCutOff, !ahead.facts.isLeader {
            violate(
                .v1,
                "m\(ahead.index + 1) campaigns alone, with everything that is committed, and does not lead:\n\(world.memberSummary)"
            )
        }
    }
}
