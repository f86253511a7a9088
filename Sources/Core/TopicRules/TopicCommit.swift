/// Stores how far a named consumer has read.
public struct TopicCommit: Hashable, Sendable {
    public enum Change: UInt8, Hashable, Sendable {
        /// An offset that is lower than the stored one changes nothing.
        case advance = 0
        /// The offset can also be lower than the stored one.
        case reset = 1
        /// The consumer's record is deleted.
        case forget = 2
    }

    public var topic: Topic
    public var consumer: [UInt8]
    /// The first message that the consumer has not processed.
    public var offset: Int64
    public var change: Change
    /// The fencing token of the process that reads for the consumer. Tokens lower than the highest one so far are rejected. 0 for none.
    public var token: Int64
    /// With ``Change/advance``: the first message of a batch. The commit is rejected if that is committed already.
    public var first: Int64?

    /// Nil if the consumer's name is not valid: the same rule as for topics.
    public init?(_ topic: Topic, _ consumer: [UInt8], offset: Int64, _ change: Change = .advance, token: Int64 = 0) {
        guard Topic.isName(consumer) else { return nil }
        self.topic = topic
        self.consumer = consumer
        self.offset = offset
        self.change = change
        self.token = token
    }
}
