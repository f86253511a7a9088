/// Limits of topics.
public enum TopicLimits {
    /// Bytes of the name of a topic, and of a consumer.
    public static let nameBytesMax = 200
    /// Messages in one publish. Offsets after a restore depend on this number (`TopicEnd`).
    public static let messagesPerPublishMax = 1_024
    /// Below ``Feature/sweeps``: old messages that one publish deletes, beyond as many as it adds.
    static let deletedPerPublishMax = 16_384
    /// Consumers of one topic with a stored offset.
    public static let consumersMax = 1_024
    /// Topics in one subscription.
    public static let subscribedMax = 64
    /// The retention of ``Topic/audit``, unless it is configured.
    public static let auditRetention = TopicRetention(messages: 10_000, bytes: 16 << 20, milliseconds: 0)
}
