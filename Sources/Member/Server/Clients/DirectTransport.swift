internal import GRPC
internal import HPACK
internal import HTTP2
internal import HoldfastAPI
internal import LinuxSystem
internal import Reactor
internal import Services
internal import TLS

/// gRPC over a socket or a JSON link of the caller's event loop.
final class DirectTransport: CallTransport {
    private let carrier: SessionCarrier
    private var server: ServerConnection
    private var isReadingPaused = false
    private var wasAbused = false
    /// Whether messages of streams are rejected while too many wait. If not, the owner has decided that already.
    private let rejectsMessages: Bool
    private var stall = SocketStall()
    /// Stops reading at the end of the turn, because the owner has too many requests that it has not passed on.
    var isOwnerBehind = false

    init(_ carrier: SessionCarrier, methods: MethodTable, limits: GRPC.Limits, now: UInt64) {
        self.carrier = carrier
        var limits = limits
        limits.transport.outputBytesKept = min(limits.transport.outputBytesKept, carrier.outputBytesKept)
        (rejectsMessages, limits.transport.rejectsData) = (limits.transport.rejectsData, false)
        server = ServerConnection(
            methods: methods, limits: limits, decompression: .system, rejectionTrailers: Self.trailers,
            servesPlainHTTP: true, now: now)
    }

    /// Trailers for errors of requests that never arrived completely. Another attempt with the same request ID may have
    /// arrived.
    private static func trailers(of request: HeaderList, _ code: StatusCode, isTooLarge: Bool) -> Metadata {
        let errorClass: ErrorClass =
            switch code {
            case .resourceExhausted: isTooLarge ? .tooLarge : .wait
            case .unimplemented: .featureLevel
            case .internal: .giveUp
            default: ErrorClass(statusCode: code.rawValue)
            }
        var error = RequestError(code, "", errorClass)
        if request.requestID != .absent { (error.rejectsAttempt, error.outcome) = (true, .unknown) }
        return Metadata(error)
    }

    var peer: SocketAddress { carrier.peer }

    /// Nil for calls of the JSON API, because they arrived over HTTP.
    var certificate: PeerCertificate? {
        if case .socket(let connection) = carrier { connection.peerCertificate } else { nil }
    }

    var isSecure: Bool {
        if case .socket(let connection) = carrier { connection.isSecure } else { false }
    }

    // MARK: Requests

    func poll(_ input: inout UnsafeRawBufferPointer, now: UInt64) -> ServerEvent? {
        let event = server.poll(&input, now: now)
        if case .closed(let closure) = event { wasAbused = closure.code != .noError }
        return event
    }

    func progress(of call: CallID) -> (method: Int, begunAt: UInt64)? { server.progress(of: call) }
    func deadline(of call: CallID) -> UInt64? { server.deadline(of: call) }
    func fields(of call: CallID) -> HeaderList? { server.fields(of: call) }
    func pause(_ call: CallID) { server.pause(call) }
    func resume(_ call: CallID) { server.resume(call) }

    // MARK: Responses

    func respond(_ call: CallID, _ message: [UInt8], trailing: Metadata?) {
        guard let trailing else { return server.respond(call, message) }
        server.sendMessage(call, message)
        server.finish(call, .ok, trailing: trailing)
    }

    func respond(_ call: CallID, _ message: UnsafeRawBufferPointer) { server.respond(call, message) }
    func sendInitialMetadata(_ call: CallID) { server.sendInitialMetadata(call) }
    func sendMessage(_ call: CallID, _ message: [UInt8]) -> SendOutcome {
        !rejectsMessages || server.hasRoom(for: call, messageBytes: message.count)
            ? server.sendMessage(call, message) : .rejected
    }
    func sendMessages(_ call: CallID, _ batch: MessageBatch) -> SendOutcome {
        !rejectsMessages || server.hasRoom(for: call, messageBytes: batch.bytes.count)
            ? server.sendMessages(call, batch) : .rejected
    }
    func finish(_ call: CallID, _ status: Status, trailing: Metadata) {
        server.finish(call, status, trailing: trailing)
    }

    func sendPlainHead(_ call: CallID, _ fields: HeaderList, endStream: Bool) {
        server.sendPlainHead(call, fields, endStream: endStream)
    }

    func sendContent(_ call: CallID, _ bytes: [UInt8], isLast: Bool) -> SendOutcome {
        server.sendContent(call, bytes, isLast: isLast)
    }

    func reset(_ call: CallID, _ code: ErrorCode) { server.reset(call, code) }

    func cutShort(_ call: CallID, _ status: Status, trailing: Metadata) {
        server.cutShort(call, status, trailing: trailing)
    }

    // MARK: Backpressure and memory

    var queuedBytes: Int { server.queuedBytes }
    var unsentBytes: Int { server.queuedBytes + server.pendingOutputBytes + carrier.ownedBytes }
    var bytesInOtherThread: Int { 0 }
    var held: CallMemory { CallMemory(calls: server.callBytes, arriving: server.heldBytes) }
    func allow(_ memory: CallMemory) {
        (server.bytesAllowed, server.arrivingBytesAllowed) = (memory.calls, memory.arriving)
    }
    func queuedBytes(of call: CallID) -> Int { server.queuedBytes(of: call) }
    func queuedBytesBesideLargest() -> Int { server.queuedBytesBesideLargest() }
    func hasRoom(for call: CallID, messageBytes: Int) -> Bool { server.hasRoom(for: call, messageBytes: messageBytes) }
    func awaitsWritable(_ call: CallID) -> Bool { server.awaitsWritable(call) }

    func stalledCalls() -> StalledCalls {
        StalledCalls(
            forOwn: server.callsStalled(for: StalledCalls.nanosecondsForOwn),
            forOthers: server.callsStalled(for: StalledCalls.nanosecondsForOthers),
            forMemory: server.callsStalled(for: UInt64(StalledCalls.secondsForMemory) * 1_000_000_000 - 500_000_000),
            isSocketStalled: stall.isStalled)
    }

    // MARK: The connection

    var needsFlush: Bool { server.pendingOutputBytes > 0 || server.isFinished || mustPause != isReadingPaused }

    private var mustPause: Bool { !server.wantsInput || isOwnerBehind }

    func writeOutput(now: UInt64) -> Int? {
        guard !carrier.isCongested else { return nil }
        let bytes = server.pendingOutputBytes
        if bytes > 0 { stall = SocketStall() }
        carrier.withOutput { server.takeOutput(into: &$0, now: now) }
        return bytes
    }

    var hasMoreOutput: Bool { server.pendingOutputBytes > 0 && !carrier.isCongested }

    func endTurn() -> Bool {
        if mustPause != isReadingPaused {
            isReadingPaused.toggle()
            carrier.setReadingPaused(isReadingPaused)
        }
        guard server.isFinished else { return false }
        carrier.close(afterAbuse: wasAbused)
        return true
    }

    func checkDeadlines(now: UInt64) {
        server.checkDeadlines(now: now)
        if case .socket(let connection) = carrier { stall.note(pendingBytes: connection.pendingOutputBytes) }
    }

    func disconnect() {
        if case .socket(let connection) = carrier { connection.close() }
    }
    func shutDown() { server.shutDown() }

    func end(now: UInt64) -> Misuse? {
        defer { server.socketClosed() }
        guard case .socket(let connection) = carrier else { return nil }
        connection.handler = nil
        return Misuse(isAbuse: wasAbused, percentUsed: server.tolerancePercentUsed(now: now))
    }
}
