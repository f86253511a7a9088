internal import Protobuf

/// Encodes a transaction's response in parts, so that large ranges in it need not be collected as messages first.
///
/// The order is the start, then one response for each operation. Each `body` appends the fields of its message.
extension TxnResponse {
    /// Appends the fields before the responses.
    public static func encodeStart(_ header: ResponseHeader, succeeded: Bool, to bytes: inout [UInt8]) {
        bytes.appendElement(1, header)
        bytes.appendField(2, succeeded)
    }

    /// Appends the response of a range. See the `encode…` functions of ``RangeResponse``.
    public static func encodeRange(to bytes: inout [UInt8], _ body: (inout [UInt8]) -> Void) {
        bytes.appendMessage(3) { $0.appendMessage(1, body) }
    }

    /// Appends the response of a put.
    public static func encodePut(_ response: PutResponse, to bytes: inout [UInt8]) {
        bytes.appendMessage(3) { $0.appendElement(2, response) }
    }

    /// Appends the response of a deletion.
    public static func encodeDeleteRange(_ response: DeleteRangeResponse, to bytes: inout [UInt8]) {
        bytes.appendMessage(3) { $0.appendElement(3, response) }
    }

    /// Appends the response of a nested transaction.
    public static func encodeTxn(to bytes: inout [UInt8], _ body: (inout [UInt8]) -> Void) {
        bytes.appendMessage(3) { $0.appendMessage(4, body) }
    }
}
