public import Raft

/// S18: checks that every step of a real member consists of zero or more actions of its reference member. It only observes.
///
/// It records the votes and acknowledgements that a member receives, so it has to observe the member from its start.
/// It does not check members whose start it has not seen.
public struct Refinement: Sendable {
    private var members: [MemberID: ReferenceMember] = [:]

    public init() {}

    /// Records the start of a member with its recovered state.
    public mutating func start(_ node: RaftNode) {
        members[node.id] = ReferenceMember(id: node.id, facts: MemberFacts(node))
    }

    /// Checks the step in which the member processed `input` and changed from `before` to `after`. `sent` are the messages of the step, including
    /// those that wait for the disk. Returns nil if the specification allows it. After a violation, the reference member adopts the real state.
    public mutating func step(
        _ member: MemberID, _ input: Input, from before: MemberFacts, to after: MemberFacts, sent: [Envelope]
    ) -> SpecificationViolation? {
        guard let known = members[member] else { return nil }
        do throws(SpecificationViolation) {
            var reference = known
            try reference.follow(input, from: before, to: after, sent: sent)
            members[member] = reference
            return nil
        } catch {
            members[member] = ReferenceMember(id: member, facts: after)
            return error
        }
    }
}
