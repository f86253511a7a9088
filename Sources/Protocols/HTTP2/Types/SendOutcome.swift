/// The result of sending something on a connection.
public enum SendOutcome: Equatable, Sendable {
    /// Written to the output, or queued while the queue still has room.
    case accepted
    /// Queued, but the stream's queue is now over its limit: send no more before ``Event/writable(_:)``.
    case congested
    /// Not accepted, because the queues are over their limit.
    case rejected
    /// Dropped: the stream is closed or was reset, or the connection has ended.
    case gone
}
