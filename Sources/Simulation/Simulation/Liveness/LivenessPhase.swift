internal import Coordination
internal import Determinism
internal import Raft
internal import Replica
internal import Storage
internal import StorageTestKit

/// The last phase of every run. A majority recovers from all faults, the rest stay impaired, and the cluster must work.
struct LivenessPhase: WorldPart {
    let world: World

    init(_ world: World) { self.world = world }

    /// Returns a reason if this cluster cannot be expected to recover.
    func run() -> String? {
        world.faults.endAllFaults()
        world.log("liveness phase")
        let election = world.options.electionNanoseconds
        if isBootstrapStuck { return "an initial member was lost before the cluster had begun" }
        guard let core = chooseCore() else { return "no majority of the members has its disk" }
        let rest = members.indices.filter { !core.contains($0) }
        for index in core { restore(members[index]) }
        var flaps: UInt64 = 0
        for index in rest { flaps += leaveImpaired(members[index], core) }

        // V1: a leader is elected soon.
        let hasLeader = runWhileProgressing(each: 20 * election) { self.hasLeader }
        if world.violations.isEmpty, !hasLeader {
            violate(.v1, "no leader after 20 election timeouts of the liveness phase:\n\(world.memberSummary)")
        }
        if world.violations.isEmpty { checkService(of: core) }
        if world.violations.isEmpty { checkLeaderStability(flaps) }

        for index in rest { restore(members[index]) }
        if world.violations.isEmpty { checkConvergence() }
        if world.violations.isEmpty { checkRepair(of: expected) }
        if world.violations.isEmpty { checkFeatureLevel(of: expected) }
        for workload in world.workloads.all where world.violations.isEmpty { workload.checkLiveness(of: expected) }
        if world.violations.isEmpty { checkLeaseExpiry(of: expected) }
        if world.violations.isEmpty { checkPartlyCutMember() }
        if world.violations.isEmpty { checkElections() }
        return nil
    }

    // MARK: Core members

    /// Whether the cluster cannot start, because a disk is lost and no majority takes part yet.
    /// A fresh member cannot know that its ID has made no promises while another member is silent, and there is no leader to record it.
    /// Membership changes in any member's log count too.
    private var isBootstrapStuck: Bool {
        possibleHalves.contains { half in
            let voters = half.map { Int($0.rawValue) - 1 }.filter { $0 < members.count }
            let takingPart = voters.count { !members[$0].isLost && members[$0].oracle.durable.term > 0 }
            return takingPart <= half.count / 2 && voters.contains { members[$0].isLost }
        }
    }

    /// Selects members with intact disks: a majority of each half of every configuration that may be in force. Nil if there is none.
    private func chooseCore() -> [Int]? {
        var chosen: Set<Int> = []
        for half in possibleHalves {
            var usable = half.map { Int($0.rawValue) - 1 }.filter {
                $0 < members.count && !members[$0].isLost && !members[$0].isBarred
            }
            let needed = half.count / 2 + 1
            guard usable.count >= needed else { return nil }
            // While a cluster starts, a member that has not taken part yet waits for all initial members, or for a leader that registers it.
            let takingPart = usable.filter { members[$0].oracle.durable.term > 0 }
            let isBegun = takingPart.count >= needed
            if isBegun { usable = takingPart }
            let count = isBegun ? needed + world.random.members.draw(below: usable.count - needed + 1) : usable.count
            var picked = usable.filter(chosen.contains).count
            usable.removeAll(where: chosen.contains)
            while picked < count, !usable.isEmpty {
                chosen.insert(usable.remove(at: world.random.members.draw(below: usable.count)))
                picked += 1
            }
        }
        return chosen.sorted()
    }

    /// The halves of the committed configuration, and of newer ones in any member's log.
    private var possibleHalves: [[MemberID]] {
        var halves = [configuration.voters, configuration.outgoing]
        for member in members {
            // Members that were removed, or lack the latest change, use older configurations that are no longer in force.
            guard let raft = member.process?.replica.raft,
                raft.configurationIndex.position > world.consensus.configurationIndex
            else {
                continue
            }
            halves += [raft.configuration.voters, raft.configuration.outgoing]
        }
        return halves.reduce(into: []) { halves, half in
            if !half.isEmpty, !halves.contains(half) { halves.append(half) }
        }
    }

    private func restore(_ member: SimulatedMember) {
        guard !member.isBeyondRepair else { return }
        member.holds = 0
        world.resume(member)
        world.start(member)
    }

    /// Leaves a member that the core does not need down, paused or partly cut off. The others must work without it and despite it (V9).
    ///
    /// Returns how often its links fail in ten election timeouts.
    private func leaveImpaired(_ member: SimulatedMember, _ core: [Int]) -> UInt64 {
        var flaps: UInt64 = 0
        let one = NodeSet([world.node(member.index)])
        switch world.random.members.draw(below: 8) {
        case 0: world.stop(member)
        case 1: world.losePower(member)
        case 2: if member.isUp { world.pause(member) }
        case 3: block(.isolating(world.node(member.index), among: world.nodes))
        case 4: block(.oneWay(from: one, to: world.nodes))
        case 5: block(.oneWay(from: world.nodes, to: one))
        case 6: block(.between(one, and: NodeSet([world.node(world.random.members.pick(core))])))
        default:
            let period = Int(flappingPeriodMax) * world.random.members.within(1...15) / 15
            let flapping = Flapping(period: period, up: period / 2, start: Instant(nanoseconds: now))
            _ = world.network.add(
                NetworkLayer(.flaps(flapping), on: .isolating(world.node(member.index), among: world.nodes)))
            flaps = 10 * world.options.electionNanoseconds / UInt64(period) + 1
        }
        if member.isDown { member.holds = 1 }
        return flaps
    }

    /// The maximum period of links that fail and return.
    private var flappingPeriodMax: UInt64 { 3 * world.options.electionNanoseconds }

    private func block(_ links: LinkSet) { _ = world.network.add(NetworkLayer(.blocks(.all), on: links)) }

    // MARK: Checks

    /// Whether a leader can serve reads. It need not be a core member: a member that only part of the core cannot reach may lead the rest.
    private var hasLeader: Bool {
        members.contains { member in
            guard !member.isPaused, let process = member.process else { return false }
            return process.replica.raft.isLeader && process.replica.raft.mayServeReads
        }
    }

    /// Whether a member and the leader are connected, or there is no leader. Otherwise the member cannot serve clients.
    private func reachesLeader(_ index: Int) -> Bool {
        guard let leader, leader != index else { return true }
        return world.network.connects(from: world.node(index), to: world.node(leader), at: later(0)) == .established
    }

    /// V2, V5: all pending requests complete, and every core member that reaches the leader serves clients.
    func checkService(of core: [Int]) {
        world.workloads.deactivate()
        let keyValue = world.workloads.keyValue
        let bound = world.options.keyValue.timeoutNanoseconds + 10 * world.options.electionNanoseconds
        let isQuiet = world.run(nanoseconds: bound) { keyValue.isIdle }
        if world.violations.isEmpty, !isQuiet { violate(.v2, "a request does not come to an end") }
        for index in core where world.violations.isEmpty {
            var isServed = false
            for _ in 0..<20 where !isServed && world.violations.isEmpty {
                isServed =
                    keyValue.probe(index) || !reachesLeader(index)
                    || !configuration.contains(members[index].id)
                guard !isServed, world.violations.isEmpty else { continue }
                waitForCatchUp()
                // At regular intervals, each attempt could coincide with the absence of a leader whose links fail periodically.
                world.run(until: now + world.random.members.draw(below: flappingPeriodMax))
            }
            if world.violations.isEmpty, !isServed {
                violate(.v5, "m\(index + 1) serves no client in the liveness phase:\n\(world.memberSummary)")
            }
        }
    }

    /// Sends no requests for a while. A member may have to receive a snapshot in pieces of a few bytes, and each write makes it obsolete.
    /// A member whose table is full of forwarded requests waits until they time out by its own clock.
    private func waitForCatchUp() {
        var reached = -1
        // Stamps and checkpoints advance an idle log, so the wait needs a limit.
        for _ in 0..<Self.progressRoundsMax where progress != reached && world.violations.isEmpty {
            reached = progress
            world.run(until: now + world.options.keyValue.timeoutNanoseconds / 4)
        }
    }

    /// Maximum number of rounds to wait while members make progress.
    private static let progressRoundsMax = 40

    /// V1, V4: without requests and faults, the leader stays and terms do not increase. The exception is a member whose links fail periodically:
    /// it may lead while they work, and cause an election, at worst with a split vote, when they fail.
    ///
    /// A flush that takes longer than the election timeout costs its member the leadership, and fails elections that need its vote. Then the check is
    /// repeated.
    private func checkLeaderStability(_ flaps: UInt64) {
        var (before, start) = (highestTerm, now)
        for _ in 0..<Self.progressRoundsMax {
            (before, start) = (highestTerm, now)
            world.run(until: now + 10 * world.options.electionNanoseconds)
            guard world.violations.isEmpty else { return }
            if !members.contains(where: { $0.stallEnds > start }) { break }
        }
        let after = highestTerm
        if after > before + 1 + 2 * flaps {
            violate(.v4, "terms go from \(before) to \(after) while nothing happens:\n\(world.memberSummary)")
        }
        if flaps == 0, !hasLeader { violate(.v1, "the leader does not stay:\n\(world.memberSummary)") }
        checkMembershipChangeEnds()
    }

    /// V8: a joint configuration ends. It may have to wait for a new voter that receives a snapshot in small pieces.
    private func checkMembershipChangeEnds() {
        func hasEnded() -> Bool { leader.flatMap { members[$0].process?.replica.raft.configuration.isJoint } != true }
        guard world.violations.isEmpty, !hasEnded(),
            !runWhileProgressing(each: 10 * world.options.electionNanoseconds, until: hasEnded)
        else { return }
        violate(.v8, "a change of the membership does not end:\n\(world.memberSummary)")
    }

    /// The highest term of the running members, including one that only some others receive messages from: pre-vote (§9.6) keeps it from starting a
    /// new term while they have a leader.
    var highestTerm: UInt64 { members.filter(\.isUp).map(\.facts.term).max() ?? 0 }

    /// V3, V6: all expected members reach the same state and stay within their limits.
    private func checkConvergence() {
        world.network.heal()
        let hasConverged = runWhileProgressing(each: 50 * world.options.electionNanoseconds) { self.hasConverged }
        guard world.violations.isEmpty else { return }
        guard hasConverged else {
            return violate(.v3, "the members do not come to the same state:\n\(world.memberSummary)")
        }
        for member in expected { checkLimits(of: member) }
    }

    /// Runs until the condition holds. It continues interval by interval while members make progress,
    /// because a snapshot in pieces of a few bytes takes time and may start again.
    private func runWhileProgressing(each nanoseconds: UInt64, until condition: () -> Bool)
        -> Bool
    {
        var reached = 0
        for _ in 0..<Self.progressRoundsMax {
            if world.run(nanoseconds: nanoseconds, until: condition) { return true }
            let distance = progress
            guard world.violations.isEmpty, distance != reached else { return false }
            reached = distance
        }
        return false
    }

    /// V6: a member's memory and disk usage do not grow with its history.
    private func checkLimits(of member: SimulatedMember) {
        guard let raft = member.process?.replica.raft else { return }
        let kept = raft.lastIndex.position + 1 - raft.firstIndex.position
        let keptMax = 2 * (member.options.retainedEntriesMax + 64) + member.options.snapshotEntriesMin
        if kept > keptMax {
            violate(.v6, "m\(member.index + 1) keeps \(kept) entries in memory, of \(keptMax) at most")
        }
        let used = member.disk.usedBytes
        let usedMax =
            16 * stateBytes + 64 * world.options.storage.segmentBytes + 4_096 * Int(member.options.snapshotEntriesMin)
        if used > usedMax { violate(.v6, "m\(member.index + 1) keeps \(used) bytes on disk, of \(usedMax) at most") }
    }

    /// The size of a snapshot of the members' common state.
    private var stateBytes: Int {
        expected.compactMap { $0.process.map { ReferenceState.snapshot(of: $0.replica.state).count } }.max() ?? 0
    }

    /// Members that should have all entries.
    private var expected: [SimulatedMember] {
        members.filter { member in
            !member.isBeyondRepair && !member.isBarred && configuration.contains(member.id)
        }
    }

    /// The progress of all members, in entries and bytes of snapshots.
    private var progress: Int {
        members.reduce(0) { sum, member in
            guard let raft = member.process?.replica.raft else { return sum }
            // Disk usage shows the progress of a snapshot that is being written, for which other members may wait.
            let own = Int(raft.appliedIndex.position) + member.disk.usedBytes
            return raft.memberStatuses.reduce(sum + own) { sum, status in
                if case .snapshot(_, let offset) = status.flow { sum + Int(offset) } else { sum }
            }
        }
    }

    private var hasConverged: Bool {
        let committed = world.consensus.commits.lastIndex
        return expected.allSatisfy { member in
            member.process.map { $0.replica.state.appliedIndex == committed && $0.replica.requestsPending == 0 }
                ?? false
        }
    }
}
