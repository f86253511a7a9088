public import MVCC

/// The state of a topic at one moment.
public struct TopicStatus: Hashable, Sendable {
    public let retention: TopicRetention
    /// The offset of the oldest message; that of the next one if there is none.
    public let first: Int64
    /// The offset of the next message. If the cluster is restored before, that message gets a higher one.
    public let next: Int64
    /// No message of this topic has had a lower offset.
    public let initial: Int64
    public let messages: Int64
    /// The bytes of all payloads that are kept.
    public let bytes: UInt64

    /// Nil if the topic does not exist.
    public init?(of topic: Topic, in store: StoreView) {
        guard let tail = TopicTail(of: topic, in: store) else { return nil }
        let end = tail.end
        let oldest = try? store.range(RangeQuery(topic.keptMessages(in: store), limit: 1))
        let first = (oldest?.keyValues.first).map { TopicMessage($0, of: topic) }
        (retention, initial) = (tail.record.retention, tail.record.first)
        next = max(end.next, TopicEnd.floor(at: store.revision, in: store))
        messages = oldest?.count ?? 0
        self.first = first?.offset ?? next
        bytes = end.bytes - (first?.bytesBefore ?? end.bytes)
    }
}
