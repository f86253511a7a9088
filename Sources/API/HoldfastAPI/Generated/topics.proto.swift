// swift-format-ignore-file
// Generated from Definitions/holdfast/topics.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
public import Protobuf

/// Creates a topic, or replaces all its limits. A limit of 0 means no limit.
public struct ConfigureTopicRequest: DescribedMessage {
    public var topic: String = ""
    /// The limits for stored messages: count, size and age. 0 means no limit. The newest message is always kept. Older ones are deleted when
    /// further messages are published.
    public var messages: UInt64 = 0
    /// The total size of payloads.
    public var bytes: UInt64 = 0
    /// The age in cluster time.
    public var milliseconds: UInt64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ConfigureTopicRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .uint64(2, "messages", \.messages),
        .uint64(3, "bytes", \.bytes),
        .uint64(4, "milliseconds", \.milliseconds),
        .bytes(15, "transaction", \.transaction),
    ]
}

public struct ConfigureTopicResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// Whether the request created the topic.
    public var created: Bool = false
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ConfigureTopicResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .bool(2, "created", \.created),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// Appends messages to a topic, in this order and without other messages between them.
public struct PublishRequest: DescribedMessage {
    public var topic: String = ""
    /// Up to 1,024 payloads, which get consecutive offsets.
    public var payloads: [[UInt8]] = []
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PublishRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .byteStrings(2, "payloads", \.payloads),
        .bytes(15, "transaction", \.transaction),
    ]
}

public struct PublishResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The offset of the first message. The others follow it.
    public var offset: Int64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PublishResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .int64(2, "offset", \.offset),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// Subscribes to topics. The stream does not end by itself.
public struct SubscribeRequest: DescribedMessage {
    /// Up to 64 different topics.
    public var topics: [TopicPosition] = []

    public init() {}

    public static let name = "holdfast.v1.SubscribeRequest"
    public static let fields: MessageFields<Self> = [
        .messages(1, "topics", \.topics),
    ]
}

/// The start position of a subscription in one topic.
public struct TopicPosition: DescribedMessage {
    public var topic: String = ""
    /// The first message to receive. 0: the oldest stored message. -1: the next message that is published.
    public var offset: Int64 = 0
    /// Start at this consumer's committed offset. `offset` is used only if the consumer has never committed.
    public var consumer: String = ""

    public init() {}

    public static let name = "holdfast.v1.TopicPosition"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .int64(2, "offset", \.offset),
        .string(3, "consumer", \.consumer),
    ]
}

/// Messages, in the order in which they were published.
public struct SubscribeResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var messages: [PublishedMessage] = []

    public init() {}

    public static let name = "holdfast.v1.SubscribeResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "messages", \.messages),
    ]
}

public struct PublishedMessage: DescribedMessage {
    public var topic: String = ""
    /// Consecutive within a topic. Only after a restore from a backup they continue at a much higher number.
    public var offset: Int64 = 0
    /// The revision at which the message was published. Increases across all topics.
    public var revision: Int64 = 0
    public var payload: [UInt8] = []
    /// The cluster time at which the message was published.
    public var milliseconds: UInt64 = 0
    /// The user who published the message; empty while authentication is off.
    public var user: String = ""
    /// Whether an operator has erased the message. It has no payload and no user then.
    public var erased: Bool = false

    public init() {}

    public static let name = "holdfast.v1.PublishedMessage"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .int64(2, "offset", \.offset),
        .int64(3, "revision", \.revision),
        .bytes(4, "payload", \.payload),
        .uint64(5, "milliseconds", \.milliseconds),
        .string(6, "user", \.user),
        .bool(7, "erased", \.erased),
    ]
}

/// Commits the position of a named consumer.
public struct CommitRequest: DescribedMessage {
    public var topic: String = ""
    public var consumer: String = ""
    /// The offset of the first message that the consumer has not processed.
    public var offset: Int64 = 0
    public var change: CommitRequest.Change = .advance
    /// A fencing token, such as the create revision of a lock's key. After a commit with a token, lower ones are rejected (STALE_TOKEN).
    public var token: Int64 = 0
    /// Earlier releases have used the number 6.
    /// With BATCH: the offset of the first message of the batch.
    public var first: Int64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.CommitRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .string(2, "consumer", \.consumer),
        .int64(3, "offset", \.offset),
        .enumeration(4, "change", "holdfast.v1.CommitRequest.Change", \.change),
        .int64(5, "token", \.token),
        .int64(7, "first", \.first),
        .bytes(15, "transaction", \.transaction),
    ]
}

extension CommitRequest {
    /// The change of the stored offset.
    public struct Change: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        /// Raises the offset. A lower offset changes nothing. With a transaction the offset must rise (EXISTS).
        public static let advance = Self(rawValue: 0)
        /// Sets the offset to the given value, even if that is lower.
        public static let reset = Self(rawValue: 1)
        /// Deletes the consumer.
        public static let forget = Self(rawValue: 2)
        /// Raises the offset past a batch that begins at `first`. Fails with EXISTS if the stored offset is above `first`, so the transaction
        /// is never executed twice for a message.
        public static let batch = Self(rawValue: 3)

        public static var definedNumbers: ClosedRange<Int32> { 0...3 }
    }
}

public struct CommitResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The consumer's stored offset.
    public var offset: Int64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.CommitResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .int64(2, "offset", \.offset),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// Requests the state of one topic, or a page of the list of all topics.
public struct DescribeTopicsRequest: DescribedMessage {
    /// Empty for all topics.
    public var topic: String = ""
    /// For the list of all topics: return only those after this name, up to 1,000.
    public var after: String = ""

    public init() {}

    public static let name = "holdfast.v1.DescribeTopicsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .string(2, "after", \.after),
    ]
}

public struct DescribeTopicsResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var topics: [TopicDescription] = []
    /// Whether more topics follow the last one.
    public var more: Bool = false

    public init() {}

    public static let name = "holdfast.v1.DescribeTopicsResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "topics", \.topics),
        .bool(3, "more", \.more),
    ]
}

public struct TopicDescription: DescribedMessage {
    public var topic: String = ""
    /// The offset of the oldest stored message; equal to `next` if there is none.
    public var first: Int64 = 0
    /// The offset of the next message that is published.
    public var next: Int64 = 0
    public var messages: Int64 = 0
    public var bytes: UInt64 = 0
    /// The configured retention settings.
    public var retention: ConfigureTopicRequest?
    /// Only if the topic was requested by name, and the user may read the keys of its consumers.
    public var consumers: [ConsumerPosition] = []
    /// No message of this topic has had a lower offset.
    public var initial: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.TopicDescription"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .int64(2, "first", \.first),
        .int64(3, "next", \.next),
        .int64(4, "messages", \.messages),
        .uint64(5, "bytes", \.bytes),
        .message(6, "retention", \.retention),
        .messages(7, "consumers", \.consumers),
        .int64(8, "initial", \.initial),
    ]
}

/// The committed position of a named consumer.
public struct ConsumerPosition: DescribedMessage {
    public var consumer: String = ""
    /// The offset of the first message that the consumer has not processed.
    public var offset: Int64 = 0
    /// The highest fencing token that came with a commit.
    public var token: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.ConsumerPosition"
    public static let fields: MessageFields<Self> = [
        .string(1, "consumer", \.consumer),
        .int64(2, "offset", \.offset),
        .int64(3, "token", \.token),
    ]
}

/// Deletes a topic with its messages and consumers.
public struct DeleteTopicRequest: DescribedMessage {
    public var topic: String = ""
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.DeleteTopicRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .bytes(15, "transaction", \.transaction),
    ]
}

public struct DeleteTopicResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.DeleteTopicResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// A limit of 0 does not change, unless `clear` has the name of its field: then it is removed.
public struct UpdateTopicRequest: DescribedMessage {
    public var topic: String = ""
    public var messages: UInt64 = 0
    public var bytes: UInt64 = 0
    public var milliseconds: UInt64 = 0
    /// The names of limits to remove.
    public var clear: [String] = []

    public init() {}

    public static let name = "holdfast.v1.UpdateTopicRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .uint64(2, "messages", \.messages),
        .uint64(3, "bytes", \.bytes),
        .uint64(4, "milliseconds", \.milliseconds),
        .strings(5, "clear", \.clear),
    ]
}

/// Has all limits of the topic after the change.
public struct UpdateTopicResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// Whether the request created the topic.
    public var created: Bool = false
    public var messages: UInt64 = 0
    public var bytes: UInt64 = 0
    public var milliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.UpdateTopicResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .bool(2, "created", \.created),
        .uint64(3, "messages", \.messages),
        .uint64(4, "bytes", \.bytes),
        .uint64(5, "milliseconds", \.milliseconds),
    ]
}

/// Removes the payload of a message, also from the history of the registries. The message keeps its offset.
public struct EraseMessageRequest: DescribedMessage {
    public var topic: String = ""
    public var offset: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.EraseMessageRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .int64(2, "offset", \.offset),
    ]
}

public struct EraseMessageResponse: DescribedMessage {
    public var header: ResponseHeader?

    public init() {}

    public static let name = "holdfast.v1.EraseMessageResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
    ]
}

/// holdfast.v1.Topics.
extension AnyMethod {
    /// Creates a topic, or replaces all its limits.
    public static let topicsConfigure = Method<ConfigureTopicRequest, ConfigureTopicResponse>(
        "/holdfast.v1.Topics/Configure", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Appends messages. With a holdfast-request-id they are appended only once, even if the request is retried.
    public static let topicsPublish = Method<PublishRequest, PublishResponse>(
        "/holdfast.v1.Topics/Publish", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Streams the messages of one or more topics in the order in which they were published. Does not end by itself.
    public static let topicsSubscribe = Method<SubscribeRequest, SubscribeResponse>(
        "/holdfast.v1.Topics/Subscribe", .serverStreaming, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: [.read])
    /// Stores the position of a named consumer.
    public static let topicsCommit = Method<CommitRequest, CommitResponse>(
        "/holdfast.v1.Topics/Commit", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Returns the state of topics.
    public static let topicsDescribe = Method<DescribeTopicsRequest, DescribeTopicsResponse>(
        "/holdfast.v1.Topics/Describe", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: [.read])
    /// Deletes a topic with its messages and consumers. Its offsets are never reused.
    public static let topicsDelete = Method<DeleteTopicRequest, DeleteTopicResponse>(
        "/holdfast.v1.Topics/Delete", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Creates a topic, or changes only the limits that the request names.
    public static let topicsUpdate = Method<UpdateTopicRequest, UpdateTopicResponse>(
        "/holdfast.v1.Topics/Update", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Removes the payload of a message, also from the history. No offset changes. Needs the role root.
    public static let topicsErase = Method<EraseMessageRequest, EraseMessageResponse>(
        "/holdfast.v1.Topics/Erase", .unary, json: .standard, page: .none,
        access: .root, effect: .conditionalWrite, needs: [.write])
}

extension APISchema {
    static let messagesTopics: [MessageDescriptor] = [
        ConfigureTopicRequest.descriptor,
        ConfigureTopicResponse.descriptor,
        PublishRequest.descriptor,
        PublishResponse.descriptor,
        SubscribeRequest.descriptor,
        TopicPosition.descriptor,
        SubscribeResponse.descriptor,
        PublishedMessage.descriptor,
        CommitRequest.descriptor,
        CommitResponse.descriptor,
        DescribeTopicsRequest.descriptor,
        DescribeTopicsResponse.descriptor,
        TopicDescription.descriptor,
        ConsumerPosition.descriptor,
        DeleteTopicRequest.descriptor,
        DeleteTopicResponse.descriptor,
        UpdateTopicRequest.descriptor,
        UpdateTopicResponse.descriptor,
        EraseMessageRequest.descriptor,
        EraseMessageResponse.descriptor,
    ]
}
