public import Raft

/// One step of the consensus core, for a comparison with a specification.
public struct ConsensusStep: Sendable {
    public var input: Raft.Input
    /// The core after the step.
    public var after: RaftNode
    /// The messages that the core sent, at once or after a persist.
    public var sent: [Envelope]

    init(input: Raft.Input, after: RaftNode, sent: [Envelope]) {
        self.input = input
        self.after = after
        self.sent = sent
    }
}
