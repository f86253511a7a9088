public import EtcdAPI
public import Protobuf

// holdfast.v1.Topics: changes of a topic, and their responses.

/// Creates a topic, or replaces all its limits. A limit of 0 means no limit.
public struct ConfigureTopicRequest: DescribedMessage {
    public var topic = ""
    /// The maximum number of stored messages.
    public var messages: UInt64 = 0
    /// The maximum size of all stored payloads, in bytes.
    public var bytes: UInt64 = 0
    /// How long messages are stored, in cluster time.
    public var milliseconds: UInt64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ConfigureTopicRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic), .uint64(2, "messages", \.messages), .uint64(3, "bytes", \.bytes),
        .uint64(4, "milliseconds", \.milliseconds), .bytes(15, "transaction", \.transaction),
    ]
}

public struct ConfigureTopicResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// Whether the request created the topic.
    public var created = false
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ConfigureTopicResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .bool(2, "created", \.created), .bytes(15, "transaction", \.transaction),
    ]
}

/// Creates a topic, or changes some of its limits. A limit of 0 does not change, unless `clear` names it.
public struct UpdateTopicRequest: DescribedMessage {
    public var topic = ""
    public var messages: UInt64 = 0
    public var bytes: UInt64 = 0
    public var milliseconds: UInt64 = 0
    /// The names of limits to remove.
    public var clear: [String] = []

    public init() {}

    public static let name = "holdfast.v1.UpdateTopicRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic), .uint64(2, "messages", \.messages), .uint64(3, "bytes", \.bytes),
        .uint64(4, "milliseconds", \.milliseconds), .strings(5, "clear", \.clear),
    ]
}

/// Has all limits of the topic after the change.
public struct UpdateTopicResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// Whether the request created the topic.
    public var created = false
    public var messages: UInt64 = 0
    public var bytes: UInt64 = 0
    public var milliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.UpdateTopicResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .bool(2, "created", \.created), .uint64(3, "messages", \.messages),
        .uint64(4, "bytes", \.bytes), .uint64(5, "milliseconds", \.milliseconds),
    ]
}

/// Appends messages to a topic, in this order and without other messages between them.
public struct PublishRequest: DescribedMessage {
    public var topic = ""
    public var payloads: [[UInt8]] = []
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PublishRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic), .byteStrings(2, "payloads", \.payloads),
        .bytes(15, "transaction", \.transaction),
    ]
}

public struct PublishResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The offset of the first message. The others have the offsets after it.
    public var offset: Int64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PublishResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .int64(2, "offset", \.offset), .bytes(15, "transaction", \.transaction),
    ]
}

/// Commits the position of a named consumer.
public struct CommitRequest: DescribedMessage {
    /// The change of the stored offset.
    public struct Change: ProtobufEnum {
        public let rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        /// Raises the offset. A lower offset changes nothing.
        public static let advance = Self(rawValue: 0)
        /// Sets the offset to the given value, even if that is lower.
        public static let reset = Self(rawValue: 1)
        /// Deletes the consumer.
        public static let forget = Self(rawValue: 2)
        /// Raises the offset, unless the message `first` is committed already. Members that do not know `first` reject this change.
        public static let batch = Self(rawValue: 3)
        public static let definedNumbers: ClosedRange<Int32> = 0...3
    }

    public var topic = ""
    public var consumer = ""
    /// The offset of the first message that the consumer has not processed.
    public var offset: Int64 = 0
    public var change = Change.advance
    /// A fencing token of any lock. A commit with a lower token than the highest so far is rejected.
    public var token: Int64 = 0
    /// With ``Change/batch``: the offset of the first message of the batch.
    public var first: Int64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.CommitRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic), .string(2, "consumer", \.consumer), .int64(3, "offset", \.offset),
        .enumeration(4, "change", "holdfast.v1.CommitRequest.Change", \.change), .int64(5, "token", \.token),
        .int64(7, "first", \.first), .bytes(15, "transaction", \.transaction),
    ]
}

public struct CommitResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The consumer's stored offset.
    public var offset: Int64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.CommitResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .int64(2, "offset", \.offset), .bytes(15, "transaction", \.transaction),
    ]
}

/// Deletes a topic with its messages and consumers.
public struct DeleteTopicRequest: DescribedMessage {
    public var topic = ""
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.DeleteTopicRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic), .bytes(15, "transaction", \.transaction),
    ]
}

public struct DeleteTopicResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.DeleteTopicResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .bytes(15, "transaction", \.transaction),
    ]
}

/// Removes the payload of a message, also from the history of the registries. The message keeps its offset.
public struct EraseMessageRequest: DescribedMessage {
    public var topic = ""
    public var offset: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.EraseMessageRequest"
    public static let fields: MessageFields<Self> = [.string(1, "topic", \.topic), .int64(2, "offset", \.offset)]
}

public struct EraseMessageResponse: DescribedMessage {
    public var header: ResponseHeader?

    public init() {}

    public static let name = "holdfast.v1.EraseMessageResponse"
    public static let fields: MessageFields<Self> = [.header(\.header)]
}

/// holdfast.v1.Topics.
extension AnyMethod {
    static let ofTopics: [AnyMethod] = [
        .topicsConfigure, .topicsPublish, .topicsSubscribe, .topicsCommit, .topicsDescribe, .topicsDelete,
        .topicsUpdate, .topicsErase,
    ]

    public static let topicsConfigure = Method<ConfigureTopicRequest, ConfigureTopicResponse>(
        "/holdfast.v1.Topics/Configure", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let topicsUpdate = Method<UpdateTopicRequest, UpdateTopicResponse>(
        "/holdfast.v1.Topics/Update", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let topicsPublish = Method<PublishRequest, PublishResponse>(
        "/holdfast.v1.Topics/Publish", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let topicsSubscribe = Method<SubscribeRequest, SubscribeResponse>(
        "/holdfast.v1.Topics/Subscribe", .serverStreaming, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let topicsCommit = Method<CommitRequest, CommitResponse>(
        "/holdfast.v1.Topics/Commit", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let topicsDescribe = Method<DescribeTopicsRequest, DescribeTopicsResponse>(
        "/holdfast.v1.Topics/Describe", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: .read)
    public static let topicsErase = Method<EraseMessageRequest, EraseMessageResponse>(
        "/holdfast.v1.Topics/Erase", .unary, json: .standard, page: .none,
        access: .root, effect: .conditionalWrite, needs: .write)
    public static let topicsDelete = Method<DeleteTopicRequest, DeleteTopicResponse>(
        "/holdfast.v1.Topics/Delete", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
}
