public import HTTP2

/// All limits of one gRPC connection, with their units.
///
/// A hostile client can make this side hold at most `callBytesMax` and `unaryBytesReserved` for calls (272 MiB), `assembledBytesMax` for
/// incomplete messages (24 MiB), and the memory described at ``HTTP2/Limits`` (less than 20 MiB and two responses, whose size the owner
/// controls). An owner of many connections limits their total with ``ServerConnection/bytesAllowed``.
public struct Limits: Sendable {
    public var transport = HTTP2.Limits()
    /// The maximum size of a received message. Beyond: ResourceExhausted, before memory is allocated. etcd: 1.5 MiB and 512 KiB.
    public var messageBytesMax = 2 << 20
    /// The maximum size of a sent message, whose length field has four bytes. Beyond: ResourceExhausted, or `.rejected`.
    public var sentMessageBytesMax = Int(Int32.max)
    /// The maximum memory of open calls: ``callBytes`` and the header fields of each. Beyond: ResourceExhausted for a new call.
    /// Enough for about two hundred thousand idle watch streams.
    public var callBytesMax = 256 << 20
    /// Additional memory for calls with one request, so that a client whose streams use up `callBytesMax` can still make the calls that end them.
    public var unaryBytesReserved = 16 << 20
    /// The memory counted for an open call besides its header fields: its state here and, as measured, in the member that serves it.
    public static let callBytes = 1_024
    /// The memory counted for an open request that is not gRPC.
    public var plainRequestBytes = Limits.callBytes
    /// The maximum number of calls whose single request has begun and is not complete.
    /// Beyond: ResourceExhausted for a new call, and the connection is closed if the client continues.
    public var unfinishedCallsMax = 10_000
    /// Memory for messages larger than a stream's window. It is reserved before the client may send the rest of such a message; others wait.
    public var largeMessageBytesMax = 16 << 20
    /// The maximum size of all incomplete messages together. Beyond: ResourceExhausted for the call that exceeded it.
    public var assembledBytesMax = 24 << 20
    /// The time limit for receiving a message (for a unary call: the complete request), in nanoseconds, …
    public var messageNanoseconds: UInt64 = 10_000_000_000
    /// … extended by one second for each this many bytes of the message. Beyond: DeadlineExceeded.
    public var messageBytesPerSecond = 32_768

    public init() {}
}
