internal import Bytes
public import HPACK
internal import HTTP2

/// The server side of one gRPC connection over ``HTTP2/Connection``, as a state machine over bytes without I/O.
///
///     HEADERS ─► checked, method found ─┬─ one request:  DATA … END_STREAM ─► .request ─► respond │ sendMessage … finish
///                                       └─ streaming: .call ─► DATA ─► .message … ─► .halfClosed ─► … finish
///     RST_STREAM, connection over, protocol violation: .cancelled ─► finish (frees the slot)
///
/// Drive the connection like its transport: call ``poll(_:now:)`` with the bytes that were read until it returns nil, and also after
/// ``markWritten(_:now:)`` and ``checkDeadlines(now:)``. Write ``withOutput(_:)`` once per turn of the event loop. Read the socket only while
/// ``wantsInput``. Close it when ``isFinished``. The memory of the input must stay valid until ``poll(_:now:)`` has returned nil.
public struct ServerConnection: ~Copyable {
    public typealias RejectionTrailers = (_ request: HeaderList, StatusCode, _ isTooLarge: Bool) -> Metadata

    public let methods: MethodTable
    public let limits: Limits
    let rejectionTrailers: RejectionTrailers
    let decompression: Decompression
    /// Whether requests that are not gRPC are passed to the owner instead of rejected here.
    let servesPlainHTTP: Bool

    var http: HTTP2.Connection
    var table = SlotTable()
    var calls: ContiguousArray<ServerCall> = []
    var freeSlots: [Int] = []
    var now: UInt64

    /// The unread rest of a DATA event that contains several messages.
    var piece: DataPiece?
    /// Keeps the memory of the last event's message alive, if that is not in the input.
    var lent: MessageBuffer?
    var events = Queue<ServerEvent>()

    /// The bytes of incomplete messages, the memory reserved for large ones, and the calls that wait for such memory.
    public internal(set) var heldBytes = 0
    var reservedBytes = 0
    var waiting: [CallID] = []
    /// The number of calls with a message deadline, and their numbers. `receiving` may also contain calls without one.
    var receivingCalls = 0
    var receiving: [UInt32] = []
    /// The memory that open calls use, in bytes.
    public internal(set) var callBytes = 0
    /// The part of it for calls with one request, and requests that are not gRPC.
    var unaryBytes = 0
    /// The memory that the owner allows for the calls of this connection, in bytes. Responses that wait may take as
    /// much again before new calls are rejected.
    public var bytesAllowed = Int.max {
        didSet { http.queueMemoryAllowed = max(bytesAllowed, 1) }
    }
    /// The memory that the owner allows for incomplete messages, in bytes.
    public var arrivingBytesAllowed = Int.max
    var checkedAt: UInt64

    var responseHeaders: PreparedFields
    var okTrailers: PreparedFields

    /// - Parameters:
    ///   - decompression: decompresses requests.
    ///   - rejectionTrailers: metadata that is added to the status of a call that ends before the owner has received its request.
    ///   - servesPlainHTTP: whether requests that are not gRPC are passed to the owner as ``ServerEvent/plainRequest(_:endStream:)``.
    public init(
        methods: MethodTable, limits: Limits = Limits(), decompression: Decompression = .none,
        rejectionTrailers: @escaping RejectionTrailers = { _, _, _ in Metadata() },
        servesPlainHTTP: Bool = false, now: UInt64
    ) {
        self.decompression = decompression
        self.servesPlainHTTP = servesPlainHTTP
        self.methods = methods
        self.rejectionTrailers = rejectionTrailers
        self.limits = limits
        self.now = now
        checkedAt = now
        http = HTTP2.Connection(role: .server, limits: limits.transport, now: now)
        responseHeaders = PreparedFields(ServerConnection.responseFields)
        okTrailers = PreparedFields(HeaderList(["grpc-status": "0"]))
    }

    static var responseFields: HeaderList { HeaderList([":status": "200", "content-type": "application/grpc"]) }

    // MARK: Socket I/O

    public var wantsInput: Bool { http.wantsInput }
    public var isFinished: Bool { http.isFinished }
    public var isOver: Bool { http.isOver }
    public var pendingOutputBytes: Int { http.pendingOutputBytes }

    /// The number of response bytes of all calls that wait for the client's flow-control windows.
    public var queuedBytes: Int { http.queuedBytes }

    /// See ``HTTP2/Connection/tolerancePercentUsed(now:)``.
    public func tolerancePercentUsed(now: UInt64) -> Int { http.tolerancePercentUsed(now: now) }

    /// Calls `body` with the bytes to write to the socket, which are valid only during the call.
    public func withOutput<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result { http.withOutput(body) }

    /// Records that the socket accepted the first `count` bytes of the output. Can cause events: poll afterwards.
    public mutating func markWritten(_ count: Int, now: UInt64) { http.markWritten(count, now: now) }

    /// Appends all pending output to `bytes` and counts it as written.
    public mutating func takeOutput(into bytes: inout [UInt8], now: UInt64) { http.takeOutput(into: &bytes, now: now) }

    /// Shuts the connection down gracefully: running calls finish; the client must start new ones on another connection.
    public mutating func shutDown() { http.shutDown() }

    /// Reports that the socket was closed or failed. All calls are cancelled: poll afterwards.
    public mutating func socketClosed() {
        // The memory of the input may be invalid at the next poll.
        piece = nil
        http.socketClosed()
    }

    /// The latest time for the next call of ``checkDeadlines(now:)``; nil if there is no deadline.
    public var nextDeadline: UInt64? {
        guard receivingCalls > 0 else { return http.nextDeadline }
        let mine = checkedAt &+ 1_000_000_000
        return min(mine, http.nextDeadline ?? mine)
    }

    // MARK: Calls

    /// The number of calls that have not ended, including cancelled ones for which the owner has not called `finish` yet.
    public var callCount: Int { table.count }

    /// The header fields of the request: all of them for a call with one request, otherwise only its metadata. Cheap, because memory is shared.
    public func fields(of call: CallID) -> HeaderList? { table.slot(of: call.number).map { calls[$0].fields } }

    public func metadata(of call: CallID) -> Metadata? { fields(of: call).map { Metadata(from: $0) } }

    /// The client's deadline for the call, on the clock of `now`; nil if it has none.
    public func deadline(of call: CallID) -> UInt64? {
        table.slot(of: call.number).flatMap { calls[$0].deadline }
    }

    /// The method of a gRPC call that has not ended, and the time at which the call began, on the clock of `now`.
    public func progress(of call: CallID) -> (method: Int, begunAt: UInt64)? {
        guard let slot = table.slot(of: call.number), !calls[slot].isPlain else { return nil }
        return (calls[slot].method, calls[slot].begunAt)
    }

    /// Whether a message of at most `messageBytes` would be accepted for this call now, either written at once or queued.
    public mutating func hasRoom(for call: CallID, messageBytes: Int = Int(Int32.max)) -> Bool {
        http.hasRoom(for: call.stream, bytes: 5 &+ messageBytes)
    }

    /// Requests ``ServerEvent/writable(_:)`` for when the call's send queue is empty. Returns false if it is empty already.
    public mutating func awaitsWritable(_ call: CallID) -> Bool { http.awaitsWritable(call.stream) }

    /// The number of bytes that wait for the client's flow-control windows, without the call that has the most.
    public mutating func queuedBytesBesideLargest() -> Int { http.queuedBytesBesideLargest() }

    /// The calls whose queued response data the client has not accepted any of for this long.
    public func callsStalled(for nanoseconds: UInt64) -> [CallID] {
        http.streamsStalled(for: nanoseconds).map { CallID(number: $0.number) }
    }

    /// The number of bytes of this call that wait for the client's flow-control window or the socket.
    public func queuedBytes(of call: CallID) -> Int { http.queuedBytes(of: call.stream) }
}
