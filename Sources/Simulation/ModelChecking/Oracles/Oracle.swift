internal import Raft

/// Invariants that involve several machines, checked after a step of one of them.
struct Oracle {
    private let facts: [MachineFacts]
    private let machines: SIMD8<UInt32>
    private let members: [MemberID]
    private let tree: LogTree

    init(_ table: borrowing StateTable, _ machines: SIMD8<UInt32>) {
        facts = table.facts
        members = table.members
        tree = table.tree
        self.machines = machines
    }

    private func facts(_ slot: Int) -> MachineFacts { facts[Int(machines[slot])] }

    func evaluate(_ slot: Int, from before: UInt32, _ safetyHistory: inout SafetyHistory) throws(Violation) {
        let old = facts[Int(before)]
        let new = facts(slot)
        if new.role == .leader, old.role != .leader || old.term != new.term {
            try checkElection(slot, new, &safetyHistory)
        }
        if new.log != old.log { try checkLog(slot, new, safetyHistory) }
        if new.commit > old.commit { try checkCommit(slot, from: old, to: new, &safetyHistory) }
        if new.log != old.log { try checkConfigurations(slot, new, safetyHistory) }
        if new.stored != old.stored { try checkLosses(slot, from: old, to: new, safetyHistory) }
        guard new.storedCommit <= safetyHistory.committed.count else {
            throw Violation(.s6, "\(members[slot]) stores a commit index that no leader reached")
        }
        try checkOrder(slot, new, safetyHistory)
    }

    private func checkElection(_ slot: Int, _ new: MachineFacts, _ safetyHistory: inout SafetyHistory) throws(Violation)
    {
        let member = members[slot]
        if let other = safetyHistory.note(leader: member, of: new.term) {
            throw Violation(.s1, "\(other) and \(member) both lead term \(new.term.number)")
        }
        for (offset, item) in safetyHistory.committed.enumerated() where item.term < new.term {
            guard node(offset + 1, of: new.log) == item.node else {
                throw Violation(
                    .s4, "\(member) leads term \(new.term.number) without entry \(offset + 1), which is committed")
            }
        }
    }

    private func checkLog(_ slot: Int, _ new: MachineFacts, _ safetyHistory: SafetyHistory) throws(Violation) {
        for other in members.indices where other != slot {
            guard tree.matches(new.log, facts(other).log) else {
                throw Violation(.s3, "\(members[slot]) and \(members[other]) have different logs below an equal entry")
            }
        }
    }

    private func checkCommit(
        _ slot: Int, from old: MachineFacts, to new: MachineFacts, _ safetyHistory: inout SafetyHistory
    ) throws(Violation) {
        for index in old.commit + 1...new.commit {
            guard let node = node(index, of: new.log) else { continue }
            guard index > safetyHistory.committed.count else {
                if safetyHistory.committed[index - 1].node == node { continue }
                throw Violation(.s5, "\(members[slot]) commits another entry at \(index) than was committed there")
            }
            // A leader that is no longer a voter steps down when it commits its removal.
            guard new.role == .leader || old.role == .leader else {
                throw Violation(.s5, "\(members[slot]) commits entry \(index), which no leader has committed")
            }
            // The step may have appended a configuration before or after the commit.
            let governing = [old.configuration, new.configuration].first { isDurable(node, index, in: $0) }
            guard let governing else {
                throw Violation(.s9, "entry \(index) is committed without being durable on a majority")
            }
            safetyHistory.commit(SafetyHistory.Item(node: node, term: new.term, configuration: governing))
        }
    }

    /// A committed entry stays durable on a majority, whatever a member deletes.
    private func checkLosses(
        _ slot: Int, from old: MachineFacts, to new: MachineFacts, _ safetyHistory: SafetyHistory
    ) throws(Violation) {
        for (offset, item) in safetyHistory.committed.enumerated() {
            let index = offset + 1
            guard node(index, of: old.stored) == item.node, node(index, of: new.stored) != item.node else { continue }
            guard isDurable(item.node, index, in: item.configuration) else {
                throw Violation(.s9, "\(members[slot]) drops entry \(index): it was committed, and has no majority now")
            }
        }
    }

    /// S10, in a stricter form: a log whose last entry has some term is a copy of the log of that term's leader, which had everything that
    /// earlier leaders committed. (With five members, an up-to-date log need not have everything that a shorter log *knows* to be committed:
    /// a slow member may learn of a later leader's commits before it has that leader's entries.)
    private func checkOrder(_ slot: Int, _ new: MachineFacts, _ safetyHistory: SafetyHistory) throws(Violation) {
        for (offset, item) in safetyHistory.committed.enumerated() where item.term < new.lastTerm {
            guard node(offset + 1, of: new.log) == item.node else {
                throw Violation(
                    .s10,
                    "the log of \(members[slot]) ends in term \(new.lastTerm.number) and lacks entry \(offset + 1)"
                        + " of an earlier commit")
            }
        }
    }

    private func checkConfigurations(_ slot: Int, _ new: MachineFacts, _ safetyHistory: SafetyHistory) throws(Violation)
    {
        let open = new.changes.filter { change in
            let index = Int(tree[change].depth)
            return index > safetyHistory.committed.count || safetyHistory.committed[index - 1].node != change
        }
        guard open.count <= 1 else {
            throw Violation(.s11, "the log of \(members[slot]) has \(open.count) configurations that are not committed")
        }
    }

    private func node(_ index: Int, of log: [UInt32]) -> UInt32? { index < log.count ? log[index] : nil }

    private func isDurable(_ node: UInt32, _ index: Int, in configuration: Configuration) -> Bool {
        let holders = members.indices.filter { self.node(index, of: facts($0).stored) == node }
        return configuration.isMajority(Set(holders.map { members[$0] }))
    }
}
