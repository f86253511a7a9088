internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HTTP1
internal import HoldfastAPI
internal import JSONAPI
internal import LinuxSystem
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services
internal import TLS
internal import WebSocket

/// Health, metrics and calls as JSON: a connection that speaks HTTP/1.1, or one request over HTTP/2.
final class HTTPSession: ConnectionHandler, JSONClient {
    /// Which requests a connection serves.
    enum Scope {
        case everything
        /// Everything but gRPC.
        case http
        /// Only health and metrics.
        case probes
    }

    private enum Carrier {
        case connection(Connection)
        case exchange(PlainExchange)
    }

    let number: UInt32
    let scope: Scope
    /// The client's address.
    let peer: SocketAddress
    private var certificateOverHTTP2: PeerCertificate?
    private var isSecureOverHTTP2 = false
    private unowned let member: MemberServer
    private let carrier: Carrier
    /// Not used over HTTP/2.
    private var machine: HTTP1Connection
    private var isReadingPaused = false
    private var hasRequested = false
    private var isRejected = false
    let account: MemoryAccount
    private let buffered: BufferedRequest
    private var stall = SocketStall()
    /// A request that waits until the client has read the earlier responses.
    private var held: HTTP1Request?
    /// Fields for every response to the current request: those of CORS, or those of the web page.
    private var commonFields: [HTTP1Field] = []
    /// Created on demand: most connections never use it.
    private(set) lazy var link = JSONLink(member: member, owner: self)
    private var hasLink = false
    /// Whether the current request is a JSON call.
    private var isCall = false
    /// The outcome of the current call if it is rejected before the member has served it.
    private var outcomeIfRejected = RequestError.Outcome.unknown
    /// Whether the response is the web page's stream of events, which lasts until the client disconnects.
    private var isPage = false
    /// Set when the client has switched to WebSocket. From then on it handles everything on the connection.
    private var socket: WebSocketSession?

    convenience init(number: UInt32, connection: Connection, scope: Scope, member: MemberServer) {
        let peer = connection.peer
        let account = MemoryAccount(in: member.host.memory, of: "\(peer)")
        account.close = { [weak connection] in connection?.close() }
        connection.countOutput(in: account)
        self.init(number, .connection(connection), peer, scope, account, member)
    }

    convenience init(_ exchange: PlainExchange, of session: GRPCSession, scope: Scope, member: MemberServer) {
        self.init(session.number, .exchange(exchange), session.peer, scope, session.account, member)
        (certificateOverHTTP2, isSecureOverHTTP2) = (session.transport.certificate, session.transport.isSecure)
    }

    private init(
        _ number: UInt32, _ carrier: Carrier, _ peer: SocketAddress, _ scope: Scope, _ account: MemoryAccount,
        _ member: MemberServer
    ) {
        (self.account, buffered) = (account, BufferedRequest(in: account))
        self.number = number
        self.carrier = carrier
        self.peer = peer
        self.scope = scope
        self.member = member
        machine = HTTP1Connection(
            limits: member.httpLimits, rejectionFields: member.settings.origins.rejectionFields,
            now: member.loop.now.nanoseconds)
    }

    // MARK: The connection

    var certificate: PeerCertificate? {
        if case .connection(let connection) = carrier { connection.peerCertificate } else { certificateOverHTTP2 }
    }

    func disconnect() { if case .connection(let connection) = carrier { connection.close() } }

    private var isSecure: Bool {
        if case .connection(let connection) = carrier { connection.isSecure } else { isSecureOverHTTP2 }
    }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        guard buffered.grow(by: bytes.count) else { return refuse(bytes, on: connection) }
        if let socket {
            socket.received(bytes)
            return buffered.shrink(to: socket.heldBytes)
        }
        carryOut(machine.receive(bytes, now: member.loop.now.nanoseconds))
    }

    /// Rejects the request that is arriving, because the member has no memory for it. Its bytes are no longer counted,
    /// so they must be freed now and not when the connection closes.
    private func refuse(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        if let socket {
            socket.refuse()
        } else {
            let step = machine.refuse(bytes, with: BufferedRequest.response)
            guard step.closes else { return carryOut(step) }
            connection.write(step.write)
        }
        endLink()
        connection.closeAfterLinger()
    }

    func peerFinished(_ connection: Connection) {
        if isPage { return connection.close() }
        if socket != nil || hasLink && link.endsWithClient {
            link.close()
            return connection.close()
        }
        carryOut(machine.receiveEnd(now: member.loop.now.nanoseconds))
    }

    func writable(_ connection: Connection) {
        if let socket { return socket.writable() }
        isWritable()
    }

    func closed(_ connection: Connection, _ reason: CloseReason) {
        if !isRejected { member.ports.recordAbuse(.end(percentUsed: 0, hasRequested: hasRequested), of: connection) }
        endLink()
        buffered.end()
        account.isClosed = true
        socket?.closed()
        member.clientConnections.ended(connection.peer)
        member.ended(self)
    }

    func checkDeadlines(now: Instant) {
        if case .connection(let connection) = carrier {
            stall.note(pendingBytes: pendingBytes)
            if stall.isStalled, member.host.responsesWaitForMemory || member.host.memory.isCritical {
                return connection.close()
            }
        }
        if let socket { return socket.checkDeadlines(now: now) }
        if hasLink { link.checkDeadlines() }
        switch carrier {
        case .connection: carryOut(machine.expire(now: now.nanoseconds))
        case .exchange(let exchange): exchange.expire(now: now)
        }
    }

    // MARK: A request over HTTP/2

    /// Receives a part of the request's body.
    func received(_ bytes: UnsafeRawBufferPointer, isLast: Bool) {
        guard case .exchange(let exchange) = carrier, let request = exchange.receive(bytes, isLast: isLast) else {
            return
        }
        begin(request)
    }

    /// The client has read what was sent.
    func isWritable() {
        if case .exchange(let exchange) = carrier { exchange.isWritable() }
        if let request = held.take() { begin(request) }
        if hasLink { link.resume() }
    }

    /// The client has canceled the request or disconnected.
    func isGone() {
        if case .exchange(let exchange) = carrier { exchange.isGone() }
        endLink()
    }

    /// The response is complete.
    func endLink() {
        if hasLink { link.close() }
        if isPage { member.page.feeds.remove(self) }
    }

    // MARK: Responses

    /// What waits for the socket, if the session has one of its own.
    var pendingBytes: Int { if case .connection(let connection) = carrier { connection.pendingOutputBytes } else { 0 } }

    var isCongested: Bool {
        switch carrier {
        case .connection(let connection): connection.isCongested
        case .exchange(let exchange): exchange.isCongested
        }
    }

    func respond(_ request: HTTP1Request, given facts: HealthFacts) {
        let response = HealthEndpoints.respond(request, given: facts, versions: EtcdCompatibility.facts)
        member.metrics.health.note(request, response.status, facts)
        respond(response)
    }

    func respond(_ response: HTTP1Response) {
        var response = response
        if isCall, response.status >= 400, !response.fields.contains(where: { $0.name == HTTP1Field.outcomeName }) {
            response.fields.append(HTTP1Field(outcome: outcomeIfRejected))
        }
        response.fields += commonFields
        switch carrier {
        case .connection: carryOut(machine.respond(response, now: member.loop.now.nanoseconds))
        case .exchange(let exchange): exchange.respond(response)
        }
    }

    func respond(_ rejection: JSONAPIError) {
        var fields = [HTTP1Field.json]
        if let outcome = rejection.outcome { fields.append(HTTP1Field(HTTP1Field.outcomeName, outcome)) }
        fields.append(
            HTTP1Field("Holdfast-Class", rejection.errorClass ?? ErrorClass(statusCode: rejection.code).rawValue))
        if rejection.rejectsAttempt {
            fields.append(HTTP1Field("Holdfast-Attempt", RequestError.Outcome.notApplied.rawValue))
        }
        if let parts = rejection.takenParts { fields.append(HTTP1Field("Holdfast-Taken", parts)) }
        respond(HTTP1Response(status: rejection.httpStatus, fields: fields, body: rejection.body))
    }

    func beginStream() { beginStream(.json) }

    /// Begins the stream of events of a web page.
    func beginEvents() {
        isPage = true
        machine.watchForEnd()
        beginStream(HTTP1Field("Content-Type", "text/event-stream"))
    }

    func endEvents() {
        guard isPage else { return }
        member.page.feeds.remove(self)
        isPage = false
        endStream(nil)
    }

    private func beginStream(_ type: HTTP1Field) {
        // A proxy would hold messages back: nginx until its buffer is full, and others to compress them.
        let fields = [type, HTTP1Field("X-Accel-Buffering", "no"), HTTP1Field("Cache-Control", "no-transform")]
        switch carrier {
        case .connection: carryOut(machine.beginStream(200, fields: fields + commonFields))
        case .exchange(let exchange): exchange.begin(200, fields + commonFields)
        }
    }

    func write(_ piece: [UInt8]) {
        switch carrier {
        case .connection: carryOut(machine.write(piece))
        case .exchange(let exchange): exchange.send(piece, isLast: false)
        }
    }

    func endStream(_ rejection: JSONAPIError?) {
        if let rejection { write(rejection.line) }
        switch carrier {
        case .connection: carryOut(machine.endStream(now: member.loop.now.nanoseconds))
        case .exchange(let exchange): exchange.send([], isLast: true)
        }
    }

    /// Accepts the change to WebSocket. Requests over HTTP/2 have no `Upgrade` field and cannot ask for it.
    func upgrade(_ method: AnyMethod, _ request: HTTP1Request, _ handshake: WebSocketHandshake) {
        guard case .connection(let connection) = carrier else { return }
        let (head, rest) = machine.upgrade(handshake.fields)
        connection.write(head)
        let socket = WebSocketSession(method, request, token: handshake.token, on: connection, account, of: member)
        self.socket = socket
        socket.start()
        rest.withUnsafeBytes { socket.received($0) }
    }

    private func carryOut(_ step: HTTP1Connection.Step) {
        guard case .connection(let connection) = carrier else { return }
        if !step.write.isEmpty { connection.write(step.write) }
        if step.isRejection {
            isRejected = true
            member.ports.recordAbuse(.abuse, of: connection)
        }
        if step.closes {
            endLink()
            connection.closeAfterFlush()
            return
        }
        if let request = step.request {
            hasRequested = true
            if connection.isCongested { held = request } else { begin(request) }
        }
        let mustPause = !machine.wantsBytes
        guard mustPause != isReadingPaused else { return }
        isReadingPaused = mustPause
        if mustPause { connection.pauseReading() } else { connection.resumeReading() }
    }

    private func begin(_ request: HTTP1Request) {
        if case .connection = carrier { buffered.end() }
        isCall = JSONRoutes.claims(request.path)
        outcomeIfRejected = request.outcomeIfRejected
        let route =
            scope != .probes && member.settings.servesWebPage ? PageRoute(request.path, member.json.routes) : nil
        // As in etcd, the list of hosts does not restrict programs at the port for health and metrics.
        if scope != .probes, let rejection = member.settings.hosts.rejection(of: request) {
            commonFields = []
            return respond(rejection)
        }
        commonFields = route == nil ? member.settings.origins.fields(for: request) : []
        if case .call = route { isCall = true }
        if let rejection = browserRejection(of: request, isForPage: route != nil) { return respond(rejection) }
        if let certificate, let error = member.host.revocationError(of: UserCertificate(certificate)) {
            var rejection = JSONAPIError(code: error.code.rawValue, message: error.message)
            rejection.outcome = outcomeIfRejected.rawValue
            return respond(rejection)
        }
        if let route {
            commonFields = member.page.fields
            hasLink = hasLink || isCall
            return member.page.serve(route, request, of: self)
        }
        hasLink = hasLink || isCall
        if hasLink { machine.watchForEnd() }
        member.respond(request, of: self)
    }

    private func browserRejection(of request: HTTP1Request, isForPage: Bool) -> HTTP1Response? {
        guard isForPage || request.fields.contains(where: { $0.name == "origin" }) else { return nil }
        let target: BrowserAccess.Target =
            isForPage ? .page : WebSocketHandshake.isRequested(request.values) ? .webSocket : .api
        return BrowserAccess(member.settings).rejection(of: request, for: target, isSecure: isSecure)
    }
}
