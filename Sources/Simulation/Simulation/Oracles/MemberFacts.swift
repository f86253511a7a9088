internal import Raft

/// The observable state of a member after a step. It consists of numbers only, so that it is cheap to read and compare after each step.
struct MemberFacts: Hashable {
    var term: UInt64 = 0
    /// 0 for no vote.
    var vote: UInt64 = 0
    var isLeader = false
    /// 0 if unknown.
    var leader: UInt64 = 0
    var commit: UInt64 = 0
    var applied: UInt64 = 0
    var first: UInt64 = 0
    var last: UInt64 = 0
    var lastTerm: UInt64 = 0
    /// The index of the configuration in force.
    var configuration: UInt64 = 0

    init() {}

    init(_ facts: NodeFacts) {
        term = facts.term.number
        vote = facts.vote?.rawValue ?? 0
        isLeader = facts.role == .leader
        leader = facts.leader?.rawValue ?? 0
        commit = facts.commit.position
        applied = facts.applied.position
        first = facts.first.position
        last = facts.last.position
        lastTerm = facts.lastTerm.number
        configuration = facts.configuration.position
    }
}
