internal import Coordination
internal import ModelChecking
internal import Raft
internal import Replica
internal import Storage
internal import StorageTestKit

/// Checks the invariants of consensus while a run happens. It checks steps itself; ``messages`` and ``disks`` check what members send and write.
final class ConsensusChecker: WorldPart {
    unowned(unsafe) let world: World
    let messages: MessageChecker
    let disks: DiskChecker

    /// The latest committed configuration.
    private(set) var configuration: Configuration
    /// The index of its entry; 0 for the initial configuration.
    private(set) var configurationIndex: UInt64 = 0
    /// When a member first reported each entry as committed, by index.
    private(set) var commitMoments: [UInt64] = [0]
    // Unchecked for speed: many steps use them. Accesses never overlap.
    @exclusivity(unchecked) private(set) var commits = CommitOracle()
    @exclusivity(unchecked) private var states = StateOracle()
    @exclusivity(unchecked) private var refinement = Refinement()

    init(_ world: World) {
        self.world = world
        messages = MessageChecker(world)
        disks = DiskChecker(world)
        configuration = world.bootstrap
    }

    // MARK: Steps

    /// Called after each step of a member, before its effects.
    func checkStep(of member: SimulatedMember, _ steps: [ConsensusStep]) {
        observe(member)
        follow(steps, of: member)
    }

    private func observe(_ member: SimulatedMember) {
        guard let process = member.process else { return }
        let before = member.facts
        let after = MemberFacts(process.replica.raft.facts)
        if after != before {
            member.facts = after
            checkProgress(of: member, from: before, to: after)
            if after.isLeader { checkLeader(member, from: before, to: after) }
            if after.configuration != before.configuration {
                member.configuration = process.replica.raft.configuration
            }
        }
        // When a committed entry registers the new directory, the old one no longer matters.
        if member.isWiped, process.replica.isAdmitted { member.isWiped = false }
        if let end = member.setBack, process.replica.raft.promisedEnd == nil, (after.lastTerm, after.last) >= end {
            member.setBack = nil
        }
        checkState(of: member)
    }

    /// S6, S7: no value decreases during an incarnation. S5, S9: checks committed entries.
    private func checkProgress(of member: SimulatedMember, from before: MemberFacts, to after: MemberFacts) {
        if after.term < before.term {
            violate(.s7, "m\(member.index + 1) goes from term \(before.term) back to \(after.term)")
        }
        if after.term == before.term, before.vote != 0, after.vote != before.vote {
            violate(.s7, "m\(member.index + 1) changes its vote in term \(after.term)")
        }
        if after.commit < before.commit || after.applied < before.applied {
            violate(.s6, "m\(member.index + 1) takes back what it said was committed or applied")
        }
        if after.applied > after.commit || after.commit > after.last {
            violate(
                .s6, "m\(member.index + 1) has applied \(after.applied), commit \(after.commit), last \(after.last)")
        }
        if after.last < before.last { world.marks.hit(.suffixTruncated) }
        // A leader never replaces its own entries, so a follower keeps the entries that it has acknowledged for the rest of the term.
        if after.term == member.acknowledged.term, after.last < member.acknowledged.index, !member.isLost {
            violate(
                .s8,
                "the log of m\(member.index + 1) ends with \(after.last), and it has acknowledged \(member.acknowledged.index) in term \(after.term)"
            )
        }
        if after.configuration < before.configuration { world.marks.hit(.configurationRolledBack) }
        if after.configuration != before.configuration { member.configuredAt = member.ticks }
        guard after.commit > before.commit else { return }
        for index in before.commit + 1...after.commit {
            // Applied entries may leave memory in the same step. Entries covered by a received snapshot were never in memory:
            // other members committed them.
            let term = member.process?.term(at: index) ?? member.oracle.durable.term(at: index)
            if let term { checkCommit(index, term: term, by: member) }
        }
    }

    private func checkCommit(_ index: UInt64, term: UInt64, by member: SimulatedMember) {
        switch commits.committed(index, term: term, in: member.facts.term) {
        case .known: break
        case .new:
            world.counters[.commits] += 1
            commitMoments.append(now)
            world.trace.record(TraceEvent(now, .committed, member.index, "\(index)/\(term)"))
            checkDurability(of: index, term: term, by: member)
            if let entry = disks.entries.entry(index: index, term: term), entry.kind == 2,
                let committed = ConfigurationEntry(decoding: entry.payload)
            {
                if !Configuration.majoritiesMeet(configuration, committed.configuration) {
                    violate(
                        .s11,
                        "entry \(index) changes voters \(configuration.voters) to \(committed.configuration.voters) in one step"
                    )
                }
                configuration = committed.configuration
                if configuration.isJoint { world.marks.hit(.jointConfiguration) }
                configurationIndex = index
                world.counters[.configurationChanges] += 1
            }
        case .contradicts(let known):
            violate(
                .s5, "m\(member.index + 1) commits entry \(index) of term \(term), where term \(known) is committed")
        case .gap:
            violate(.s5, "m\(member.index + 1) commits entry \(index) before anything at \(commits.lastIndex + 1)")
        }
    }

    /// S9, S17: a majority of each half of the governing configuration has the entry on disk. That may be the configuration before or after the step,
    /// because a step may commit an entry and append a configuration, in either order.
    private func checkDurability(of index: UInt64, term: UInt64, by member: SimulatedMember) {
        guard let configuration = member.process?.replica.raft.configuration else { return }
        let before = member.configuration ?? configuration
        guard !isDurable(index, term, in: configuration), !isDurable(index, term, in: before) else { return }
        let voters = Set(configuration.voters + configuration.outgoing).sorted().map { Int($0.rawValue) - 1 }
        let lacking = voters.filter { members.indices.contains($0) && !members[$0].holds(index: index, term: term) }
        let disks = lacking.map { "m\($0 + 1) has \(members[$0].oracle.durable.lastIndex)" }
        violate(
            .s9,
            "m\(member.index + 1) commits entry \(index)/\(term), which too many of \(configuration.voters) \(configuration.outgoing) do not have on disk: \(disks.joined(separator: ", "))"
        )
    }

    private func isDurable(_ index: UInt64, _ term: UInt64, in configuration: Configuration) -> Bool {
        configuration.isMajority { voter in
            let place = Int(voter.rawValue) - 1
            return members.indices.contains(place) && members[place].holds(index: index, term: term)
        }
    }

    /// S1, S2, S4: checks a leader.
    private func checkLeader(_ member: SimulatedMember, from before: MemberFacts, to after: MemberFacts) {
        if before.isLeader, before.term == after.term {
            if after.last < before.last
                || (before.last >= after.first
                    && member.process?.term(at: before.last) != before.lastTerm)
            {
                violate(.s2, "m\(member.index + 1) replaces entries of its own log in term \(after.term)")
            }
            return
        }
        world.counters[.elections] += 1
        member.ledSince = member.ticks
        if members.contains(where: { $0.isUp && $0.facts.isLeader && $0.facts.term < after.term }) {
            world.marks.hit(.twoLeaders)
        }
        world.trace.happened(now, .leads, member.index)
        world.trace.record(TraceEvent(now, .leads, member.index, "term \(after.term)"))
        world.log("m\(member.index + 1) leads term \(after.term) from entry \(after.last)")
        if let other = messages.recordLeader(member.id, Term(after.term)) {
            violate(.s1, "term \(after.term) is led by \(other) and by m\(member.index + 1)")
        }
        let committed = commits.lastIndex(committedBefore: after.term)
        if after.last < committed {
            violate(
                .s4,
                "m\(member.index + 1) leads term \(after.term) with \(after.last) entries of \(committed) committed")
        } else if committed >= after.first, let known = commits.term(at: committed),
            member.process?.term(at: committed) != known
        {
            violate(
                .s4,
                "m\(member.index + 1) leads term \(after.term) without entry \(committed)/\(known), which is committed")
        }
    }

    /// S13, S14: checks the state after the last applied entry.
    private func checkState(of member: SimulatedMember) {
        guard let process = member.process else { return }
        let index = process.replica.state.appliedIndex
        guard index != member.comparedIndex else { return }
        let hash = process.replica.state.hash
        if index < member.comparedIndex {
            violate(.s14, "m\(member.index + 1) goes from entry \(member.comparedIndex) back to \(index)")
        }
        member.comparedIndex = index
        if !states.applied(index, hash: hash) {
            violate(.s13, "m\(member.index + 1) has another state after entry \(index)")
        }
        world.trace.state(now, member.index, hash)
    }

    // MARK: Refinement

    /// Starts the comparison for a new core, with its recovered state.
    func beginRefinement(of member: SimulatedMember, _ core: RaftNode) {
        guard world.options.isRefined else { return }
        refinement.start(core)
        member.specified = ModelChecking.MemberFacts(core)
    }

    /// S18: every step of every core consists of zero or more actions that the reference implementation of Raft allows.
    private func follow(_ steps: [ConsensusStep], of member: SimulatedMember) {
        for step in steps {
            guard let before = member.specified else { return }
            let after = ModelChecking.MemberFacts(step.after)
            member.specified = after
            if let rejection = refinement.step(member.id, step.input, from: before, to: after, sent: step.sent) {
                violate(.s18, "m\(member.index + 1) takes a step that the reference Raft does not know: \(rejection)")
                return
            }
        }
    }

    // MARK: Events

    /// S12, S17, S19: a member reports only problems that exist.
    func check(_ event: ReplicaEvent, of member: SimulatedMember) {
        switch event {
        case .removed where configuration.contains(member.id):
            violate(.s17, "m\(member.index + 1) assumes that it was removed")
        case .damageFound(let damage) where !member.wasDiskDamaged && damage.file != member.damagedSnapshot:
            violate(
                .s19, "m\(member.index + 1) finds damage in \(damage.file) at \(damage.offset), and none was done")
        // Two damages on one disk can look like a torn tail. Then only other members can detect that entries are missing.
        case .diskSetBack where !member.wasSetBack && !member.wasDiskDamaged:
            violate(.s19, "m\(member.index + 1) takes its disk for an earlier copy, and it is none")
        case .statesDiffer(let result):
            violate(.s12, "members' states differ at entry \(result.index): \(result.corrupt)")
        default: break
        }
    }
}
