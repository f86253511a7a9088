internal import Bytes

/// The server side of an HTTP/1.1 connection, as a state machine: bytes and responses in, requests and bytes out.
///
///     requestLine ─► fields ─► body ─► responding ┬──────────────► requestLine …
///          │            │        │         │      └─► streaming ─┘
///          └────────────┴────────┴─────────┼───────────────┴─────► closed
///                                          └─► upgraded: another protocol follows
///
/// One request is returned at a time. Further requests that the client has sent wait, up to a limit, until that one has its response,
/// so responses are sent in order. A malformed request gets an error response and ends the connection.
public struct HTTP1Connection: ~Copyable {
    /// What to do after an event: write, then handle the request if there is one, then close the connection if `closes` is set.
    public struct Step: Hashable, Sendable {
        public var write: [UInt8] = []
        /// A complete request. Call ``HTTP1Connection/respond(_:date:now:)`` for it.
        public var request: HTTP1Request?
        /// Close once everything is written. Nothing follows.
        public var closes = false
        /// The connection ends because of an invalid or slow request.
        public var isRejection = false
    }

    enum Phase: Hashable {
        case requestLine
        case fields
        case fixedBody(remaining: Int)
        case chunkSize
        case chunkData(remaining: Int)
        case chunkEnd
        case trailers
        case responding
        case streaming
        case upgraded
        case closed
    }

    let limits: HTTP1Limits
    private let rejectionFields: (_ request: HTTP1Request?) -> [HTTP1Field]
    var phase = Phase.requestLine
    /// When the phase began, in monotonic nanoseconds.
    var since: UInt64
    /// Received bytes. Those before `offset` have been processed, those before `scanned` contain no line end.
    var input: [UInt8] = []
    var offset = 0
    var scanned = 0
    /// The request that is being read, or for which there is no response yet.
    var draft = HTTP1Request(method: "", path: "")
    /// Whether `draft` is a request that is being read, and has all its header fields.
    var hasAllFields = false
    var headerBytes = 0
    var fieldCount = 0
    var chunkOverheadBytes = 0
    var skippedEmptyLine = false
    var keepsAlive = true
    /// Set by ``watchForEnd()``. `droppedBytes` counts the bytes that were read only for that.
    var watchesForEnd = false
    var droppedBytes = 0

    /// - Parameters:
    ///   - rejectionFields: added to the response to an invalid, slow or rejected request. Its argument is nil unless
    ///     all its header fields were read.
    ///   - now: monotonic nanoseconds, as in all other calls.
    public init(
        limits: HTTP1Limits = HTTP1Limits(),
        rejectionFields: @escaping (_ request: HTTP1Request?) -> [HTTP1Field] = { _ in [] }, now: UInt64
    ) {
        (self.limits, self.rejectionFields) = (limits, rejectionFields)
        since = now
    }

    /// Whether more bytes are accepted now. If not, stop reading the socket.
    public var wantsBytes: Bool {
        switch phase {
        case .closed: false
        case .responding, .streaming:
            input.count < limits.pipelinedBytesMax
                && (keepsAlive || watchesForEnd && droppedBytes < limits.pipelinedBytesMax)
        case .requestLine, .fields, .fixedBody, .chunkSize, .chunkData, .chunkEnd, .trailers, .upgraded: true
        }
    }

    /// When to call ``expire(now:)`` unless something happens before; nil while the server must respond.
    public var deadline: UInt64? {
        switch phase {
        case .requestLine where input.isEmpty:
            Self.later(since, limits.idleNanoseconds)
        case .requestLine, .fields:
            Self.later(since, limits.headNanoseconds)
        case .fixedBody, .chunkSize, .chunkData, .chunkEnd, .trailers:
            Self.later(since, limits.nanoseconds(forBody: draft.body.count))
        case .responding, .streaming, .upgraded, .closed:
            nil
        }
    }

    /// Processes bytes from the client. Pass at most 64 KiB at a time.
    public mutating func receive(_ bytes: UnsafeRawBufferPointer, now: UInt64) -> Step {
        guard phase != .closed else { return Step(closes: true) }
        guard !bytes.isEmpty else { return Step() }
        // The time of a request starts with its first byte, not with the idle time before it.
        if phase == .requestLine, input.isEmpty { since = now }
        if !isResponding || keepsAlive {
            input.append(contentsOf: bytes)
        } else {
            droppedBytes += bytes.count
        }
        return advance(now: now)
    }

    /// Processes bytes from the client. Pass at most 64 KiB at a time.
    public mutating func receive(_ bytes: [UInt8], now: UInt64) -> Step {
        bytes.withUnsafeBytes { receive($0, now: now) }
    }

    /// The client has finished sending. A request that was returned already still gets its response.
    public mutating func receiveEnd(now: UInt64) -> Step {
        guard isResponding else {
            close()
            return Step(closes: true)
        }
        stopReading()
        return Step()
    }

    /// Whether a request was returned whose response is not complete.
    var isResponding: Bool { phase == .responding || phase == .streaming }

    /// Responds to the request that was returned, and continues with the next.
    ///
    /// - Parameter date: the value of the Date field, or nil for none.
    public mutating func respond(_ response: HTTP1Response, date: String? = nil, now: UInt64) -> Step {
        guard phase != .closed else { return Step(closes: true) }
        invariant(phase == .responding, "a response belongs to a request")
        let persistence: HTTP1Response.Persistence =
            keepsAlive ? (draft.minorVersion == 0 ? .keepExplicitly : .keep) : .close
        return conclude(
            response.serialized(persistence, withoutBody: draft.method == "HEAD", date: date), now: now)
    }

    /// Accepts the protocol change that the request asks for. Returns the response, and the bytes that have arrived after the request.
    /// These and all later ones belong to the new protocol. Do not use this state machine afterwards.
    public mutating func upgrade(_ fields: [HTTP1Field]) -> (write: [UInt8], rest: [UInt8]) {
        invariant(phase == .responding, "a response belongs to a request")
        let rest = input
        stopReading()
        phase = .upgraded
        return (HTTP1Response.head(101, [HTTP1Field("Connection", "Upgrade")] + fields, isLast: false), rest)
    }

    /// Call this at the deadline. An idle connection is closed, and a slow request gets status 408.
    public mutating func expire(now: UInt64) -> Step {
        guard let deadline, deadline <= now else { return Step() }
        if phase == .requestLine, input.isEmpty {
            close()
            return Step(closes: true)
        }
        return reject(HTTP1Error(408, "the request took too long"))
    }

    /// Drops the request that is arriving, and ends the connection with this response to it.
    ///
    /// While an earlier request has no response, the client would take it for that one's. So nothing is written then, and that response is the last.
    ///
    /// - Parameter bytes: what has arrived last and was not processed. Only header fields are read from it.
    public mutating func refuse(_ bytes: UnsafeRawBufferPointer, with response: HTTP1Response) -> Step {
        guard phase != .closed else { return Step(closes: true) }
        guard !isResponding else {
            stopReading()
            return Step()
        }
        readFields(in: bytes)
        return Step(write: close(with: response), closes: true)
    }

    mutating func enter(_ next: Phase, now: UInt64) {
        phase = next
        since = now
    }

    mutating func close() {
        phase = .closed
        // Free the body now, because the socket may stay open for seconds.
        draft.body = []
        input = []
        offset = 0
        scanned = 0
    }

    /// Stops reading: the next response is the last.
    mutating func stopReading() {
        keepsAlive = false
        input = []
        offset = 0
        scanned = 0
    }

    mutating func reject(_ rejection: HTTP1Error) -> Step {
        Step(write: close(with: rejection.response), closes: true, isRejection: true)
    }

    /// Returns the last bytes of the connection: this response to the request that is being read.
    private mutating func close(with response: HTTP1Response) -> [UInt8] {
        close()
        var response = response
        response.fields += rejectionFields(hasAllFields ? draft : nil)
        return response.lastOnConnection
    }

    private static func later(_ time: UInt64, _ span: UInt64) -> UInt64 {
        let (sum, overflow) = time.addingReportingOverflow(span)
        return overflow ? .max : sum
    }
}

/// Responses whose length is not known when they begin: in chunks (RFC 9112 §7.1), or for HTTP/1.0 until the connection ends.
extension HTTP1Connection {
    /// From now on the connection is also read during a response, so that the caller notices when the client disconnects.
    /// Bytes beyond what may wait are dropped.
    public mutating func watchForEnd() { watchesForEnd = true }

    /// Begins the response to the request that was returned.
    public mutating func beginStream(_ status: Int, fields: [HTTP1Field]) -> Step {
        guard phase != .closed else { return Step(closes: true) }
        invariant(phase == .responding, "a response belongs to a request")
        phase = .streaming
        if draft.minorVersion == 0 { stopReading() }
        let framing = draft.minorVersion == 0 ? [] : [HTTP1Field("Transfer-Encoding", "chunked")]
        var step = Step()
        step.write = HTTP1Response.head(status, fields + framing, isLast: !keepsAlive)
        return step
    }

    /// Writes a part of the response. An empty one has no effect.
    public mutating func write(_ piece: [UInt8]) -> Step {
        guard phase == .streaming else { return Step(closes: phase == .closed) }
        guard !piece.isEmpty else { return Step() }
        var step = Step()
        if draft.minorVersion == 0 {
            step.write = piece
        } else {
            step.write = Array(String(piece.count, radix: 16).utf8) + [0x0D, 0x0A] + piece + [0x0D, 0x0A]
        }
        return step
    }

    /// Completes the response, and continues with the next request.
    public mutating func endStream(now: UInt64) -> Step {
        guard phase == .streaming else { return Step(closes: phase == .closed) }
        let end = draft.minorVersion == 0 ? [] : Array("0\r\n\r\n".utf8)
        return conclude(end, now: now)
    }

    /// Called after the last byte of a response.
    mutating func conclude(_ bytes: [UInt8], now: UInt64) -> Step {
        guard keepsAlive else {
            close()
            return Step(write: bytes, closes: true)
        }
        watchesForEnd = false
        enter(.requestLine, now: now)
        let next = advance(now: now)
        return Step(
            write: bytes + next.write, request: next.request, closes: next.closes, isRejection: next.isRejection)
    }
}
