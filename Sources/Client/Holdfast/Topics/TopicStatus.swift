internal import EtcdAPI
internal import HoldfastAPI

/// The state of a topic at one moment.
public struct TopicStatus: Hashable, Sendable {
    public var name: String
    /// The offset of the oldest message that is kept; that of the next one if there is none.
    public var firstOffset: Int64
    /// The offset of the next message.
    public var nextOffset: Int64
    /// The number of messages that are kept, and the total size of their values in bytes.
    public var messages: Int
    public var bytes: Int
    public var retention: Topic.Retention
    /// For each consumer, the first message that it has not processed. Only ``Topic/status()`` returns them.
    public var consumers: [String: Int64]
    private let positions: [[UInt8]: Int64]

    /// The position of a consumer; 0 stands for the oldest message. Names are compared by their bytes, as in the
    /// cluster and unlike in a dictionary of strings.
    package func position(of consumer: String) -> Int64? { positions[Array(consumer.utf8)] }

    /// ``consumers`` ordered by name. Names that are equal as strings but differ in their bytes are listed separately.
    package var listedConsumers: [(name: String, offset: Int64)] {
        positions.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map {
            (String(decoding: $0.key, as: UTF8.self), $0.value == 0 ? firstOffset : $0.value)
        }
    }

    /// Whether ``firstOffset`` may be gone after the next publish, and so cannot stand for the oldest message.
    var mayDeleteOldest: Bool { messages > 0 && retention != Topic.Retention() }

    init(_ message: TopicDescription) {
        name = message.topic
        (firstOffset, nextOffset) = (message.first, message.next)
        messages = Int(message.messages)
        bytes = Int(clamping: message.bytes)
        retention = Topic.Retention(message.retention ?? ConfigureTopicRequest())
        consumers = Dictionary(message.consumers.map { ($0.consumer, $0.offset == 0 ? message.first : $0.offset) }) {
            _, last in last
        }
        positions = Dictionary(message.consumers.map { (Array($0.consumer.utf8), $0.offset) }) { _, last in last }
    }
}

extension Topic.Retention {
    init(_ message: ConfigureTopicRequest) {
        func bound(_ number: UInt64) -> Int? { number == 0 ? nil : Int(clamping: number) }
        self.init(
            messages: bound(message.messages), bytes: bound(message.bytes),
            age: bound(message.milliseconds).map { .milliseconds($0) })
    }
}

extension Topic {
    /// Returns the state of the topic, with its consumers. Fails with ``HoldfastError/Code/notFound`` if it does not exist.
    public func status() async throws(HoldfastError) -> TopicStatus { TopicStatus(try await description()) }

    func description() async throws(HoldfastError) -> TopicDescription {
        // A request with an empty name would list all topics.
        guard !name.isEmpty else {
            throw HoldfastError(.invalidArgument, .notApplied, "the name of the topic is empty")
        }
        var request = DescribeTopicsRequest()
        request.topic = name
        let response: DescribeTopicsResponse = try await client.read(.topicsDescribe, request)
        guard let found = response.topics.first else {
            throw HoldfastError(.notFound, .notApplied, "topic \(name) does not exist")
        }
        return found
    }

    /// The number of stored messages from an offset on. Offsets cannot be counted: after a restore they jump.
    package func countMessages(from offset: Int64, before end: Int64 = .max) async throws(HoldfastError) -> Int {
        func key(_ offset: Int64) -> [UInt8] {
            Array("\0holdfast/topic/\(name)\0m".utf8) + withUnsafeBytes(of: offset.bigEndian, Array.init)
        }
        return try await client.withoutPrefix.count(KeyRange(start: key(offset), end: key(end))).content
    }

    /// The offset of the newest message; nil if there is none.
    package func newestOffset() async throws(HoldfastError) -> Int64? {
        let messages = KeyRange.prefix(Key("\0holdfast/topic/\(name)\0m"))
        var request = RangeRequest(key: messages.start, rangeEnd: messages.end)
        (request.sortOrder, request.limit, request.keysOnly) = (.descend, 1, true)
        return try await client.withoutPrefix.read(.kvRange, request).kvs.first?.key.suffix(8).reduce(0) {
            $0 << 8 | Int64($1)
        }
    }
}

extension HoldfastClient {
    /// Returns the state of all topics, ordered by name.
    public func topics() async throws(HoldfastError) -> [TopicStatus] {
        var (found, request) = ([TopicStatus](), DescribeTopicsRequest())
        while true {
            let response: DescribeTopicsResponse = try await read(.topicsDescribe, request)
            found += response.topics.map(TopicStatus.init)
            guard response.more, let last = response.topics.last else { return found }
            request.after = last.topic
        }
    }
}
