public import EtcdAPI
public import Protobuf

// holdfast.v1.Batches. Calls and results also have functions that take borrowed memory, because every write of the Swift client uses them.

public struct BatchRequest: DescribedMessage {
    public static let callsMax = 256

    public var calls: [BatchCall] = []

    public init() {}

    public static let name = "holdfast.v1.BatchRequest"
    public static let fields: MessageFields<Self> = [.messages(1, "calls", \.calls)]
}

public struct BatchCall: DescribedMessage {
    public struct Method: ProtobufEnum {
        public let rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let definedNumbers: ClosedRange<Int32> = 0...5

        /// The methods from 1 on. Their calls end soon, and have one response.
        public static let all: [AnyMethod] = [.kvRange, .kvPut, .kvDeleteRange, .kvTxn, .topicsPublish]

        @inlinable @inline(__always)
        public init?(_ method: AnyMethod) {
            guard let place = Self.all.firstIndex(of: method) else { return nil }
            rawValue = Int32(place + 1)
        }
    }

    public var method = Method(rawValue: 0)
    public var message: [UInt8] = []
    public var requestID = ""
    public var fences: [String] = []
    public var minRevision: UInt64 = 0
    public var cursor = ""

    public init() {}

    public static let name = "holdfast.v1.BatchCall"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "method", "holdfast.v1.BatchCall.Method", \.method), .bytes(2, "message", \.message),
        .string(3, "request_id", \.requestID), .strings(4, "fences", \.fences),
        .uint64(5, "min_revision", \.minRevision), .string(6, "cursor", \.cursor),
    ]

    /// Appends one element of ``BatchRequest/calls``.
    @inlinable @inline(__always)
    public static func encodeElement(
        _ method: Method, _ message: [UInt8], requestID: String, fences: [String], minRevision: UInt64,
        cursor: String = "", to bytes: inout [UInt8]
    ) {
        bytes.appendMessage(1) { call in
            call.appendField(1, Int64(method.rawValue))
            call.appendField(2, message)
            call.appendField(3, requestID)
            if !fences.isEmpty { call.appendElements(4, fences) }
            call.appendField(5, minRevision)
            call.appendField(6, cursor)
        }
    }

    /// A call whose message and request ID are parts of the request.
    public struct Borrowed {
        public var method: Method
        public var message: UnsafeRawBufferPointer
        public var requestID: UnsafeRawBufferPointer
        public var fences: [[UInt8]]
        public var minRevision: UInt64
        public var cursor: UnsafeRawBufferPointer

        @inlinable @inline(__always)
        public init(_ bytes: UnsafeRawBufferPointer) throws(ProtobufError) {
            (method, message) = (Method(rawValue: 0), UnsafeRawBufferPointer(start: nil, count: 0))
            (requestID, fences, minRevision) = (UnsafeRawBufferPointer(start: nil, count: 0), [], 0)
            cursor = UnsafeRawBufferPointer(start: nil, count: 0)
            var reader = ProtobufReader(bytes, limits: ProtobufLimits(elementsMax: 64))
            while let number = try reader.nextField() {
                switch number {
                case 1: try reader.read(into: &method)
                case 2: message = try reader.readSlice() ?? message
                case 3: requestID = try reader.readSlice() ?? requestID
                case 4: try reader.append(to: &fences)
                case 5: try reader.read(into: &minRevision)
                case 6: cursor = try reader.readSlice() ?? cursor
                default: try reader.skipField()
                }
            }
        }
    }
}

public struct BatchResponse: DescribedMessage {
    public var results: [BatchResult] = []

    public init() {}

    public static let name = "holdfast.v1.BatchResponse"
    public static let fields: MessageFields<Self> = [.messages(1, "results", \.results)]
}

public struct BatchResult: DescribedMessage {
    public var call: UInt32 = 0
    public var message: [UInt8] = []
    public var code: UInt32 = 0
    public var error = ""
    public var outcome = ""
    public var replay = ""
    public var details: [UInt8] = []
    public var errorClass = ""
    public var attempt = ""
    public var fence = ""

    public init() {}

    public static let name = "holdfast.v1.BatchResult"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "call", \.call), .bytes(2, "message", \.message), .uint32(3, "code", \.code),
        .string(4, "error", \.error), .string(5, "outcome", \.outcome), .string(6, "replay", \.replay),
        .bytes(7, "details", \.details), .string(8, "error_class", \.errorClass), .string(9, "attempt", \.attempt),
        .string(10, "fence", \.fence),
    ]

    /// Appends the result of a call that was executed and has succeeded, as one element of ``BatchResponse/results``.
    @inlinable @inline(__always)
    public static func encodeElement(call: UInt32, message: [UInt8], to bytes: inout [UInt8]) {
        bytes.appendMessage(1) { result in
            result.appendField(1, call)
            result.appendField(2, message)
        }
    }

    /// The call and the message of such a result; nil if it has other fields.
    @inlinable @inline(__always)
    public static func success(in bytes: UnsafeRawBufferPointer) throws(ProtobufError) -> (
        call: UInt32, message: [UInt8]
    )? {
        var (call, message) = (UInt32(0), [UInt8]())
        var reader = ProtobufReader(bytes, limits: .response)
        while let number = try reader.nextField() {
            switch number {
            case 1: try reader.read(into: &call)
            case 2: try reader.read(into: &message)
            default: return nil
            }
        }
        return (call, message)
    }
}

extension UnsafeRawBufferPointer {
    /// Calls `body` with each call of this ``BatchRequest``, or each result of this ``BatchResponse``.
    @inlinable @inline(__always)
    public func forEachBatchElement(_ body: (UnsafeRawBufferPointer) throws(ProtobufError) -> Void)
        throws(ProtobufError)
    {
        var reader = ProtobufReader(self, limits: .response)
        while let number = try reader.nextField() {
            if number != 1 { try reader.skipField() } else if let element = try reader.readSlice() { try body(element) }
        }
    }
}

/// holdfast.v1.Batches.
extension AnyMethod {
    static let ofBatches: [AnyMethod] = [.batchesSend]

    /// Each of its calls is admitted as if it had come alone.
    public static let batchesSend = Method<BatchRequest, BatchResponse>(
        "/holdfast.v1.Batches/Send", .serverStreaming, json: .none, page: .none,
        access: .byContents, effect: .batch, needs: [])
}
