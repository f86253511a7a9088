public import Bytes
public import Protobuf

// Server messages of a Watch.Watch stream.

/// The events of a watch, or a change of its state.
public struct WatchResponse: ProtobufMessage {
    public var header: ResponseHeader?
    /// The ID of the watch; −1 in a response to a progress request, which concerns all watches.
    public var watchID: Int64 = 0
    /// Whether this is the response to a create request.
    public var created = false
    /// Whether the watch has ended. No further response follows for it.
    public var canceled = false
    /// Set if the watch needs revisions that are compacted: the lowest revision from which it can be started again.
    public var compactRevision: Int64 = 0
    /// Why the watch ended, for people and for clients that look for known texts.
    public var cancelReason = ""
    /// Whether the events continue in the next response, because together they were too large.
    public var fragment = false
    public var events: [Event] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil, watchID: Int64 = 0, created: Bool = false, canceled: Bool = false,
        compactRevision: Int64 = 0, cancelReason: String = "", fragment: Bool = false, events: [Event] = []
    ) {
        self.header = header
        self.watchID = watchID
        self.created = created
        self.canceled = canceled
        self.compactRevision = compactRevision
        self.cancelReason = cancelReason
        self.fragment = fragment
        self.events = events
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &header)
            case 2: try reader.read(into: &watchID)
            case 3: try reader.read(into: &created)
            case 4: try reader.read(into: &canceled)
            case 5: try reader.read(into: &compactRevision)
            case 6: try reader.read(into: &cancelReason)
            case 7: try reader.read(into: &fragment)
            case 11: try reader.append(to: &events)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, header)
        bytes.appendField(2, watchID)
        bytes.appendField(3, created)
        bytes.appendField(4, canceled)
        bytes.appendField(5, compactRevision)
        bytes.appendField(6, cancelReason)
        bytes.appendField(7, fragment)
        bytes.appendElements(11, events)
    }
}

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
