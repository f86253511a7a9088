public import Protobuf

// KV.Txn.

/// Executes one of two lists of operations, depending on whether all comparisons hold. Atomic, at one revision.
public struct TxnRequest: ProtobufMessage {
    /// The comparisons, which must all hold. An empty list holds.
    public var compares: [Compare] = []
    /// The operations to execute if all comparisons hold.
    public var success: [RequestOp] = []
    /// The operations to execute if any comparison fails.
    public var failure: [RequestOp] = []

    public init() {}

    public init(compares: [Compare] = [], success: [RequestOp] = [], failure: [RequestOp] = []) {
        self.compares = compares
        self.success = success
        self.failure = failure
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.append(to: &compares)
            case 2: try reader.append(to: &success)
            case 3: try reader.append(to: &failure)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendElements(1, compares)
        bytes.appendElements(2, success)
        bytes.appendElements(3, failure)
    }
}

/// Which list was executed, with one response for each of its operations.
public struct TxnResponse: ProtobufMessage {
    public var header: ResponseHeader?
    public var succeeded = false
    public var responses: [ResponseOp] = []

    public init() {}

    public init(header: ResponseHeader? = nil, succeeded: Bool = false, responses: [ResponseOp] = []) {
        self.header = header
        self.succeeded = succeeded
        self.responses = responses
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &header)
            case 2: try reader.read(into: &succeeded)
            case 3: try reader.append(to: &responses)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, header)
        bytes.appendField(2, succeeded)
        bytes.appendElements(3, responses)
    }
}
