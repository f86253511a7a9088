public import HTTP2

/// An event of a server connection. `method` is an index into the ``MethodTable``.
///
/// Message bytes are in the polled input or in the connection, and are valid until the next poll.
public enum ServerEvent {
    /// The single request of a `.unary` or `.serverStreaming` call is complete.
    case request(CallID, method: Int, UnsafeRawBufferPointer)
    /// A `.clientStreaming` call has begun. Its messages follow.
    case call(CallID, method: Int)
    /// A further message of a `.clientStreaming` call.
    case message(CallID, UnsafeRawBufferPointer)
    /// The client sends no more messages on a `.clientStreaming` call.
    case halfClosed(CallID)
    /// A request that is not gRPC has begun; ``ServerConnection/fields(of:)`` returns its header fields. Respond with
    /// ``ServerConnection/sendPlainHead(_:_:endStream:)`` and ``ServerConnection/sendContent(_:_:isLast:)``.
    case plainRequest(CallID, endStream: Bool)
    /// A part of the body of a plain request.
    case content(CallID, UnsafeRawBufferPointer, isLast: Bool)
    /// The client cancelled the call or violated the protocol. No response can reach it. When the work for the call has really ended,
    /// call ``ServerConnection/finish(_:_:trailing:)`` or another method that ends it, to free its slot.
    case cancelled(CallID)
    /// A call whose send queue was over its limit accepts messages again.
    case writable(CallID)
    /// The connection has ended, and all its calls were cancelled before. Write the remaining output and close the socket.
    case closed(Closure)
}
