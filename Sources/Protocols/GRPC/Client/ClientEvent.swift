public import HTTP2

/// An event of a client connection.
///
/// Message bytes are in the polled input or in the connection, and are valid until the next poll.
public enum ClientEvent {
    /// The server's SETTINGS have arrived: calls are being sent.
    case ready
    /// The response has begun. ``ClientConnection/received`` has its metadata until the next poll.
    case metadata(CallID)
    case message(CallID, UnsafeRawBufferPointer)
    /// The call has ended. ``ClientConnection/received`` has the trailing metadata until the next poll.
    case finished(CallID, Status, Reach)
    /// A call whose send queue was over its limit accepts messages again.
    case writable(CallID)
    /// The server accepts no further calls on this connection. Running calls continue.
    case goAway(ErrorCode)
    /// The connection has ended, and all its calls finished before. Write the remaining output and close the socket.
    case closed(Closure)

    /// Whether the server can have executed a failed call.
    public enum Reach: Sendable {
        /// The server did not process the call. It is safe to retry on another connection, even if it is not idempotent.
        case notProcessed
        /// The server may have executed the call.
        case unknown
    }
}
