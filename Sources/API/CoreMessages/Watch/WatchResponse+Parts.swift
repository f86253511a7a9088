public import Bytes
internal import Protobuf

/// Encodes events once, so that all watches that receive them can share the bytes.
///
/// Protobuf fields may be in any order. So the response of a watch consists of its own fields, followed by the shared events unchanged.
extension WatchResponse {
    /// The encoded field `header`, which can be appended to any number of responses.
    public static func encodedHeader(_ header: ResponseHeader) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendField(1, header)
        return bytes
    }

    /// What a response has besides header and events: the watcher's ID and a flag.
    @inlinable public static var ownBytesMax: Int { 13 }

    /// Writes what precedes the encoded events in a response for one watch.
    public static func encodeFront(header: [UInt8], watchID: Int64, fragment: Bool, to writer: inout ByteWriter) {
        writer.write(header)
        if watchID != 0 {
            writer.write(2 << 3)
            writer.writeVarint(UInt64(bitPattern: watchID))
        }
        if fragment {
            writer.write(7 << 3)
            writer.write(1)
        }
    }

    /// Appends one element of `events`. The bytes can be appended to any number of responses.
    public static func encodeEvent(_ event: Event, to bytes: inout [UInt8]) {
        bytes.appendElement(11, event)
    }

    /// Appends one element of `events` from borrowed memory.
    public static func encodeEvent(
        _ type: Event.EventType, _ current: BorrowedKeyValue, previous: BorrowedKeyValue?, to bytes: inout [UInt8]
    ) {
        bytes.appendMessage(11) { event in
            event.appendField(1, type)
            event.appendMessage(2) { current.encode(to: &$0) }
            if let previous { event.appendMessage(3) { previous.encode(to: &$0) } }
        }
    }
}
