/// A stream that is neither idle nor closed (RFC 9113 §5.1), or closed but not yet released.
///
///     open ── END_STREAM received ──► half-closed (remote): remoteClosed
///       │
///       └──── END_STREAM queued ────► half-closed (local): localClosed, and endWritten once it is in the output
///
/// When both sides are closed, the stream leaves the table. After a reset (`wasReset`) it stays there until the owner releases it.
///
/// A connection may have a hundred thousand streams, most of them idle. State that only a few of them need is therefore stored elsewhere.
struct Stream {
    var number: UInt32
    /// The index of the stream's queue in ``Connection/queues``; -1 while no data waits.
    var queue: Int32 = -1
    /// The value of ``Connection/outputRound`` when the first response headers were written; 0 before that.
    var respondedIn: UInt32 = 0
    var remoteClosed = false
    var localClosed = false
    var endWritten = false
    var wasReset = false
    /// Whether the final (not informational) headers of the message have arrived.
    var hasFinalHeaders = false
    /// Whether the owner waits for a `writable` event.
    var isCongested = false
    /// Whether the stream is in ``Connection/line``.
    var isInLine = false
    /// The send window as a difference from the peer's initial window, which can change for all streams at once (§6.9.2).
    /// Usually negative.
    var sendBalance = 0
    /// The number of bytes that the peer may still send.
    var receiveWindow: Int
    /// The number of bytes that the owner has consumed and this side has not credited to the window yet.
    var uncredited = 0
    /// The number of body octets still to come according to content-length; -1 without content-length.
    var contentRemaining = -1
    var openedAt: UInt64
}
