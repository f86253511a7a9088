internal import Protobuf

/// Encodes a range response in parts, for ranges that are too large to be collected as messages first.
///
/// The order is header, keys, end. The bytes are those of a ``RangeResponse`` with the same fields.
extension RangeResponse {
    /// Appends the header, which comes first.
    public static func encodeHeader(_ header: ResponseHeader, to bytes: inout [UInt8]) {
        bytes.appendElement(1, header)
    }

    /// Appends one element of `kvs`, or of another field with keys and values.
    public static func encodeElement(_ element: BorrowedKeyValue, field: Int = 2, to bytes: inout [UInt8]) {
        bytes.appendMessage(field) { element.encode(to: &$0) }
    }

    /// Appends one element of `kvs`.
    public static func encodeElement(_ element: KeyValue, to bytes: inout [UInt8]) {
        bytes.appendElement(2, element)
    }

    /// Appends the fields that follow the keys.
    public static func encodeEnd(more: Bool, count: Int64, to bytes: inout [UInt8]) {
        bytes.appendField(3, more)
        bytes.appendField(4, count)
    }
}
