internal import Bytes
internal import HPACK
internal import HTTP2

/// The client side of one gRPC connection over ``HTTP2/Connection``, as a state machine over bytes without I/O.
///
///     start ─► waits for a stream ─► open ─► send … halfClose ─┐
///                    │                │  ◄─ .metadata, .message … ─ .finished(status, reach)
///                    └── deadline, cancel, GOAWAY, connection over ─► .finished
///
/// Every started call ends with exactly one `finished` event, unless its owner cancelled it. Drive the connection like its transport:
/// call ``poll(_:now:)`` with the bytes that were read until it returns nil, and also after all other calls that take `now`.
/// Write ``withOutput(_:)`` once per turn of the event loop. Close the socket when ``isFinished``.
public struct ClientConnection: ~Copyable {
    /// Identifies a method that was registered with ``method(_:)``.
    public struct MethodID: Hashable, Sendable {
        let index: Int
    }

    public let limits: Limits
    /// The maximum number of calls that may wait for a stream, and of their bytes.
    /// Beyond either, ``start(_:metadata:timeoutNanoseconds:now:)`` returns nil.
    public let waitingCallsMax: Int
    public let waitingBytesMax: Int

    var http: HTTP2.Connection
    let authority: String
    let scheme: String
    let userAgent: String
    var methods: [PreparedFields] = []
    var calls: ContiguousArray<ClientCall> = []
    var freeSlots: [Int] = []
    var byNumber = SlotTable()
    var byStream = SlotTable()
    var lastNumber: UInt32 = 0
    /// Calls without a stream, in order. Some of them may have ended.
    var waiting: [CallID] = []
    var waitingBytes = 0
    /// A lower bound for the earliest deadline of all calls.
    var earliestDeadline: UInt64?
    var now: UInt64

    /// Whether the transport's header fields belong to the last event.
    var hasReceived = false
    var piece: DataPiece?
    var lent: MessageBuffer?
    /// The buffer of an earlier message, for the next one. New memory for a large message comes from the kernel, and each of its pages costs a fault.
    var spare: MessageBuffer?
    var events = Queue<ClientEvent>()

    public init(
        authority: String, isSecure: Bool = false, userAgent: String = "holdfast", limits: Limits = Limits(),
        waitingCallsMax: Int = 10_000, waitingBytesMax: Int = 64 << 20, now: UInt64
    ) {
        self.authority = authority
        scheme = isSecure ? "https" : "http"
        self.userAgent = userAgent
        self.limits = limits
        self.waitingCallsMax = waitingCallsMax
        self.waitingBytesMax = waitingBytesMax
        self.now = now
        http = HTTP2.Connection(role: .client, limits: limits.transport, now: now)
    }

    /// Registers a method by its path, `/package.Service/Method`. Call this once per method and connection.
    public mutating func method(_ path: String) -> MethodID {
        methods.append(
            PreparedFields(
                HeaderList([
                    ":method": "POST", ":scheme": scheme, ":path": path, ":authority": authority,
                    "content-type": "application/grpc", "user-agent": userAgent, "te": "trailers",
                ])))
        return MethodID(index: methods.count - 1)
    }

    /// The metadata that came with the last `metadata` or `finished` event; empty if there was none.
    public var received: Metadata { hasReceived ? Metadata(from: http.fields) : Metadata() }

    // MARK: Socket I/O

    public var wantsInput: Bool { http.wantsInput }
    public var isFinished: Bool { http.isFinished }
    public var isOver: Bool { http.isOver }
    public var pendingOutputBytes: Int { http.pendingOutputBytes }
    /// The number of calls that have not ended.
    public var callCount: Int { byNumber.count }
    /// Whether a call that is started now can get a stream, immediately or later.
    public var acceptsCalls: Bool { http.canEverOpen }

    /// Calls `body` with the bytes to write to the socket, which are valid only during the call.
    public func withOutput<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result { http.withOutput(body) }

    /// Records that the socket accepted the first `count` bytes of the output. Can cause events: poll afterwards.
    public mutating func markWritten(_ count: Int, now: UInt64) { http.markWritten(count, now: now) }

    /// Appends all pending output to `bytes` and counts it as written.
    public mutating func takeOutput(into bytes: inout [UInt8], now: UInt64) { http.takeOutput(into: &bytes, now: now) }

    /// Accepts no further calls. The connection ends with its last call.
    public mutating func shutDown() { http.shutDown() }

    /// Reports that the socket was closed or failed. All calls finish with Unavailable: poll afterwards.
    public mutating func socketClosed() {
        // The memory of the input may be invalid at the next poll.
        piece = nil
        http.socketClosed()
    }

    /// The latest time for the next call of ``checkDeadlines(now:)``; nil if there is no deadline.
    public var nextDeadline: UInt64? {
        guard let mine = earliestDeadline else { return http.nextDeadline }
        return min(mine, http.nextDeadline ?? mine)
    }

    /// Handles expired deadlines. Can cause events: poll afterwards, without input.
    public mutating func checkDeadlines(now: UInt64) {
        self.now = now
        http.checkDeadlines(now: now)
        guard let due = earliestDeadline, now >= due else { return }
        earliestDeadline = nil
        for number in byNumber.sortedNumbers {
            guard let slot = byNumber.slot(of: number), let deadline = calls[slot].deadline else { continue }
            if now < deadline {
                earliestDeadline = min(deadline, earliestDeadline ?? deadline)
                continue
            }
            let reach: ClientEvent.Reach = calls[slot].stream == 0 ? .notProcessed : .unknown
            end(slot, resetting: .cancel)
            events.append(
                .finished(CallID(number: number), Status(.deadlineExceeded, "context deadline exceeded"), reach))
        }
    }
}
