internal import Bytes
internal import Registries
public import TopicRules

/// How a partition group divides the messages of a topic. Its first consumer records this in the settings, and it never changes.
///
/// Its encoding is the message `holdfast.v1.ConsumerGroup`.
public struct ConsumerGroup: Hashable, Sendable {
    public var topic: Topic
    /// Names how the workers get the key of a message. If empty, they divide the messages by their offsets.
    public var key: [UInt8]
    /// The position of a partition is the consumer `GROUP/NUMBER` with this at its end.
    ///
    /// Each way to divide the messages has another one, because the positions outlive the group.
    public var suffix: [UInt8]
    /// Whether `StableHash` selects the partition of a key, as in all groups from before ``Feature/consumerGroups``.
    public var hasOldHash = false

    static let phrase = Array("consumer group of topic ".utf8)

    init(_ topic: Topic, key: [UInt8], suffix: [UInt8], hasOldHash: Bool = false) {
        (self.topic, self.key, self.suffix, self.hasOldHash) = (topic, key, suffix, hasOldHash)
    }

    init(_ field: RecordReader.Field) throws(CommandReader.Malformed) {
        self.init(.audit, key: [], suffix: [])
        var reader = try field.record()
        while let (number, field) = try reader.next() {
            switch number {
            case 1:
                guard let named = Topic(try field.text()) else { throw CommandReader.Malformed() }
                topic = named
            case 2: key = try field.text()
            case 3: suffix = try field.text()
            case 4: hasOldHash = try field.integer(atMost: 1) == 1
            default: throw CommandReader.Malformed()
            }
        }
    }

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(field: 1, topic.name)
        bytes.append(field: 2, key)
        bytes.append(field: 3, suffix)
        bytes.append(field: 4, hasOldHash ? 1 : 0)
        return bytes
    }

    /// What consumers from before ``Feature/consumerGroups`` have as their metadata, and as the note of their group.
    /// Nil if they cannot divide the messages in this way.
    var statement: [UInt8]? {
        guard key.isEmpty || hasOldHash else { return nil }
        guard suffix.isEmpty else { return Self.phrase + topic.name + ", with positions N".utf8 + suffix }
        return Array("Swift ".utf8) + Self.phrase + topic.name + ", by \(key.isEmpty ? "offset" : "key")".utf8
    }

    static func isStatement(_ text: [UInt8]) -> Bool {
        text.starts(with: phrase) || text.starts(with: Array("Swift ".utf8) + phrase)
    }
}

/// What a worker that joins a consumer group expects of it.
public struct ConsumerJoin: Hashable, Sendable {
    public let topic: Topic
    public let partitions: Int
    /// As in ``ConsumerGroup/key``.
    public let key: [UInt8]

    /// The key name that the client libraries send, where a function of the program computes the key.
    private static let function = Array("function".utf8)

    /// Nil unless there are 1 to ``TopicLimits/consumersMax`` partitions, and the key is empty or could be the name of a consumer.
    public init?(_ topic: Topic, partitions: Int, key: [UInt8]) {
        guard (1...TopicLimits.consumersMax).contains(partitions), key.isEmpty || Topic.isName(key),
            [topic.name, key].allSatisfy({ String(validating: $0, as: UTF8.self) != nil })
        else { return nil }
        (self.topic, self.partitions, self.key) = (topic, partitions, key)
    }

    /// The record that a new group gets.
    var newGroup: ConsumerGroup { group(suffix: count + (key.isEmpty ? [] : Array("-key-".utf8) + key)) }

    /// The record that matches a group which the same program created before ``Feature/consumerGroups``.
    var oldGroup: ConsumerGroup {
        var old = group(suffix: key.isEmpty || key == Self.function ? [] : count + "-by-".utf8 + key)
        old.hasOldHash = !key.isEmpty
        return old
    }

    private var count: [UInt8] { Array("-of-\(partitions)".utf8) }

    private func group(suffix: [UInt8]) -> ConsumerGroup { ConsumerGroup(topic, key: key, suffix: suffix) }

    func encode(to bytes: inout [UInt8]) {
        bytes.appendLengthPrefixed(topic.name)
        bytes.appendVarint(UInt64(partitions))
        bytes.appendLengthPrefixed(key)
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let (name, partitions, key) = (try reader.bytes(), try reader.varint(), try reader.bytes())
        guard let topic = Topic(name), let join = Self(topic, partitions: Int(clamping: partitions), key: key) else {
            throw CommandReader.Malformed()
        }
        self = join
    }
}
