/// An event of a connection for its owner. Small and free of references, so that polling needs no allocation.
public enum Event {
    /// A request (on a server) or a response, which may be informational (on a client). Its fields are in
    /// ``Connection/fields`` until the next poll.
    case headers(StreamID, endStream: Bool)
    /// A part of the body. The bytes are in the polled input and valid as long as that is. The owner calls
    /// ``Connection/consumed(_:bytes:)`` when it can accept as many more.
    case data(StreamID, UnsafeRawBufferPointer, endStream: Bool)
    /// The trailers of a message, in ``Connection/fields`` until the next poll. They always end the stream's input.
    case trailers(StreamID)
    /// The peer reset the stream, or a stream error ended it. The stream keeps its slot until the owner calls
    /// ``Connection/release(_:)``, so that resets cannot start more work than there are slots.
    case reset(StreamID, ErrorCode)
    /// A stream whose queue was over its limit accepts data again.
    case writable(StreamID)
    /// The peer's first SETTINGS have arrived: its limits are known.
    case ready
    /// The peer processes no stream above this one. Such streams were reset, or will be, with REFUSED_STREAM.
    case goAway(lastStream: StreamID, ErrorCode)
    /// A client may be able to open another stream, because one ended or the peer changed its settings.
    case capacity
    /// The connection has ended. Write the rest of ``Connection/withOutput(_:)``, then close the socket.
    case closed(Closure)
}

/// Why a connection ended.
public struct Closure: Error, Equatable, Sendable {
    public var code: ErrorCode
    /// For the log, and sent to the peer as GOAWAY debug data.
    public var reason: String
}
