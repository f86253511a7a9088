public import MVCC

/// How far a consumer is behind, and how close its unread messages are to the topic's retention limits.
public struct ConsumerLag: Hashable, Sendable {
    public let topic: String
    public let consumer: String
    /// The stored messages that it has not committed.
    public let messages: Int
    /// The part of the nearest limit that they fill, by number, size or age.
    public let retentionPercent: Int
    /// Whether its next message was deleted.
    public let isOvertaken: Bool

    /// Reads the consumers from a key of ``Topic/all`` on.
    ///
    /// - Parameters:
    ///   - steps: each topic and each consumer takes one.
    ///   - time: cluster time in nanoseconds.
    /// - Returns: the lags, and the key at which to continue; nil after the last one.
    public static func page(from key: [UInt8], steps: Int, in store: StoreView, at time: UInt64)
        -> (lags: [ConsumerLag], next: [UInt8]?)
    {
        var (lags, next) = ([ConsumerLag](), key)
        let now = TopicClock.milliseconds(at: time, in: store)
        for _ in 0..<steps {
            guard let (key, value) = first(in: KeyRange(key: next, end: Topic.all.end), store),
                let topic = Topic(ofKey: key)
            else { return (lags, nil) }
            // The keys of consumers precede the other keys of their topic.
            next = topic.isOfConsumer(key) ? key + [0] : topic.keys.end
            guard topic.isOfConsumer(key), let tail = TopicTail(of: topic, in: store) else { continue }
            let name = String(decoding: key.dropFirst(topic.consumers.key.count), as: UTF8.self)
            lags.append(Self(name, at: TopicConsumer(value: value).offset, of: topic, tail, in: store, now: now))
        }
        return (lags, next)
    }

    private init(_ name: String, at offset: Int64, of topic: Topic, _ tail: TopicTail, in store: StoreView, now: UInt64)
    {
        let (unread, retention) = (topic.keptMessages(from: offset, in: store), tail.record.retention)
        (self.topic, consumer, messages) = (topic.text, name, store.count(unread))
        guard let (key, value) = Self.first(in: unread, store) else {
            (retentionPercent, isOvertaken) = (0, false)
            return
        }
        let head = TopicMessageHead(value)
        // Offset 0 stands for the oldest message.
        isOvertaken = offset > 0 && Topic.offset(inKey: key) - Int64(clamping: head.leftOut) > offset
        let uses = [
            (UInt64(messages), retention.messages), (tail.end.bytes - head.bytesBefore, retention.bytes),
            (now - min(head.milliseconds, now), retention.milliseconds),
        ]
        retentionPercent = uses.map { $1 == 0 ? 0 : Int(min(100 * Double($0) / Double($1), 1e9)) }.max() ?? 0
    }

    private static func first(in range: KeyRange, _ store: StoreView) -> (key: [UInt8], value: [UInt8])? {
        var found: ([UInt8], [UInt8])?
        store.scan(range) { key, value in
            found = (Array(key), value)
            return false
        }
        return found
    }
}
