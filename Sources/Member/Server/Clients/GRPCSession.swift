internal import Bytes
internal import Coordination
internal import Determinism
internal import GRPC
internal import HPACK
internal import HTTP2
internal import HoldfastAPI
internal import LinuxSystem
internal import Reactor
internal import Services
internal import TLS

/// One client connection that speaks gRPC. It passes calls from its ``CallTransport`` to the member, and their responses back.
final class GRPCSession: ConnectionHandler, CallConnection {
    let number: UInt32
    /// Which requests the connection's port serves.
    let scope: HTTPSession.Scope
    unowned let member: MemberServer
    let transport: any CallTransport
    let certificate: UserCertificate?
    private var isDirty = false
    private(set) var hasEnded = false
    /// The member has removed this session.
    private(set) var hasLeft = false
    private var hasRequested = false
    private(set) var isOfEtcdGoClient = false
    private var metadata = CallMetadata()
    var streams: [CallID: any ResponseStream] = [:]
    /// Requests that are not gRPC, and those whose responses were completed in this turn.
    var exchanges: [CallID: HTTPSession] = [:]
    var endedExchanges: [HTTPSession] = []
    /// This session's part of the member's ``ResponseBackpressure``.
    var backlogBytes = 0
    let account: MemoryAccount
    let memory: (calls: Reservation, requests: Reservation, responses: Reservation, socket: Reservation)
    /// What single calls have reserved; nil if none has.
    var reservations: [CallID: Reservation]?
    /// False for a session of the JSON API, which uses the account of its client's connection.
    private let ownsAccount: Bool
    var postponed = PostponedResponses()
    /// When a call was last ended because the client did not read it.
    var stalledAt: Instant?
    /// The link whose calls this session serves, if its client speaks JSON.
    weak var jsonLink: JSONLink? { didSet { isOfJSONClient = true } }
    /// Whether `jsonLink` is set. It is cached, because reading a weak reference costs more than a response.
    private(set) var isOfJSONClient = false

    init(
        number: UInt32, transport: any CallTransport, scope: HTTPSession.Scope, account given: MemoryAccount?,
        member: MemberServer
    ) {
        self.number = number
        self.scope = scope
        (self.transport, certificate) = (transport, transport.certificate.map(UserCertificate.init))
        self.member = member
        let peer = transport.peer
        let account = given ?? MemoryAccount(in: member.host.memory, of: "\(peer)")
        (self.account, ownsAccount) = (account, given == nil)
        memory = (
            Reservation(for: .calls, in: account), Reservation(for: .requests, in: account),
            Reservation(for: .responses, in: account), Reservation(for: .responses, in: account)
        )
        if ownsAccount { account.close = { [weak self] in self?.disconnect() } }
        markDirty()
    }

    var memberFacts: any MemberFacts { member }

    // MARK: From the loop

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Reactor.Connection) { receive(bytes) }

    func receive(_ bytes: UnsafeRawBufferPointer) {
        member.metrics.clientBytesReceived &+= UInt64(bytes.count)
        var input = bytes
        poll(&input)
        // Count now: calls that have only begun cause no output, and their memory must not be granted to the next
        // connection too.
        countHeld()
    }

    func writable(_ connection: Reactor.Connection) { markDirty() }

    /// The JSON API's side of the connection: it can take more output, or it has been closed.
    func jsonClientIsWritable() { markDirty() }
    func jsonClientIsGone() { end() }

    func closed(_ connection: Reactor.Connection, _ reason: CloseReason) { end() }

    /// Ends the connection and its calls at once.
    func disconnect() {
        transport.disconnect()
        end()
    }

    /// Cancels the remaining calls. The connection may linger, but its calls no longer hold memory.
    private func end() {
        guard !hasEnded else { return }
        hasEnded = true
        if ownsAccount { account.isClosed = true }
        postponed = PostponedResponses()
        if let misuse = transport.end(now: member.loop.now.nanoseconds) {
            member.ports.connectionEnded(
                peer, misuse.isAbuse ? .abuse : .end(percentUsed: misuse.percentUsed, hasRequested: hasRequested))
        }
        endCalls()
    }

    /// How many calls are ended in one turn after their connection was lost. A client that leaves a hundred thousand must not delay others.
    private static let endingsPerTurnMax = 512

    private func endCalls() {
        var nothing = UnsafeRawBufferPointer(start: nil, count: 0)
        for _ in 0..<Self.endingsPerTurnMax {
            guard let event = transport.poll(&nothing, now: member.loop.now.nanoseconds) else { return hasEndedCalls() }
            take(event)
        }
        markDirty()
        member.loop.requestTurn()
    }

    private func hasEndedCalls() {
        guard !hasLeft else { return }
        hasLeft = true
        member.backlog.replace(backlogBytes, with: 0)
        // Release the memory now, because a service may keep a call, and with it this session.
        (backlogBytes, memory.calls.bytes, memory.requests.bytes) = (0, 0, 0)
        (memory.responses.bytes, memory.socket.bytes, reservations) = (0, 0, nil)
        member.ended(self)
    }

    // MARK: From the services

    func methodIndex(of call: CallID) -> Int? { transport.progress(of: call)?.method }

    /// The client's deadline for a call; nil if there is none.
    func deadline(of call: CallID) -> Instant? { transport.deadline(of: call).map { Instant(nanoseconds: $0) } }

    func requiresLeader(_ call: CallID) -> Bool {
        readMetadata(of: call)
        return metadata.requiresLeader
    }

    func token(of call: CallID) -> [UInt8]? {
        readMetadata(of: call)
        return metadata.token
    }

    func number(of field: [UInt8], _ call: CallID) -> UInt64? { ownFields(of: call)?.number(of: field) }

    func has(_ field: [UInt8], _ call: CallID) -> Bool { ownFields(of: call)?.firstIndex(of: field) != nil }

    func unknownField(of call: CallID) -> String? { ownFields(of: call)?.unknownField }

    func hasConditions(_ call: CallID) -> Bool {
        readMetadata(of: call)
        return metadata.hasOwnFields
    }

    func hasCursors(_ call: CallID) -> Bool {
        readMetadata(of: call)
        if case .some = metadata.cursors { return true } else { return false }
    }

    func cursors(of call: CallID) -> CallCursors {
        readMetadata(of: call)
        return metadata.cursors ?? CallCursors()
    }

    func minRevision(of call: CallID) -> UInt64? { ownFields(of: call).map(\.minRevision) ?? 0 }

    func requestID(of call: CallID) -> RequestIDField { ownFields(of: call)?.requestID ?? .absent }

    func fences(of call: CallID) -> [[UInt8]] { ownFields(of: call)?.fences ?? [] }

    /// Nil if the call has no metadata of Holdfast's own.
    @inline(__always)
    private func ownFields(of call: CallID) -> HeaderList? {
        readMetadata(of: call)
        return metadata.hasOwnFields ? transport.fields(of: call) : nil
    }

    @inline(__always)
    private func readMetadata(of call: CallID) {
        if metadata.call != call { metadata.read(transport.fields(of: call) ?? HeaderList(), of: call) }
    }

    var peer: SocketAddress { transport.peer }

    /// Sends a response. If it is the stored result of an earlier attempt, a trailer says so.
    func respond(_ call: CallID, _ message: [UInt8], again replay: Outcome.Replay, fence: String?) {
        if isOfJSONClient { jsonLink?.expect(responseOf: message.count) }
        var trailing = replay == .none && fence == nil ? nil : Metadata()
        if replay != .none { trailing?.append("holdfast-replay", replay == .whole ? "whole" : "shortened") }
        if let fence { trailing?.append("holdfast-fence", fence) }
        recordEnd(of: call, .ok, withMessage: true)
        transport.respond(call, message, trailing: trailing)
        countBacklog()
        markDirty()
    }

    func reject(_ call: CallID, _ rejection: RequestError) {
        finish(call, Status(rejection.code, rejection.message), trailing: Metadata(rejection))
    }

    func finish(_ call: CallID) { finish(call, .ok, trailing: Metadata()) }

    private func finish(_ call: CallID, _ status: Status, trailing: Metadata) {
        recordEnd(of: call, status.code)
        transport.finish(call, status, trailing: trailing)
        markDirty()
    }

    /// Sends one of several messages. If the outcome is `.rejected`, the message was not accepted.
    /// As after `.congested`, the call is notified when there is room.
    @discardableResult
    func send(_ call: CallID, _ message: [UInt8]) -> SendOutcome {
        sent(call, count: 1, transport.sendMessage(call, message))
    }

    /// Sends several messages together, or none of them.
    func send(_ call: CallID, _ batch: MessageBatch) -> SendOutcome {
        sent(call, count: batch.count, transport.sendMessages(call, batch))
    }

    private func sent(_ call: CallID, count: Int, _ outcome: SendOutcome) -> SendOutcome {
        if outcome == .rejected { postponed.withoutRoom.append(call) } else { recordSent(call, count) }
        countBacklog()
        markDirty()
        return outcome
    }

    private func recordSent(_ call: CallID, _ count: Int) {
        if let progress = transport.progress(of: call) {
            member.metrics.calls.sentMessages(progress.method, count: count)
        }
    }

    /// Call this before the call ends: afterwards its method and start time are not known.
    func recordEnd(of call: CallID, _ code: StatusCode, withMessage: Bool = false) {
        if reservations != nil { returnReservation(of: call) }
        guard let progress = transport.progress(of: call) else { return }
        let member = member
        if withMessage { member.metrics.calls.sentMessages(progress.method) }
        member.metrics.calls.ended(progress.method, code, after: nanoseconds(since: progress.begunAt))
    }

    /// The loop's time does not advance within a turn, so the clock is read for a call that began in this one.
    private func nanoseconds(since start: UInt64) -> UInt64 {
        let loop = member.loop
        return (loop.now.nanoseconds == start ? loop.readClock() : loop.now).nanoseconds &- start
    }

    func countBegin(ofPart method: Int) {
        let member = member
        member.metrics.calls.began(method)
        member.metrics.calls.receivedMessage(method)
    }

    func countEnd(ofPart method: Int, _ code: StatusCode, in call: CallID) {
        let member = member
        let start = transport.progress(of: call)?.begunAt ?? member.loop.now.nanoseconds
        if code == .ok { member.metrics.calls.sentMessages(method) }
        member.metrics.calls.ended(method, code, after: nanoseconds(since: start))
    }

    /// Sends the initial metadata at once, so that the client knows that the call has begun.
    func beginResponse(_ call: CallID) {
        transport.sendInitialMetadata(call)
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
        transport.checkDeadlines(now: now.nanoseconds)
        // Update the limit, because a connection thread rejects calls by the last one that it was given.
        countHeld()
        for call in exchanges.keys.sorted() { exchanges[call]?.checkDeadlines(now: now) }
        endStalledCalls()
        pollWithoutInput()
        markDirty()
    }

    /// Ends the connection once its calls have ended.
    func shutDown() {
        transport.shutDown()
        markDirty()
    }

    /// Passes this turn's output to the connection, which writes it once.
    func flush() {
        isDirty = false
        metadata.forgetLongToken()
        endExchanges()
        guard !hasEnded else { return endCalls() }
        if let bytes = transport.writeOutput(now: member.loop.now.nanoseconds) {
            member.metrics.clientBytesSent &+= UInt64(bytes)
            let before = backlogBytes
            pollWithoutInput()
            countBacklog()
            memory.socket.bytes = transport.bytesInOtherThread
            countHeld()
            resumePostponed()
            if member.host.hasLargeResponse(for: number), backlogBytes < before { member.loop.requestTurn() }
            // What exceeds one piece of output is sent in the next turn, without waiting for another event.
            if transport.hasMoreOutput { member.loop.requestTurn() }
        }
        if transport.endTurn() { end() }
    }

    // MARK: Calls

    func pollWithoutInput() {
        var nothing = UnsafeRawBufferPointer(start: nil, count: 0)
        poll(&nothing)
    }

    private func poll(_ input: inout UnsafeRawBufferPointer) {
        let now = member.loop.now.nanoseconds
        countHeld()
        while let event = transport.poll(&input, now: now) { take(event) }
        if transport.needsFlush || !postponed.isEmpty { markDirty() }
    }

    @inline(never)
    private func beginFirst(_ call: CallID) {
        hasRequested = true
        if let certificate { member.host.note(certificate) }
        isOfEtcdGoClient = !isOfJSONClient && transport.fields(of: call)?.isOfEtcdGoClient == true
    }

    private func take(_ event: ServerEvent) {
        switch event {
        case .request(let call, let method, let message):
            if !hasRequested { beginFirst(call) }
            let member = member
            member.metrics.calls.began(method)
            member.metrics.calls.receivedMessage(method)
            member.host.request(method, message, Call(self, call))
        case .cancelled(let call):
            forget(call)
            recordEnd(of: call, .cancelled)
            transport.finish(call, Status(.cancelled), trailing: Metadata())
        case .writable(let call): isWritable(call)
        case .plainRequest(let call, let endStream):
            hasRequested = true
            beginExchange(call, endStream: endStream)
        case .content(let call, let bytes, let isLast): exchanges[call]?.received(bytes, isLast: isLast)
        case .call(let call, let method):
            if !hasRequested { beginFirst(call) }
            member.metrics.calls.began(method)
            member.host.open(method, Call(self, call))
        case .message(let call, let message):
            guard let method = transport.progress(of: call)?.method else { return }
            member.metrics.calls.receivedMessage(method)
            member.host.message(method, message, Call(self, call))
        case .closed: break
        case .halfClosed(let call):
            if let method = transport.progress(of: call)?.method { member.host.halfClosed(method, Call(self, call)) }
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
        if let method = transport.progress(of: call)?.method { member.host.writable(method, Call(self, call)) }
    }

    /// Sends messages of a response stream until it must wait for the client.
    func advance(_ call: CallID) {
        while var streaming = streams[call] {
            guard postponement == nil, !member.host.memory.isShort else {
                postponed.streams.append(call)
                markDirty()
                return
            }
            // Reading the next message consumes it, so there must be room first.
            guard transport.hasRoom(for: call) else {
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
                    RequestError(
                        .resourceExhausted, "holdfast: a message of the response is too large for gRPC", .split)
                )
            case .gone: streams[call] = nil
            }
        }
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
