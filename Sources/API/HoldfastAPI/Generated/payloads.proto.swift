// swift-format-ignore-file
// Generated from Definitions/holdfast/payloads.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
internal import Protobuf

/// The payload of a message in the topic $audit, which records changes of the registries.
public struct AuditRecord: DescribedMessage {
    /// The key that was checked for the caller's permission. All keys in this message lack their common prefix of ten bytes.
    public var subject: [UInt8] = []
    /// The value of holdfast-request-id.
    public var requestID: String = ""
    /// Keys that were written. Lists at most 16 keys, deleted ones included. Their values are in the history at the message's revision.
    public var put: [[UInt8]] = []
    /// Keys that were deleted; for a deleted range, its first key.
    public var deleted: [[UInt8]] = []

    public init() {}

    public static let name = "holdfast.v1.AuditRecord"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "subject", \.subject),
        .string(2, "request_id", \.requestID),
        .byteStrings(3, "put", \.put),
        .byteStrings(4, "deleted", \.deleted),
    ]
}

/// The payload of a message with the outcome of claim changes. Outcomes are published in log order.
public struct ClaimsOutcome: DescribedMessage {
    /// The value of holdfast-request-id.
    public var requestID: String = ""
    /// The claims after the changes, in the order of the changes. Empty if they were rejected.
    public var claims: [ClaimMessage] = []
    /// All conflicts.
    public var rejections: [ClaimRejection] = []

    public init() {}

    public static let name = "holdfast.v1.ClaimsOutcome"
    public static let fields: MessageFields<Self> = [
        .string(1, "request_id", \.requestID),
        .messages(2, "claims", \.claims),
        .messages(3, "refusals", \.rejections),
    ]
}

/// Why one change was rejected. All changes of the request are then rejected.
public struct ClaimRejection: DescribedMessage {
    /// For example TAKEN.
    public var code: String = ""
    public var reason: String = ""
    /// The number of the rejected change, counted from 1.
    public var change: UInt32 = 0
    /// The value that the reason refers to, such as the revision at which the value was claimed, or the limit.
    public var current: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.ClaimRefusal"
    public static let fields: MessageFields<Self> = [
        .string(1, "code", \.code),
        .string(2, "reason", \.reason),
        .uint32(3, "change", \.change),
        .int64(4, "current", \.current),
    ]
}

extension APISchema {
    static let messagesPayloads: [MessageDescriptor] = [
        AuditRecord.descriptor,
        ClaimsOutcome.descriptor,
        ClaimRejection.descriptor,
    ]
}
