internal import Bytes
public import MVCC

/// How far a named consumer has read.
public struct TopicConsumer: Hashable, Sendable {
    /// The first message that it has not processed.
    public internal(set) var offset: Int64
    /// The highest fencing token of its commits.
    public internal(set) var token: Int64

    /// Nil if the consumer has never committed.
    public init?(_ consumer: [UInt8], of topic: Topic, in store: StoreView) {
        guard let value = store.get(topic.key(ofConsumer: consumer))?.value else { return nil }
        self.init(value: value)
    }

    /// All consumers that have committed, ordered by name.
    public static func all(of topic: Topic, in store: StoreView) -> [(name: [UInt8], consumer: TopicConsumer)] {
        let found = (try? store.range(RangeQuery(topic.consumers)))?.keyValues ?? []
        return found.map { (Array($0.key.dropFirst(topic.consumers.key.count)), TopicConsumer(value: $0.value)) }
    }

    init(offset: Int64, token: Int64) {
        self.offset = offset
        self.token = token
    }

    package init(value: [UInt8]) {
        let read = value.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            return (cursor.readBigEndian(Int64.self), cursor.readBigEndian(Int64.self))
        }
        (offset, token) = (read.0 ?? 0, read.1 ?? 0)
    }

    var value: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendBigEndian(offset)
        bytes.appendBigEndian(token)
        return bytes
    }
}
