internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HTTP1
internal import HTTP2
internal import HoldfastAPI
internal import JSONAPI
internal import LinuxSystem
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services

/// The JSON API for one ``JSONClient``: a gRPC client of this member in the same process, without a socket.
///
///     JSONClient ── request ─► ClientConnection ═ bytes ═► GRPCSession ─► the member
///     JSONClient ◄ responses ─ ClientConnection ◄═ bytes ═ GRPCSession ◄─┘
///
/// So a JSON call is served exactly as one over gRPC: with the same dispatch, metadata, deadlines, flow control and cancellation.
/// Responses are passed on at the end of a turn, after all sessions have produced their output, so that no method is called while it runs.
final class JSONLink {
    private unowned let member: MemberServer
    /// The address of the HTTP connection's client.
    let peer: SocketAddress
    let account: MemoryAccount
    /// Weak: the gRPC session may use the owner once more after the HTTP connection was closed.
    private weak var owner: (any JSONClient)?
    private var client: ClientConnection
    private var session: GRPCSession?
    private var knownMethods: [AnyMethod: ClientConnection.MethodID] = [:]
    private var current: Exchange? {
        didSet { if oldValue != nil, current == nil { letNextBegin() } }
    }
    /// A call that waits until others have ended.
    private var held: Held?
    private var input: [UInt8] = []
    private var isAdvancing = false
    /// A thread converts a response. Later output waits meanwhile.
    private var isConverting = false
    private var expectedBytes = 0
    /// How many connections have been made. Output for one of them is not valid for the next.
    private var connections = 0
    /// The member accepts no more bytes for now.
    var isSendingPaused = false {
        didSet { if oldValue, !isSendingPaused { member.jsonLinksWithInput.append(self) } }
    }

    /// The call in progress. The connection has one at a time.
    private struct Exchange {
        var call: CallID
        var method: AnyMethod
        /// Whether the client has a certificate but no auth token, and so may believe that it is logged in.
        var hasOnlyCertificate: Bool
        var hasBegun = false
        /// The response of a method that has only one.
        var result: [UInt8]?
    }

    private struct Held {
        var request: JSONRequest
        var ticket: UInt64
        var since: Instant
        let buffered: BufferedRequest

        func isOverdue(at now: Instant) -> Bool {
            request.timeoutNanoseconds.map { since + .nanoseconds(Int64(clamping: $0)) <= now } ?? false
        }
    }

    init(member: MemberServer, owner: any JSONClient) {
        self.member = member
        self.owner = owner
        (peer, account) = (owner.peer, owner.account)
        client = Self.makeClient(now: member.loop.now.nanoseconds)
    }

    private static func makeClient(now: UInt64) -> ClientConnection {
        var limits = GRPC.Limits()
        // Every response of the member is passed on, whatever its size.
        limits.messageBytesMax = Int(Int32.max)
        limits.largeMessageBytesMax = Int(Int32.max)
        limits.transport.outputBytesKept = LoopLimits.smallBytesKept
        return ClientConnection(authority: "gateway", userAgent: "holdfast-gateway", limits: limits, now: now)
    }

    // MARK: From the HTTP connection

    /// Whether the call ends when its client disconnects, which is true of calls without a time limit.
    var endsWithClient: Bool {
        switch (current?.method ?? held?.request.method)?.shape {
        case nil, .unary: false
        case .waiting, .serverStreaming, .bidirectional: true
        }
    }

    func start(_ request: JSONRequest) {
        switch member.json.calls.begin(self, limit: member.settings.streamsMax) {
        case .open: begin(request)
        case .waiting(let ticket):
            let buffered = BufferedRequest(in: account)
            guard count(request.messages, in: buffered) else {
                member.json.calls.leave(ticket)
                return reject(request, .unavailable, BufferedRequest.refusal)
            }
            held = Held(request: request, ticket: ticket, since: member.loop.now, buffered: buffered)
        }
    }

    /// The requests of a call that waits count as if they were still arriving. Returns false if there is no memory for them.
    private func count(_ messages: [[UInt8]], in buffered: BufferedRequest) -> Bool {
        buffered.grow(by: messages.reduce(0) { $0 + $1.count + Self.messageOverheadBytes })
    }

    private static let messageOverheadBytes = 64

    /// A call has ended: the next one in the queue begins in the event loop's next turn.
    private func letNextBegin() {
        guard let next = member.json.calls.end() else { return }
        member.loop.schedule(after: .zero) { next.beginHeld() }
    }

    private func beginHeld() {
        // The client may have disconnected meanwhile.
        guard let held = held.take() else { return letNextBegin() }
        guard !held.isOverdue(at: member.loop.now) else {
            letNextBegin()
            return rejectOverdue(held.request)
        }
        var request = held.request
        request.timeoutNanoseconds? -= member.loop.now.nanoseconds - held.since.nanoseconds
        begin(request)
        owner?.maySendMore()
    }

    private func rejectOverdue(_ request: JSONRequest) {
        reject(request, .deadlineExceeded, "context deadline exceeded")
    }

    /// For a call that has not begun.
    private func reject(_ request: JSONRequest, _ code: StatusCode, _ message: String) {
        var rejection = JSONAPIError(code: code.rawValue, message: message)
        rejection.outcome = request.outcomeIfRejected.rawValue
        rejection.rejectsAttempt = request.outcomeIfRejected == .unknown
        owner?.respond(rejection)
    }

    private func begin(_ request: JSONRequest) {
        if session == nil || !client.acceptsCalls { connect() }
        let method = methodID(request.method)
        let now = member.loop.now.nanoseconds
        guard
            let call = client.start(
                method, metadata: request.metadata, timeoutNanoseconds: request.timeoutNanoseconds, now: now)
        else {
            letNextBegin()
            return reject(request, .unavailable, "too many concurrent calls")
        }
        let hasOnlyCertificate =
            !request.hasToken && member.host.node.state.auth.isEnabled && owner?.certificate != nil
        current = Exchange(call: call, method: request.method, hasOnlyCertificate: hasOnlyCertificate)
        for message in request.messages { client.send(call, message) }
        if !request.staysOpen { client.halfClose(call) }
        pump()
    }

    /// Whether a call that stays open accepts further requests.
    enum Room {
        case hasRoom
        /// The call accepts no request until ``JSONClient/maySendMore()`` is called.
        case isFull
        /// The last request was not accepted.
        case isOver
    }

    /// Sends more requests of a call that stays open.
    func emit(_ messages: [[UInt8]]) -> Room {
        if let buffered = held?.buffered {
            guard count(messages, in: buffered) else { return .isOver }
            held?.request.messages += messages
            return .isFull
        }
        guard let call = current?.call else { return .hasRoom }
        var room = Room.hasRoom
        for message in messages {
            switch client.send(call, message) {
            case .accepted, .gone: break
            case .congested: room = .isFull
            case .rejected: return .isOver
            }
        }
        pump()
        return room
    }

    /// The client reads again.
    func resume() {
        session?.jsonClientIsWritable()
        member.loop.requestTurn()
    }

    /// The client has disconnected.
    func close() {
        if let held = held.take() { member.json.calls.leave(held.ticket) }
        current = nil
        session?.jsonClientIsGone()
        session = nil
    }

    func checkDeadlines() {
        if let held, held.isOverdue(at: member.loop.now) {
            self.held = nil
            member.json.calls.leave(held.ticket)
            rejectOverdue(held.request)
        }
        client.checkDeadlines(now: member.loop.now.nanoseconds)
        advance()
    }

    private func connect() {
        session?.jsonClientIsGone()
        client = Self.makeClient(now: member.loop.now.nanoseconds)
        knownMethods = [:]
        input = []
        isSendingPaused = false
        connections += 1
        session = member.makeGRPCSession(.json(self))
        session?.jsonLink = self
        member.loop.requestTurn()
    }

    private func methodID(_ method: AnyMethod) -> ClientConnection.MethodID {
        if let known = knownMethods[method] { return known }
        let made = client.method(method.path)
        knownMethods[method] = made
        return made
    }

    // MARK: From the session

    var isCongested: Bool { isConverting || owner?.isCongested ?? false }

    /// The memory of the session's output on its way to the owner's connection.
    var pendingBytes: Int { expectedBytes }

    /// How many times its size a response takes at most, until it waits as JSON in the client's connection.
    static let copies = 6

    /// Counts that memory for a large response, which needs several turns to get here.
    func expect(responseOf bytes: Int) {
        if bytes > 64 << 10 { expectedBytes = (Self.copies - 1) * bytes }
    }

    /// Lends the buffer for the member's output.
    func withInput(_ body: (inout [UInt8]) -> Void) {
        let wasEmpty = input.isEmpty
        body(&input)
        if wasEmpty, !input.isEmpty { member.jsonLinksWithInput.append(self) }
    }

    /// The session can end without a status for the call, for example after its client has not read for too long.
    func sessionIsEnding() {
        member.jsonLinksWithInput.append(self)
        member.loop.requestTurn()
    }

    /// Processes the member's output, and sends the responses in it.
    func advance() {
        // A response may start the next request, which calls this method again.
        guard !isAdvancing, !isConverting else { return }
        isAdvancing = true
        var bytes: [UInt8] = []
        swap(&bytes, &input)
        bytes.withUnsafeBytes { buffer in
            var rest = buffer
            let connection = connections
            while connection == connections, let event = client.poll(&rest, now: member.loop.now.nanoseconds) {
                take(event)
                if isConverting { return input.insert(contentsOf: rest, at: 0) }
            }
        }
        if session?.hasEnded == true, input.isEmpty, !isConverting {
            session = nil
            let text =
                "holdfast: the call was ended, because its client did not read it, or the member stops or is short of memory"
            if let call = current?.call { finished(Status(.unavailable, text), call) }
        }
        isAdvancing = false
        pump()
    }

    private func pump() {
        guard !isAdvancing, !isSendingPaused, let session, client.pendingOutputBytes > 0 else { return }
        var bytes: [UInt8] = []
        client.takeOutput(into: &bytes, now: member.loop.now.nanoseconds)
        bytes.withUnsafeBytes { session.receive($0) }
        member.loop.requestTurn()
    }

    private func take(_ event: ClientEvent) {
        switch event {
        case .message(let call, let message): received(message, call)
        case .finished(let call, let status, _):
            finished(status, call, trailers: client.received)
        case .closed:
            session?.jsonClientIsGone()
            session = nil
        case .writable(let call):
            if call == current?.call { owner?.maySendMore() }
        case .ready, .metadata, .goAway: break
        }
    }

    // MARK: Responses

    private static let needsToken =
        "holdfast: a certificate is no login here; the JSON API needs a token from /v3/auth/authenticate"

    /// A larger response would delay the calls of other clients.
    private static let bytesConvertedAtOnce = 1 << 20

    private func received(_ message: UnsafeRawBufferPointer, _ call: CallID) {
        guard let exchange = current, exchange.call == call else { return }
        let (transcoder, method, connection) = (member.json.transcoder, exchange.method, connections)
        guard message.count > Self.bytesConvertedAtOnce, let thread = member.json.thread(for: member.loop) else {
            return converted(Self.convert(message, of: method, transcoder), call)
        }
        isConverting = true
        let memory = Reservation(message.count, for: .responses, in: account)
        thread.submit { [bytes = Array(message)] in
            bytes.withUnsafeBytes { Self.convert($0, of: method, transcoder) }
        } then: { [self] json in
            (isConverting, memory.bytes) = (false, 0)
            if connection == connections { converted(json, call) }
            resume()
            member.jsonLinksWithInput.append(self)
        }
    }

    private static func convert(_ message: UnsafeRawBufferPointer, of method: AnyMethod, _ transcoder: JSONTranscoder)
        -> Result<[UInt8], TranscodingError>
    {
        var json: [UInt8] = []
        do throws(TranscodingError) {
            if method.streaming == .unary {
                try transcoder.append(message, of: method, to: &json)
            } else {
                try transcoder.appendLine(message, of: method, to: &json)
            }
            return .success(json)
        } catch {
            return .failure(error)
        }
    }

    private func converted(_ result: Result<[UInt8], TranscodingError>, _ call: CallID) {
        guard let exchange = current, exchange.call == call else { return }
        switch result {
        case .success(let json) where exchange.method.streaming == .unary: current?.result = json
        case .success(var json):
            // Replace the text here too, because a watch reports its error in a response.
            if exchange.hasOnlyCertificate {
                json.replace(EtcdError.userEmpty.message.utf8, with: Self.needsToken.utf8)
            }
            begin()
            owner?.write(json)
        case .failure(let error):
            client.cancel(call)
            finished(Status(.internal, "holdfast: cannot write the response as JSON: \(error)"), call)
        }
    }

    /// The head of a stream is sent with its first message, so that a call which fails before has the HTTP status of its error.
    private func begin() {
        guard current?.hasBegun == false else { return }
        current?.hasBegun = true
        owner?.beginStream()
    }

    private func finished(_ status: Status, _ call: CallID, trailers: Metadata = Metadata()) {
        guard let exchange = current, exchange.call == call else { return }
        let needsToken = exchange.hasOnlyCertificate && status.message == EtcdError.userEmpty.message
        var rejection = JSONAPIError(code: status.code.rawValue, message: needsToken ? Self.needsToken : status.message)
        // The call has begun, so its outcome is unknown unless the member reports that it was not applied.
        func trailer(_ name: String) -> String? { trailers.first(name).map { String(decoding: $0, as: UTF8.self) } }
        rejection.outcome = trailer("holdfast-outcome") ?? RequestError.Outcome.unknown.rawValue
        (rejection.errorClass, rejection.rejectsAttempt) = (
            trailer(ErrorClass.field), trailer(AttemptOutcome.field) != nil
        )
        rejection.takenParts = trailer("holdfast-taken")
        let isStream = exchange.method.streaming != .unary
        if status.code == .ok, isStream { begin() }
        let hasBegun = current?.hasBegun == true
        if expectedBytes > 0 {
            expectedBytes = 0
            resume()
        }
        current = nil
        if hasBegun {
            owner?.endStream(status.code == .ok ? nil : rejection)
        } else if status.code == .ok {
            let fence = trailer("holdfast-fence").map { [HTTP1Field("Holdfast-Fence", $0)] } ?? []
            owner?.respond(
                HTTP1Response(status: 200, fields: [.json] + fence, body: exchange.result ?? Array("{}".utf8)))
        } else {
            owner?.respond(rejection)
        }
    }
}
