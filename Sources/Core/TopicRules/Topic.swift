internal import Bytes
public import MVCC
internal import Registries

/// A named sequence of messages, and its keys in the store:
///
///     \0holdfast/topic/<name>\0s               its retention (`TopicRecord`); exists as long as the topic
///                           \0m<offset>        a message (``TopicMessage``), the offset in eight bytes
///                           \0c<consumer>      how far a named consumer has read (``TopicConsumer``)
public struct Topic: Hashable, Sendable {
    public let name: [UInt8]

    /// Nil if the name is not valid: 1 to ``TopicLimits/nameBytesMax`` bytes, none of them zero.
    public init?(_ name: [UInt8]) {
        guard Self.isName(name) else { return nil }
        self.name = name
    }

    private init(reserved name: String) { self.name = Array(name.utf8) }

    /// The registry journal: the decisions of registries, which the cluster itself publishes.
    public static let audit = Topic(reserved: "$audit")

    /// Whether the topic is one of the cluster's own, to which clients cannot publish. Their names begin with `$`.
    public var isReserved: Bool { name.first == UInt8(ascii: "$") }

    public static func isName(_ name: [UInt8]) -> Bool {
        (1...TopicLimits.nameBytesMax).contains(name.count) && !name.contains(0)
    }

    /// The keys of all topics.
    public static let all = KeyRange.prefix(SystemKeyspace.prefix + Array("topic/".utf8))
    /// The key that stores the highest end of all deleted topics (`TopicEnd`). None of their offsets is used again,
    /// so a topic that is created again starts after it. A subscriber that continues from an offset of the old topic gets the error that this offset
    /// is gone.
    package static let deletedKey = SystemKeyspace.prefix + Array("topic-deleted".utf8)

    public var recordKey: [UInt8] { part("s") }
    /// The prefix of its messages' keys. The offset follows it.
    package var messagesKey: [UInt8] { part("m") }
    public var messages: KeyRange { KeyRange.prefix(messagesKey) }
    /// The keys of the messages, except those that a deletion or the retention has hidden and that wait for their
    /// `Sweep`.
    func keptMessages(in store: StoreView) -> KeyRange {
        guard let hidden = HiddenKeys(below: messagesKey, in: store) else { return messages }
        return KeyRange(key: hidden.range.end, end: messages.end)
    }

    /// The keys of the kept messages from an offset on.
    package func keptMessages(from offset: Int64, in store: StoreView) -> KeyRange {
        var kept = keptMessages(in: store)
        if case let first = key(of: offset), KeyRange.precedes(kept.key, first) { kept.key = first }
        return kept
    }

    public var consumers: KeyRange { KeyRange.prefix(part("c")) }
    /// All keys of the topic.
    public var keys: KeyRange { KeyRange(key: Self.all.key + name + [0], end: Self.all.key + name + [1]) }

    public func key(of offset: Int64) -> [UInt8] { part("m", offset: offset) }

    public func key(ofConsumer consumer: [UInt8]) -> [UInt8] { part("c") + consumer }

    /// The offset in the key of a message.
    static func offset(inKey key: [UInt8]) -> Int64 { key.withUnsafeBytes(offset) }

    package static func offset(inKey key: UnsafeRawBufferPointer) -> Int64 {
        var cursor = ByteCursor(UnsafeRawBufferPointer(rebasing: key.suffix(MemoryLayout<Int64>.size)))
        return cursor.readBigEndian(Int64.self) ?? 0
    }

    /// The topic to which a key belongs; nil if there is none.
    public init?(ofKey key: [UInt8]) {
        let start = Self.all.key
        guard key.starts(with: start), let end = key[start.count...].firstIndex(of: 0) else { return nil }
        self.init(Array(key[start.count..<end]))
    }

    /// Whether a key of the topic stores how far a consumer has read, which does not concern subscribers.
    public func isOfConsumer(_ key: [UInt8]) -> Bool {
        key.dropFirst(Self.all.key.count + name.count + 1).first == UInt8(ascii: "c")
    }

    /// The topics after a name, in order. Each takes two searches, however many messages it has.
    ///
    /// - Parameter ranges: ascending parts of ``all``. Only topics whose record is in one are returned.
    public static func all(
        after name: [UInt8], atMost most: Int, in store: StoreView, within ranges: [KeyRange] = [all]
    ) -> [Topic] {
        var topics: [Topic] = []
        let first = name.isEmpty ? all.key : all.key + name + [1]
        for range in ranges {
            var next = KeyRange.precedes(range.key, first) ? first : range.key
            while topics.count < most, KeyRange.precedes(next, range.end) {
                let query = RangeQuery(KeyRange(key: next, end: range.end), limit: 1, keysOnly: true)
                guard let key = (try? store.range(query))?.keyValues.first?.key, let topic = Topic(ofKey: key) else {
                    break
                }
                // The messages of a deleted topic are stored until they are swept.
                let exists = topic == .audit || store.count(KeyRange(key: topic.recordKey)) > 0
                if exists, range.contains(topic.recordKey) { topics.append(topic) }
                next = topic.keys.end
            }
        }
        return topics
    }

    private func part(_ part: Unicode.Scalar, offset: Int64? = nil) -> [UInt8] {
        [UInt8](atMost: Self.all.key.count + name.count + 10) { key in
            key.write(Self.all.key)
            key.write(name)
            key.write(0 as UInt8)
            key.write(UInt8(ascii: part))
            if let offset { key.writeBigEndian(offset) }
        }
    }
}
