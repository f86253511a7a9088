internal import Bytes
internal import Coordination
internal import Determinism
internal import GRPC
internal import HPACK
internal import HTTP2
internal import LinuxSystem
internal import Reactor
internal import Services

/// One client connection that speaks gRPC. It passes bytes from the loop to the protocol state machine, and calls from there to the member.
final class GRPCSession: ConnectionHandler, CallConnection {
    let number: UInt32
    /// Which requests the connection's port serves.
    let scope: HTTPSession.Scope
    unowned let member: MemberServer
    let carrier: SessionCarrier
    var server: ServerConnection
    private var isDirty = false
    private var isReadingPaused = false
    private(set) var hasEnded = false
    /// The member has removed this session.
    private var hasLeft = false
    /// The client broke the protocol, or exceeded the limits for useless requests.
    private var wasAbused = false
    private var hasRequested = false
    var streams: [CallID: any ResponseStream] = [:]
    /// Requests that are not gRPC, and those whose responses were completed in this turn.
    var exchanges: [CallID: HTTPSession] = [:]
    var endedExchanges: [HTTPSession] = []
    /// This session's part of the member's ``ResponseBackpressure``.
    private var backlogBytes = 0
    /// This session's part of the memory in ``ClientConnections``, and what its watchers take of that.
    private(set) var heldBytes = 0
    var watcherBytes = 0
    var postponed = PostponedResponses()

    init(number: UInt32, carrier: SessionCarrier, scope: HTTPSession.Scope = .everything, member: MemberServer) {
        self.number = number
        self.scope = scope
        self.carrier = carrier
        self.member = member
        server = ServerConnection(
            methods: scope == .everything ? member.methods : MethodTable([]), limits: Self.limits(of: member),
            decompression: .system, rejectionTrailers: Self.notApplied, servesPlainHTTP: true,
            now: member.loop.now.nanoseconds)
        markDirty()
    }

    // MARK: From the loop

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Reactor.Connection) { receive(bytes) }

    func receive(_ bytes: UnsafeRawBufferPointer) {
        member.metrics.clientBytesReceived &+= UInt64(bytes.count)
        var input = bytes
        poll(&input)
    }

    func writable(_ connection: Reactor.Connection) { markDirty() }

    /// The gateway's side of the connection: it can take more output, or it has been closed.
    func gatewayIsWritable() { markDirty() }
    func gatewayIsGone() { end() }

    func closed(_ connection: Reactor.Connection, _ reason: CloseReason) { end() }

    /// Cancels the remaining calls. The connection may linger, but its calls no longer hold memory.
    private func end() {
        guard !hasEnded else { return }
        hasEnded = true
        if case .socket(let connection) = carrier {
            connection.handler = nil
            let percentUsed = server.tolerancePercentUsed(now: member.loop.now.nanoseconds)
            member.recordAbuse(
                wasAbused ? .abuse : .end(percentUsed: percentUsed, hasRequested: hasRequested), of: connection)
        }
        postponed = PostponedResponses()
        server.socketClosed()
        if case .socket(let connection) = carrier { member.clientConnections.ended(connection.peer) }
        endCalls()
    }

    /// How many calls are ended in one turn after their connection was lost. A client that leaves a hundred thousand must not delay others.
    private static let endingsPerTurnMax = 512

    private func endCalls() {
        var nothing = UnsafeRawBufferPointer(start: nil, count: 0)
        for _ in 0..<Self.endingsPerTurnMax {
            guard let event = server.poll(&nothing, now: member.loop.now.nanoseconds) else { return hasEndedCalls() }
            take(event)
        }
        markDirty()
        member.loop.requestTurn()
    }

    private func hasEndedCalls() {
        guard !hasLeft else { return }
        hasLeft = true
        member.backlog.replace(backlogBytes, with: 0)
        member.clientConnections.replace(heldBytes, with: 0)
        (backlogBytes, heldBytes) = (0, 0)
        member.ended(self)
    }

    // MARK: From the services

    func methodIndex(of call: CallID) -> Int? { server.progress(of: call)?.method }

    /// The client's deadline for a call; nil if there is none.
    func deadline(of call: CallID) -> Instant? { server.deadline(of: call).map { Instant(nanoseconds: $0) } }

    /// Compares the header fields in place, because this runs for every call.
    func requiresLeader(_ call: CallID) -> Bool {
        guard let fields = server.fields(of: call), let index = fields.firstIndex(of: Self.hasLeader) else {
            return false
        }
        return fields.value(at: index, equals: "true")
    }

    /// The value of a numeric metadata field of a call.
    func number(of field: [UInt8], _ call: CallID) -> UInt64? {
        guard let fields = server.fields(of: call), let index = fields.firstIndex(of: field) else { return nil }
        return UInt64(String(decoding: fields.value(at: index), as: UTF8.self))
    }

    /// The conditions of a write, as in the client's metadata.
    func conditions(of call: CallID) -> (operation: [UInt8]?, fences: [[UInt8]]) {
        guard let fields = server.fields(of: call) else { return (nil, []) }
        let operation = fields.firstIndex(of: ConditionsText.operationField).map(fields.value(at:))
        guard fields.firstIndex(of: ConditionsText.fenceField) != nil else { return (operation, []) }
        let fences = (0..<fields.count).filter { fields.name(at: $0) == ConditionsText.fenceField }
        return (operation, fences.map(fields.value(at:)))
    }

    /// With this metadata etcd's clients request an error while there is no leader.
    private static let hasLeader = Array("hasleader".utf8)

    /// The auth token of a call, from gRPC metadata or from a gateway's header field.
    func token(of call: CallID) -> [UInt8]? {
        guard let fields = server.fields(of: call),
            let index = fields.firstIndex(of: Self.tokenField) ?? fields.firstIndex(of: Self.authorizationField)
        else { return nil }
        let value = fields.value(at: index)
        return value.starts(with: Self.bearer) ? Array(value.dropFirst(Self.bearer.count)) : value
    }

    private static let tokenField = Array("token".utf8)
    private static let authorizationField = Array("authorization".utf8)
    private static let bearer = Array("Bearer ".utf8)

    var peer: SocketAddress { carrier.peer }

    /// The common name in the client's certificate. Calls of the gateway have none, because they arrived over HTTP.
    var certifiedName: String? {
        if case .socket(let connection) = carrier { connection.peerName } else { nil }
    }

    func respond(_ call: CallID, _ message: [UInt8]) {
        guard server.hasRoom(for: call, messageBytes: message.count) else { return reject(call, Self.lostResponse) }
        recordEnd(of: call, .ok, withMessage: true)
        server.respond(call, message)
        countBacklog()
        markDirty()
    }

    /// Sends a response. If it is the stored result of an earlier attempt, a trailer says so.
    func respond(_ call: CallID, _ message: [UInt8], again replay: Outcome.Replay) {
        guard replay != .none else { return respond(call, message) }
        guard server.sendMessage(call, message) != .rejected else { return reject(call, Self.lostResponse) }
        var trailing = Metadata()
        trailing.append("holdfast-replay", replay == .whole ? "whole" : "shortened")
        recordEnd(of: call, .ok, withMessage: true)
        server.finish(call, .ok, trailing: trailing)
        countBacklog()
        markDirty()
    }

    /// The request may have been a write that was applied: only its response is lost.
    private static let lostResponse = RequestError(
        .resourceExhausted, "holdfast: the client reads its responses too slowly, and too many wait", outcome: .unknown)

    func reject(_ call: CallID, _ rejection: RequestError) {
        var trailing = Metadata()
        trailing.append("holdfast-outcome", rejection.outcome.rawValue)
        if let details = rejection.details { trailing.append("grpc-status-details-bin", details) }
        recordEnd(of: call, rejection.code)
        server.finish(call, Status(rejection.code, rejection.message), trailing: trailing)
        markDirty()
    }

    func finish(_ call: CallID) {
        recordEnd(of: call, .ok)
        server.finish(call, .ok)
        markDirty()
    }

    /// Sends one of several messages. If the outcome is `.rejected`, the message was not accepted.
    /// As after `.congested`, the call is notified when there is room.
    @discardableResult
    func send(_ call: CallID, _ message: [UInt8]) -> SendOutcome {
        send(call, count: 1) { $0.sendMessage(call, message) }
    }

    /// Sends several messages together, or none of them.
    func send(_ call: CallID, _ batch: MessageBatch) -> SendOutcome {
        send(call, count: batch.count) { $0.sendMessages(call, batch) }
    }

    private func send(_ call: CallID, count: Int, _ body: (inout ServerConnection) -> SendOutcome) -> SendOutcome {
        let outcome = body(&server)
        if outcome == .rejected { postponed.withoutRoom.append(call) } else { recordSent(call, count) }
        countBacklog()
        markDirty()
        return outcome
    }

    private func recordSent(_ call: CallID, _ count: Int) {
        if let progress = server.progress(of: call) {
            member.metrics.calls.sentMessages(progress.method, count: count)
        }
    }

    /// Call this before the call ends: afterwards its method and start time are not known.
    func recordEnd(of call: CallID, _ code: StatusCode, withMessage: Bool = false) {
        guard let progress = server.progress(of: call) else { return }
        let member = member
        if withMessage { member.metrics.calls.sentMessages(progress.method) }
        member.metrics.calls.ended(
            progress.method, code, after: member.loop.now.nanoseconds &- progress.begunAt)
    }

    /// Sends the initial metadata at once, so that the client knows that the call has begun.
    func beginResponse(_ call: CallID) {
        server.sendInitialMetadata(call)
        markDirty()
    }

    /// The number of backups that are being sent to this client.
    var backups: Int { streams.values.count { $0 is BackupStreaming } }

    func stream(_ call: CallID, _ streaming: any ResponseStream) {
        streams[call] = streaming
        advance(call)
    }

    /// Resumes a stream that waited for data.
    func wake(_ call: CallID) {
        advance(call)
        markDirty()
    }

    /// Ends a stream early with an error.
    func endStream(_ call: CallID, _ rejection: RequestError) {
        streams[call] = nil
        reject(call, rejection)
    }

    /// Checks the timeouts of the connection and its calls.
    func checkDeadlines(now: Instant) {
        guard !hasEnded else { return }
        server.checkDeadlines(now: now.nanoseconds)
        for call in exchanges.keys.sorted() { exchanges[call]?.checkDeadlines(now: now) }
        endStalledCalls()
        pollWithoutInput()
        markDirty()
    }

    /// Ends the connection once its calls have ended.
    func shutDown() {
        server.shutDown()
        markDirty()
    }

    /// Passes this turn's output to the connection, which writes it once.
    func flush() {
        isDirty = false
        endExchanges()
        guard !hasEnded else { return endCalls() }
        if !carrier.isCongested {
            let now = member.loop.now.nanoseconds
            carrier.withOutput { output in
                let before = output.count
                server.takeOutput(into: &output, now: now)
                member.metrics.clientBytesSent &+= UInt64(output.count - before)
            }
            pollWithoutInput()
            countBacklog()
            countHeld()
            resumePostponed()
            // What exceeds one piece of output is sent in the next turn, without waiting for another event.
            if server.pendingOutputBytes > 0, !carrier.isCongested { member.loop.requestTurn() }
        }
        let mustPause = !server.wantsInput
        if mustPause != isReadingPaused {
            isReadingPaused = mustPause
            carrier.setReadingPaused(mustPause)
        }
        if server.isFinished {
            carrier.close(afterAbuse: wasAbused)
            end()
        }
    }

    // MARK: Calls

    func pollWithoutInput() {
        var nothing = UnsafeRawBufferPointer(start: nil, count: 0)
        poll(&nothing)
    }

    private func poll(_ input: inout UnsafeRawBufferPointer) {
        let now = member.loop.now.nanoseconds
        countHeld()
        while let event = server.poll(&input, now: now) { take(event) }
        let hasMore = server.pendingOutputBytes > 0 || server.isFinished
        if hasMore || !postponed.isEmpty { markDirty() }
    }

    private func take(_ event: ServerEvent) {
        switch event {
        case .request(let call, let method, let message):
            hasRequested = true
            let member = member
            member.metrics.calls.began(method)
            member.metrics.calls.receivedMessage(method)
            member.host.request(method, message, Call(self, call))
        case .cancelled(let call):
            forget(call)
            recordEnd(of: call, .cancelled)
            server.finish(call, Status(.cancelled))
        case .writable(let call): isWritable(call)
        case .plainRequest(let call, let endStream):
            hasRequested = true
            beginExchange(call, endStream: endStream)
        case .content(let call, let bytes, let isLast): exchanges[call]?.received(bytes, isLast: isLast)
        case .call(let call, let method):
            hasRequested = true
            member.metrics.calls.began(method)
            member.host.open(method, Call(self, call))
        case .message(let call, let message):
            guard let method = server.progress(of: call)?.method else { return }
            member.metrics.calls.receivedMessage(method)
            member.host.message(method, message, Call(self, call))
        case .closed(let closure): wasAbused = closure.code != .noError
        case .halfClosed(let call):
            if let method = server.progress(of: call)?.method { member.host.halfClosed(method, Call(self, call)) }
        }
    }

    /// Ends everything that the member does for a call.
    func forget(_ call: CallID) {
        if let exchange = exchanges.removeValue(forKey: call) { return exchange.isGone() }
        streams[call] = nil
        postponed.forget(call)
        member.host.cancelled(Call(self, call))
    }

    /// The client has read everything that the call has sent, or there is room again for a message that was rejected.
    func isWritable(_ call: CallID) {
        if let exchange = exchanges[call] { return exchange.isWritable() }
        advance(call)
        if let method = server.progress(of: call)?.method { member.host.writable(method, Call(self, call)) }
    }

    /// Sends messages of a response stream until it must wait for the client.
    func advance(_ call: CallID) {
        while var streaming = streams[call] {
            guard postponement == nil else {
                postponed.streams.append(call)
                return
            }
            // Reading the next message consumes it, so there must be room first.
            guard server.hasRoom(for: call) else {
                postponed.withoutRoom.append(call)
                return
            }
            streams[call] = nil
            let next = streaming.next()
            if !streaming.isFinished { streams[call] = streaming }
            guard let chunk = next else {
                switch streaming.idleReason {
                case .working:
                    postponed.streams.append(call)
                    markDirty()
                    member.loop.requestTurn()
                case .waiting: break
                case .rejected(let rejection): endStream(call, rejection)
                }
                return
            }
            switch send(call, chunk) {
            case .accepted: if streaming.isFinished { finish(call) }
            case .congested:
                if streaming.isFinished { finish(call) }
                return
            case .rejected:
                member.host.cancelled(Call(self, call))
                endStream(
                    call,
                    RequestError(.unavailable, "holdfast: the client reads its responses too slowly, and too many wait")
                )
            case .gone: streams[call] = nil
            }
        }
    }

    var postponement: ResponseBackpressure.Postponement? { member.backlog.postponement(forSessionWith: backlogBytes) }

    func countBacklog() {
        let bytes = server.queuedBytes + server.pendingOutputBytes + carrier.ownedBytes
        member.backlog.replace(backlogBytes, with: bytes)
        backlogBytes = bytes
    }

    /// Updates the memory that the calls hold, and the connection's limit.
    func countHeld() {
        let own = server.heldBytesInAll + watcherBytes
        if own != heldBytes { member.clientConnections.replace(heldBytes, with: own) }
        heldBytes = own
        server.bytesAllowed = member.clientConnections.bytesAllowed(holding: own) - watcherBytes
    }

    func markDirty() {
        guard !isDirty else { return }
        isDirty = true
        member.hasOutput(self)
    }
}

extension Call {
    init(_ session: GRPCSession, _ id: CallID) { self.init(id, on: session, number: session.number) }
}
