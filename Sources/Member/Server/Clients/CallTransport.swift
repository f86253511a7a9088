internal import GRPC
internal import HPACK
internal import HTTP2
internal import LinuxSystem
internal import TLS

/// The protocol side of a ``GRPCSession``: it turns a connection's bytes into calls, and responses into bytes.
///
/// ``DirectTransport`` does that on the caller's thread. ``ThreadedTransport`` stands in for one on a connection
/// thread. Requirements without a comment work as in `ServerConnection`.
protocol CallTransport: AnyObject {
    /// The client's address.
    var peer: SocketAddress { get }
    var certificate: PeerCertificate? { get }
    /// Whether the client uses TLS.
    var isSecure: Bool { get }

    // MARK: Requests

    func poll(_ input: inout UnsafeRawBufferPointer, now: UInt64) -> ServerEvent?
    func progress(of call: CallID) -> (method: Int, begunAt: UInt64)?
    func deadline(of call: CallID) -> UInt64?
    func fields(of call: CallID) -> HeaderList?
    func pause(_ call: CallID)
    func resume(_ call: CallID)

    // MARK: Responses

    /// Sends the only message and status OK, and ends the call. It is never rejected: a response is produced only when there is room.
    func respond(_ call: CallID, _ message: [UInt8], trailing: Metadata?)
    func sendInitialMetadata(_ call: CallID)
    func sendMessage(_ call: CallID, _ message: [UInt8]) -> SendOutcome
    func sendMessages(_ call: CallID, _ batch: MessageBatch) -> SendOutcome
    func finish(_ call: CallID, _ status: Status, trailing: Metadata)
    func sendPlainHead(_ call: CallID, _ fields: HeaderList, endStream: Bool)
    func sendContent(_ call: CallID, _ bytes: [UInt8], isLast: Bool) -> SendOutcome
    func reset(_ call: CallID, _ code: ErrorCode)
    func cutShort(_ call: CallID, _ status: Status, trailing: Metadata)

    // MARK: Backpressure and memory

    var queuedBytes: Int { get }
    /// All bytes of responses that the client has not read, as far as they take the member's memory.
    var unsentBytes: Int { get }
    /// Output that a connection thread has passed to its socket, and that the kernel has not accepted.
    var bytesInOtherThread: Int { get }
    /// The memory of calls and of requests that the session has not taken yet.
    var held: CallMemory { get }
    /// Sets the limit for ``held``.
    func allow(_ memory: CallMemory)
    func queuedBytes(of call: CallID) -> Int
    func queuedBytesBesideLargest() -> Int
    func hasRoom(for call: CallID, messageBytes: Int) -> Bool
    func awaitsWritable(_ call: CallID) -> Bool
    func stalledCalls() -> StalledCalls

    // MARK: The connection

    /// Whether the end of this turn has something to do for the connection.
    var needsFlush: Bool { get }
    /// Passes output to the socket, and returns its size; nil if the socket is congested. Can cause events: poll afterwards.
    func writeOutput(now: UInt64) -> Int?
    /// Whether more output could be written in the next turn, without another event.
    var hasMoreOutput: Bool { get }
    /// Pauses or resumes reading. Closes the connection and returns true if the protocol has finished.
    func endTurn() -> Bool
    func checkDeadlines(now: UInt64)
    func shutDown()
    /// Closes the socket at once, with all that it has not sent.
    func disconnect()
    /// Reports that the connection has ended. All calls are cancelled: poll afterwards. Returns nil if the client has no socket.
    func end(now: UInt64) -> Misuse?
}

extension CallTransport {
    /// Whether a message of any size would be accepted.
    func hasRoom(for call: CallID) -> Bool { hasRoom(for: call, messageBytes: Int(Int32.max)) }
}

/// What a client did wrong on a connection that has ended.
struct Misuse {
    /// It broke the protocol, or exceeded the limits for useless requests.
    var isAbuse = false
    /// How much of the tolerated misuse it has used.
    var percentUsed = 0
}

/// Calls whose clients have accepted none of their responses for a long time.
struct StalledCalls {
    /// How long a call must be stalled before it is ended for the sake of its own connection, or of other connections.
    static let nanosecondsForOwn: UInt64 = 10_000_000_000
    static let nanosecondsForOthers: UInt64 = 120_000_000_000
    /// The stall time, in seconds, while other clients wait for the call's memory.
    static let secondsForMemory = 3

    var forOwn: [CallID] = []
    var forOthers: [CallID] = []
    var forMemory: [CallID] = []
    /// The client has not read from its socket for ``secondsForMemory``.
    var isSocketStalled = false
}

/// Counts the seconds in which a socket has taken nothing of its output.
struct SocketStall {
    private var pendingBytes = 0
    private var seconds = 0

    /// Less pending output is not worth closing a connection.
    static let bytesMin = 16 << 10

    var isStalled: Bool { seconds >= StalledCalls.secondsForMemory }

    /// Call this once a second. If the client reads, the number of pending bytes differs each time.
    mutating func note(pendingBytes now: Int) {
        seconds = now == pendingBytes && now >= Self.bytesMin ? seconds + 1 : 0
        pendingBytes = now
    }
}
