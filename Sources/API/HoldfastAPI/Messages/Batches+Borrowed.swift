public import EtcdAPI
public import Protobuf

// Calls and results have functions that take borrowed memory, because every write of the Swift client uses them.

extension BatchRequest {
    public static let callsMax = 256
}

extension BatchCall.Method {
    /// The methods from 1 on. Their calls end soon, and have one response.
    public static let all: [AnyMethod] = [.kvRange, .kvPut, .kvDeleteRange, .kvTxn, .topicsPublish]

    @inlinable @inline(__always)
    public init?(_ method: AnyMethod) {
        guard let place = Self.all.firstIndex(of: method) else { return nil }
        self.init(rawValue: Int32(place + 1))
    }
}

extension BatchCall {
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

extension BatchResult {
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
