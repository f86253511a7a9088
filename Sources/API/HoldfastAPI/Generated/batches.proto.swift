// swift-format-ignore-file
// Generated from Definitions/holdfast/batches.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
public import Protobuf

public struct BatchRequest: DescribedMessage {
    /// At most 256.
    public var calls: [BatchCall] = []

    public init() {}

    public static let name = "holdfast.v1.BatchRequest"
    public static let fields: MessageFields<Self> = [
        .messages(1, "calls", \.calls),
    ]
}

public struct BatchCall: DescribedMessage {
    public var method: BatchCall.Method = .none
    /// The encoded request of that method.
    public var message: [UInt8] = []
    /// The values of holdfast-request-id, holdfast-fence and holdfast-min-revision.
    public var requestID: String = ""
    public var fences: [String] = []
    public var minRevision: UInt64 = 0
    /// The value of history-cursor.
    public var cursor: String = ""

    public init() {}

    public static let name = "holdfast.v1.BatchCall"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "method", "holdfast.v1.BatchCall.Method", \.method),
        .bytes(2, "message", \.message),
        .string(3, "request_id", \.requestID),
        .strings(4, "fences", \.fences),
        .uint64(5, "min_revision", \.minRevision),
        .string(6, "cursor", \.cursor),
    ]
}

extension BatchCall {
    /// Of etcdserverpb.KV, and Topics/Publish.
    public struct Method: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let none = Self(rawValue: 0)
        public static let range = Self(rawValue: 1)
        public static let put = Self(rawValue: 2)
        public static let deleteRange = Self(rawValue: 3)
        public static let txn = Self(rawValue: 4)
        public static let publish = Self(rawValue: 5)

        public static var definedNumbers: ClosedRange<Int32> { 0...5 }
    }
}

public struct BatchResponse: DescribedMessage {
    public var results: [BatchResult] = []

    public init() {}

    public static let name = "holdfast.v1.BatchResponse"
    public static let fields: MessageFields<Self> = [
        .messages(1, "results", \.results),
    ]
}

public struct BatchResult: DescribedMessage {
    /// The position of the call in the request, from 0.
    public var call: UInt32 = 0
    /// The encoded response, if the code is 0.
    public var message: [UInt8] = []
    /// The gRPC status.
    public var code: UInt32 = 0
    public var error: String = ""
    /// The values of the trailers holdfast-outcome, holdfast-replay and grpc-status-details-bin.
    public var outcome: String = ""
    public var replay: String = ""
    public var details: [UInt8] = []
    /// The values of the trailers holdfast-class, holdfast-attempt and holdfast-fence.
    public var errorClass: String = ""
    public var attempt: String = ""
    public var fence: String = ""

    public init() {}

    public static let name = "holdfast.v1.BatchResult"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "call", \.call),
        .bytes(2, "message", \.message),
        .uint32(3, "code", \.code),
        .string(4, "error", \.error),
        .string(5, "outcome", \.outcome),
        .string(6, "replay", \.replay),
        .bytes(7, "details", \.details),
        .string(8, "error_class", \.errorClass),
        .string(9, "attempt", \.attempt),
        .string(10, "fence", \.fence),
    ]
}

/// holdfast.v1.Batches.
extension AnyMethod {
    /// Streams the results in the order in which the calls end, and ends after the last one. If the stream itself fails, the calls without a
    /// result are unknown, unless its trailer says not-applied. That trailer covers only this attempt of each call.
    /// Each of its calls is admitted as if it had come alone.
    public static let batchesSend = Method<BatchRequest, BatchResponse>(
        "/holdfast.v1.Batches/Send", .serverStreaming, json: .none, page: .none,
        access: .byContents, effect: .batch, needs: [])
}

extension APISchema {
    static let messagesBatches: [MessageDescriptor] = [
        BatchRequest.descriptor,
        BatchCall.descriptor,
        BatchResponse.descriptor,
        BatchResult.descriptor,
    ]
}
