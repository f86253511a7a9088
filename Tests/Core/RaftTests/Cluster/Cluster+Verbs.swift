@testable import Raft

/// Combined operations for scenarios.
extension Cluster {
    /// Runs all pending work of disks, state machines and network. No time passes.
    mutating func settle() {
        var deliveries = 0
        while true {
            var isQuiet = true
            for id in members {
                while !machine(id).pending.isEmpty {
                    persist(id)
                    isQuiet = false
                }
                while !machine(id).todo.isEmpty
                    || (machine(id).isSnapshotWanted && machine(id).disk.snapshot != nil && node(id) != nil)
                {
                    work(id)
                    isQuiet = false
                }
                while !machine(id).toApply.isEmpty {
                    apply(id)
                    isQuiet = false
                }
            }
            while !network.isEmpty, deliveries < 100_000 {
                deliver(0)
                deliveries += 1
                isQuiet = false
            }
            if isQuiet { return }
            if deliveries >= 100_000 { return violate("messages go back and forth without end") }
        }
    }

    /// Completes all pending requests of the disk.
    mutating func flush(_ id: MemberID) {
        while !machine(id).pending.isEmpty { persist(id) }
    }

    mutating func tick(_ id: UInt64, _ count: Int = 1) {
        for _ in 0..<count { step(MemberID(id), .tick) }
    }

    /// Advances all clocks. All pending work is completed between two ticks.
    mutating func run(ticks: Int) {
        for _ in 0..<ticks {
            for id in members { step(id, .tick) }
            settle()
        }
    }

    /// Runs until the cluster has the expected leader, within a time limit.
    @discardableResult
    mutating func runUntilElected(among candidates: [UInt64]? = nil) -> MemberID? {
        for _ in 0..<40 * options.electionTicks {
            if let leader, candidates?.contains(leader.rawValue) ?? true { return leader }
            run(ticks: 1)
        }
        return nil
    }

    /// Advances only this member's clock until it is the leader. The others have not received a heartbeat for long enough to vote.
    mutating func elect(_ id: UInt64) {
        let candidate = MemberID(id)
        for other in members where other != candidate {
            for _ in 0..<options.electionTicks where node(other)?.role == .follower {
                // Stops one tick before the election, because timeouts have at least this length.
                guard let node = node(other), node.ticksUntilElection > 1 else { break }
                step(other, .tick)
            }
        }
        for _ in 0..<4 * options.electionTicks where node(candidate)?.isLeader == false {
            step(candidate, .tick)
            settle()
        }
    }

    @discardableResult
    mutating func put(_ id: UInt64, _ text: String) -> ProposalID {
        propose(MemberID(id), [Array(text.utf8)])[0]
    }

    /// Returns the commands in a member's log as text, with their terms.
    func commands(_ id: UInt64) -> [String] {
        guard let node = node(MemberID(id)) else { return [] }
        return node.log.entries(from: node.firstIndex, through: node.lastIndex)
            .filter { $0.kind == .command }
            .map { String(decoding: $0.payload, as: UTF8.self) }
    }

    func isCommitted(_ text: String) -> Bool {
        safetyHistory.committed.contains { $0.kind == .command && $0.payload == Array(text.utf8) }
    }

    func commit(_ id: UInt64) -> UInt64 { node(MemberID(id))?.commitIndex.position ?? 0 }
    func last(_ id: UInt64) -> UInt64 { node(MemberID(id))?.lastIndex.position ?? 0 }
    func term(_ id: UInt64) -> UInt64 { node(MemberID(id))?.term.number ?? 0 }
    func role(_ id: UInt64) -> Role? { node(MemberID(id))?.role }

    /// Checks the log matching property (figure 3.2) for all pairs of logs.
    func logMismatches() -> [String] {
        let nodes = machines.compactMap(\.node)
        var mismatches: [String] = []
        for a in nodes {
            for b in nodes where a.id < b.id {
                let start = max(a.firstIndex, b.firstIndex)
                let end = min(a.lastIndex, b.lastIndex)
                guard start <= end else { continue }
                let left = a.log.entries(from: start, through: end)
                let right = b.log.entries(from: start, through: end)
                guard let agreed = left.indices.last(where: { left[$0].term == right[$0].term }) else { continue }
                if left[...agreed] != right[...agreed] { mismatches.append("the logs of \(a.id) and \(b.id) differ") }
            }
        }
        return mismatches
    }
}
