public import EtcdAPI
public import Protobuf

// holdfast.v1.Topics: reading.

/// Subscribes to topics. The stream does not end by itself.
public struct SubscribeRequest: DescribedMessage {
    public var topics: [TopicPosition] = []

    public init() {}

    public static let name = "holdfast.v1.SubscribeRequest"
    public static let fields: MessageFields<Self> = [.messages(1, "topics", \.topics)]
}

/// The start position of a subscription in one topic.
public struct TopicPosition: DescribedMessage {
    public var topic = ""
    /// The offset of the first message to receive. 0: the oldest stored message. -1: the next message that is published.
    public var offset: Int64 = 0
    /// Starts at this consumer's committed offset, if it has one.
    public var consumer = ""

    public init() {}

    public static let name = "holdfast.v1.TopicPosition"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic), .int64(2, "offset", \.offset), .string(3, "consumer", \.consumer),
    ]
}

/// Messages, in the order in which they were published.
public struct SubscribeResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var messages: [PublishedMessage] = []

    public init() {}

    public static let name = "holdfast.v1.SubscribeResponse"
    public static let fields: MessageFields<Self> = [.header(\.header), .messages(2, "messages", \.messages)]
}

public struct PublishedMessage: DescribedMessage {
    public var topic = ""
    public var offset: Int64 = 0
    /// The revision, which increases across all topics.
    public var revision: Int64 = 0
    public var payload: [UInt8] = []
    /// The cluster time at which the message was published.
    public var milliseconds: UInt64 = 0
    /// The user who published the message; empty while authentication is off.
    public var user = ""
    /// Whether an operator has erased the message. It has no payload and no user then.
    public var erased = false

    public init() {}

    public static let name = "holdfast.v1.PublishedMessage"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic), .int64(2, "offset", \.offset), .int64(3, "revision", \.revision),
        .bytes(4, "payload", \.payload), .uint64(5, "milliseconds", \.milliseconds), .string(6, "user", \.user),
        .bool(7, "erased", \.erased),
    ]

    /// Appends one element of ``SubscribeResponse/messages`` from borrowed memory, because many messages are sent to many subscribers.
    @inlinable @inline(__always)
    public static func encodeElement(
        topic: [UInt8], offset: Int64, revision: Int64, payload: UnsafeRawBufferPointer, milliseconds: UInt64,
        user: [UInt8], erased: Bool = false, to bytes: inout [UInt8]
    ) {
        bytes.appendMessage(2) { message in
            message.appendField(1, topic)
            message.appendField(2, offset)
            message.appendField(3, revision)
            message.appendField(4, payload)
            message.appendField(5, milliseconds)
            message.appendField(6, user)
            message.appendField(7, erased)
        }
    }
}

/// Requests the state of one topic, or a page of the list of all topics.
public struct DescribeTopicsRequest: DescribedMessage {
    /// Empty for all topics.
    public var topic = ""
    /// For the list: return only topics after this name, up to a thousand.
    public var after = ""

    public init() {}

    public static let name = "holdfast.v1.DescribeTopicsRequest"
    public static let fields: MessageFields<Self> = [.string(1, "topic", \.topic), .string(2, "after", \.after)]
}

public struct DescribeTopicsResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var topics: [TopicDescription] = []
    /// Whether more topics follow the last one.
    public var more = false

    public init() {}

    public static let name = "holdfast.v1.DescribeTopicsResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "topics", \.topics), .bool(3, "more", \.more),
    ]
}

public struct TopicDescription: DescribedMessage {
    public var topic = ""
    /// The offset of the oldest stored message; equal to `next` if there is none.
    public var first: Int64 = 0
    /// The offset of the next message that is published.
    public var next: Int64 = 0
    public var messages: Int64 = 0
    public var bytes: UInt64 = 0
    /// The topic's retention settings.
    public var retention: ConfigureTopicRequest?
    /// Only if a single topic was requested by name.
    public var consumers: [ConsumerPosition] = []
    /// No message of this topic has had a lower offset.
    public var initial: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.TopicDescription"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic), .int64(2, "first", \.first), .int64(3, "next", \.next),
        .int64(4, "messages", \.messages), .uint64(5, "bytes", \.bytes), .message(6, "retention", \.retention),
        .messages(7, "consumers", \.consumers), .int64(8, "initial", \.initial),
    ]
}

/// The committed position of a named consumer.
public struct ConsumerPosition: DescribedMessage {
    public var consumer = ""
    /// The offset of the first message that the consumer has not processed.
    public var offset: Int64 = 0
    /// The highest fencing token that came with a commit.
    public var token: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.ConsumerPosition"
    public static let fields: MessageFields<Self> = [
        .string(1, "consumer", \.consumer), .int64(2, "offset", \.offset), .int64(3, "token", \.token),
    ]
}

/// The payload of a message in the registry journal, the topic `$audit`: one change of a registry. User, time and
/// revision are in the message itself.
public struct AuditRecord: DescribedMessage {
    /// The key that was checked for the caller's permission. All keys in this message lack their common prefix of ten bytes.
    public var subject: [UInt8] = []
    /// The value of `holdfast-request-id`.
    public var requestID = ""
    /// Keys that were written. Lists at most sixteen keys, deleted ones included. Their values are in the history at the message's revision.
    public var put: [[UInt8]] = []
    /// Keys that were deleted; for a deleted range, its first key.
    public var deleted: [[UInt8]] = []

    public init() {}

    public static let name = "holdfast.v1.AuditRecord"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "subject", \.subject), .string(2, "request_id", \.requestID), .byteStrings(3, "put", \.put),
        .byteStrings(4, "deleted", \.deleted),
    ]
}
