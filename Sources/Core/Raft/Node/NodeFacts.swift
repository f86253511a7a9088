/// The observable state of a node after a step, as plain numbers: cheap to store, compare and read.
///
/// Code that runs for every message should read it instead of the node's computed properties, which may copy the whole node.
public struct NodeFacts: Hashable, Sendable {
    public internal(set) var term = Term.zero
    /// The term that is durable on this member's disk.
    public internal(set) var durableTerm = Term.zero
    public internal(set) var vote: MemberID?
    public internal(set) var role = Role.follower
    /// The leader of the current term, if known.
    public internal(set) var leader: MemberID?
    public internal(set) var commit = LogIndex.zero
    public internal(set) var applied = LogIndex.zero
    /// The highest index returned in ``Effects/apply``.
    public internal(set) var handed = LogIndex.zero
    /// The first entry in memory. Above `last` if there is none.
    public internal(set) var first = LogIndex.zero
    public internal(set) var last = LogIndex.zero
    public internal(set) var lastTerm = Term.zero
    /// The index of the configuration in force.
    public internal(set) var configuration = LogIndex.zero

    @inlinable public var isLeader: Bool { role == .leader }
}

extension RaftNode {
    @inline(__always)
    var currentFacts: NodeFacts {
        NodeFacts(
            term: term, durableTerm: durableTerm, vote: vote, role: role, leader: leader, commit: commitIndex,
            applied: appliedIndex, handed: handedIndex, first: firstIndex, last: lastIndex, lastTerm: lastTerm,
            configuration: configurationIndex)
    }
}
