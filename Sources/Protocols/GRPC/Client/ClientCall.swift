/// The client's state of one call.
struct ClientCall {
    var number: UInt32
    var method: Int
    /// The stream's number; 0 while the call waits for a stream.
    var stream: UInt32 = 0
    var deadline: UInt64?
    var metadata: Metadata
    var reader = MessageReader()
    /// Whether the owner paused the call, and the number of bytes consumed since then.
    var isPaused = false
    var unannouncedBytes = 0
    /// Messages that wait for a stream. If `isHalfClosed`, the last of them ends the request.
    var waitingMessages: [[UInt8]] = []
    var waitingBytes = 0
    var isHalfClosed = false
}
