internal import HPACK

/// The server's state of one call. Slots are reused, together with the memory of their header list.
struct ServerCall {
    var number: UInt32 = 0
    var method = 0
    var kind = MethodTable.Kind.unary
    var fields = HeaderList()
    /// The memory that this call adds to ``ServerConnection/callBytes``.
    var bytes = 0
    var deadline: UInt64?
    /// Whether this is a plain HTTP/2 request, not gRPC.
    var isPlain = false
    /// The index of the messages' encoding in ``Decompression/encodings``; nil if they are not compressed or the encoding is unknown.
    var encoding: Int?
    /// The time at which the headers were read.
    var begunAt: UInt64 = 0
    var reader = MessageReader()
    /// The only request message of a call, complete but still waiting for END_STREAM.
    var request: MessageBuffer?
    var hasRequest = false
    var isCancelled = false
    var headersSent = false
    var isHalfClosed = false
    /// Whether the owner paused the call.
    var isPaused = false
    /// The number of bytes consumed while the call is paused.
    var unannouncedBytes = 0
    /// The memory for large messages that is reserved for this call, in bytes.
    var reservedBytes = 0
    var waitsForRoom = false
    /// The deadline for the message that is being received; 0 while there is none.
    var messageDeadline: UInt64 = 0

    mutating func begin(number: UInt32, method: Int, kind: MethodTable.Kind, deadline: UInt64?, now: UInt64) {
        self.number = number
        begunAt = now
        self.method = method
        self.kind = kind
        isPlain = false
        encoding = nil
        self.deadline = deadline
        reader = MessageReader()
        request = nil
        hasRequest = false
        isCancelled = false
        headersSent = false
        isHalfClosed = false
        isPaused = false
        unannouncedBytes = 0
        reservedBytes = 0
        waitsForRoom = false
        messageDeadline = 0
    }
}
