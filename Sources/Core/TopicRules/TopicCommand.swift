/// A request to a topic.
public enum TopicCommand: Equatable, Sendable {
    /// Creates the topic, or replaces its retention.
    case configure(Topic, TopicRetention)
    /// Creates the topic, or changes some of its limits.
    case update(Topic, TopicUpdate)
    /// Appends messages in this order, with no others in between.
    case publish(Topic, [[UInt8]])
    case commit(TopicCommit)
    /// Deletes the topic with its messages and consumers.
    case delete(Topic)
    /// Removes the payload of a message, also from the history. The message keeps its offset.
    case erase(Topic, offset: Int64)
}

/// The result of a ``TopicCommand``.
public enum TopicResult: Hashable, Sendable {
    /// Whether the topic is new.
    case configured(isNew: Bool)
    /// Whether the topic is new, and all limits that it has now.
    case updated(isNew: Bool, TopicRetention)
    /// The offset of the first message; the others follow it.
    case published(first: Int64)
    /// The offset at which the consumer continues.
    case committed(Int64)
    case deleted
    case erased
}
