public import Protobuf

extension PublishedMessage {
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
