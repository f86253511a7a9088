public import Raft

/// The variables of a member in the Raft specification, read from the real core.
public struct MemberFacts: Hashable, Sendable {
    public var term: Term
    public var vote: MemberID?
    public var role: Role
    public var log: ReferenceLog
    public var commit: LogIndex
    /// The last entry that is durable on the member's own disk.
    public var durable: LogIndex
    /// The configuration in force.
    public var configuration: Configuration
    /// The index of that configuration in the log.
    public var configurationIndex: LogIndex
    /// Where the log ended before the disk lost entries; set while they are missing.
    public var promised: LogEnd?

    public init(
        term: Term, vote: MemberID?, role: Role, log: ReferenceLog, commit: LogIndex, durable: LogIndex,
        configuration: Configuration, configurationIndex: LogIndex = .zero, promised: LogEnd? = nil
    ) {
        self.term = term
        self.vote = vote
        self.role = role
        self.log = log
        self.commit = commit
        self.durable = durable
        self.configuration = configuration
        self.configurationIndex = configurationIndex
        self.promised = promised
    }

    public init(_ node: RaftNode) {
        let base = node.firstIndex.previous
        let log = ReferenceLog(base: base, baseTerm: node.term(at: base) ?? .zero, terms: node.terms)
        self.init(
            term: node.term, vote: node.hardState.vote, role: node.role, log: log, commit: node.commitIndex,
            durable: node.durableIndex, configuration: node.configuration,
            configurationIndex: node.configurationIndex, promised: node.promisedEnd)
    }
}
