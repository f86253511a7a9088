internal import Bytes
internal import Registries

/// How many messages of a topic are kept. Messages that exceed any of these limits are deleted, the oldest first; the newest one always stays.
///
/// A change of the retention, later publishes and a ``Deadline`` delete them. Until then they are still delivered.
public struct TopicRetention: Hashable, Sendable {
    /// The number of messages; 0 for no limit.
    public var messages: UInt64
    /// The bytes of their payloads; 0 for no limit.
    public var bytes: UInt64
    /// Their age in cluster time; 0 for no limit.
    public var milliseconds: UInt64

    public init(messages: UInt64 = 0, bytes: UInt64 = 0, milliseconds: UInt64 = 0) {
        self.messages = messages
        self.bytes = bytes
        self.milliseconds = milliseconds
    }

    package var isBounded: Bool { self != TopicRetention() }

    /// The number of messages between two checks of the oldest ones. A check can delete twice as many,
    /// in addition to the number that was just published.
    var messagesBetweenLooks: Int { (1..<1_024).contains(messages) ? 16 : 128 }

    /// Whether the oldest message can be deleted. `messages` and `bytes` include it, and `age` is its age.
    func lets(go messages: UInt64, bytes: UInt64, age: UInt64) -> Bool {
        return self.messages > 0 && messages > self.messages || self.bytes > 0 && bytes > self.bytes
            || milliseconds > 0 && age > milliseconds
    }

    func encode(to bytes: inout [UInt8]) {
        bytes.appendVarint(messages)
        bytes.appendVarint(self.bytes)
        bytes.appendVarint(milliseconds)
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(messages: try reader.varint(), bytes: try reader.varint(), milliseconds: try reader.varint())
    }
}
