internal import Bytes
package import MVCC
internal import Registries

/// What is stored about a topic in addition to its messages. The messages themselves contain everything that changes with a publish,
/// so that a publish writes one key for each message.
package struct TopicRecord: Hashable, Sendable {
    var retention: TopicRetention
    /// The offset of the first message that is ever published to the topic, unless the cluster is restored before.
    var first: Int64

    init(_ retention: TopicRetention, first: Int64) {
        self.retention = retention
        self.first = first
    }

    /// Nil if the topic does not exist.
    package init?(of topic: Topic, in store: StoreView) {
        guard let tail = TopicTail(of: topic, in: store) else { return nil }
        self = tail.record
    }

    /// Reads the value of a topic's record key.
    init(_ value: [UInt8]) {
        guard let record = Self.read(value) else { unreachable("a topic's record can be read") }
        self = record
    }

    /// Nil for a value that the registry did not write.
    package static func read(_ value: [UInt8]) -> Self? {
        value.withUnsafeBytes { bytes in
            var reader = CommandReader(cursor: ByteCursor(bytes))
            return try? TopicRecord(TopicRetention(&reader), first: reader.signed())
        }
    }

    var value: [UInt8] {
        var bytes: [UInt8] = []
        retention.encode(to: &bytes)
        bytes.append(signed: first)
        return bytes
    }
}
