public import EtcdAPI

// holdfast.v1.Unique: outcomes that are published to a topic, and sequences of numbers

/// The payload of a message with the outcome of claim changes.
public struct ClaimsOutcome: DescribedMessage {
    /// The value of `holdfast-request-id`.
    public var requestID = ""
    /// The claims after the changes, in the order of the changes. Empty if they were rejected.
    public var claims: [ClaimMessage] = []
    public var rejections: [ClaimRejection] = []

    public init() {}

    public static let name = "holdfast.v1.ClaimsOutcome"
    public static let fields: MessageFields<Self> = [
        .string(1, "request_id", \.requestID), .messages(2, "claims", \.claims), .messages(3, "refusals", \.rejections),
    ]
}

/// Why one change was rejected. All changes of the request are then rejected.
public struct ClaimRejection: DescribedMessage {
    public var code = ""
    public var reason = ""
    /// The number of the rejected change, counted from 1.
    public var change: UInt32 = 0
    public var current: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.ClaimRefusal"
    public static let fields: MessageFields<Self> = [
        .string(1, "code", \.code), .string(2, "reason", \.reason), .uint32(3, "change", \.change),
        .int64(4, "current", \.current),
    ]
}

/// Allocates unique numbers of a sequence.
public struct AllocateRequest: DescribedMessage {
    public var sequence = ""
    /// How many numbers to allocate; 0 for one.
    public var count: UInt64 = 0
    /// An encoded ``TxnRequest``. It is executed atomically with the request.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.AllocateRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "sequence", \.sequence), .uint64(2, "count", \.count), .bytes(15, "transaction", \.transaction),
    ]
}

public struct AllocateResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The first allocated number. The others follow it without gaps.
    public var first: UInt64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.AllocateResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .uint64(2, "first", \.first), .bytes(15, "transaction", \.transaction),
    ]
}
