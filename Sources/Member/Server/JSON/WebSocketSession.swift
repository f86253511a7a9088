internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HTTP1
internal import JSONAPI
internal import LinuxSystem
internal import Reactor
internal import Services
internal import TLS
internal import WebSocket

/// One call as JSON over WebSocket, as in etcd's gateway. Each message from the client contains requests.
/// Each response is a text message, with what would be a line over HTTP/1.1. The connection ends with the call.
final class WebSocketSession: JSONClient {
    private unowned let member: MemberServer
    private let connection: Connection
    let account: MemoryAccount
    private let method: AnyMethod
    /// The initial request. Its header fields become metadata of the call.
    private var request: HTTP1Request
    private var machine: WebSocketConnection
    private lazy var link = JSONLink(member: member, owner: self)
    private var hasBegun = false
    /// The outcome of the call if this session ends it. It is unknown once a request has been passed on.
    private var outcomeIfRejected: RequestError.Outcome
    /// The response to a ping, held back while the client does not read.
    private var heldPong: [UInt8]?
    /// When to close the connection of a client that does not respond to the close frame.
    private var closesAt: Instant?
    private var lastSentAt: Instant
    private var messageBegan: Instant?
    /// A message that never ends would keep memory that all JSON requests share.
    private static let messageTimeout: Duration = .seconds(120)

    private static let closeTimeout: Duration = .seconds(5)
    /// Proxies commonly close a connection that is silent for a minute.
    private static let pingInterval: Duration = .seconds(30)

    init(
        _ method: AnyMethod, _ request: HTTP1Request, token: String?, on connection: Connection,
        _ account: MemoryAccount, of member: MemberServer
    ) {
        self.account = account
        self.member = member
        self.connection = connection
        self.method = method
        self.request = request
        outcomeIfRejected = request.outcomeIfRejected
        if let token {
            self.request.fields.removeAll { $0.name == "authorization" }
            self.request.fields.append(HTTP1Field("authorization", "Bearer \(token)"))
        }
        var limits = WebSocketLimits()
        limits.messageBytesMax = member.httpLimits.bodyBytesMax
        machine = WebSocketConnection(limits: limits)
        lastSentAt = member.loop.now
    }

    /// A bidirectional stream begins at once, any other call with its only request.
    func start() {
        request.body = []
        if method.streaming == .bidirectional { begin() }
    }

    // MARK: From the client

    /// The bytes of a message that is not complete.
    var heldBytes: Int { machine.heldBytes }

    func received(_ bytes: UnsafeRawBufferPointer) {
        let step = machine.receive(bytes, reasonPrefix: reasonPrefix)
        if let pong = step.pong {
            if connection.isCongested { heldPong = pong } else { send(pong) }
        }
        for message in step.messages where machine.isOpen { take(message) }
        if !step.write.isEmpty { send(step.write) }
        if step.isOver {
            link.close()
            connection.closeAfterFlush()
        }
        messageBegan = heldBytes == 0 ? nil : step.messages.isEmpty ? messageBegan ?? member.loop.now : member.loop.now
    }

    /// The member has no memory for the message that is arriving.
    func refuse() { fail(.tryAgainLater, BufferedRequest.refusal) }

    /// Drops the message that is arriving, and ends the call.
    private func fail(_ code: WebSocketCloseCode, _ cause: String) {
        send(machine.fail(code, reasonPrefix + cause))
        link.close()
        closesAt = member.loop.now + Self.closeTimeout
    }

    /// The reason of a close frame begins with the outcome.
    private var reasonPrefix: String { outcomeIfRejected.rawValue + ": " }

    private func take(_ message: [UInt8]) {
        guard method.streaming == .bidirectional else {
            // Messages after the only request of a call are ignored.
            guard !hasBegun else { return }
            request.body = message
            defer { request.body = [] }
            return begin()
        }
        do throws(JSONAPIError) {
            let messages = try JSONRequest.messages(of: method, in: message, member.json.transcoder)
            outcomeIfRejected = .unknown
            switch link.emit(messages) {
            case .hasRoom: break
            case .isFull: connection.pauseReading()
            case .isOver:
                throw JSONAPIError(
                    code: StatusCode.resourceExhausted.rawValue, message: "too many requests are waiting")
            }
        } catch {
            respond(error)
        }
    }

    private func begin() {
        hasBegun = true
        do throws(JSONAPIError) {
            var call = try JSONRequest(method, request, member.json.transcoder)
            call.staysOpen = method.streaming == .bidirectional
            if !call.staysOpen { outcomeIfRejected = .unknown }
            link.start(call)
        } catch {
            respond(error)
        }
    }

    func writable() {
        if let pong = heldPong.take(), machine.isOpen { send(pong) }
        link.resume()
    }

    /// The connection was closed.
    func closed() { link.close() }

    func checkDeadlines(now: Instant) {
        link.checkDeadlines()
        if let closesAt, closesAt <= now { return connection.close() }
        if let messageBegan, messageBegan + Self.messageTimeout <= now {
            self.messageBegan = nil
            fail(.policyViolation, "holdfast: a message took too long")
            return connection.closeAfterFlush()
        }
        if machine.isOpen, !connection.isCongested, lastSentAt + Self.pingInterval <= now {
            send(WebSocketConnection.pingFrame)
        }
    }

    // MARK: Responses

    var certificate: PeerCertificate? { connection.peerCertificate }
    var peer: SocketAddress { connection.peer }
    var isCongested: Bool { connection.isCongested }

    func maySendMore() {
        if messageBegan != nil { messageBegan = member.loop.now }
        connection.resumeReading()
    }

    func respond(_ response: HTTP1Response) {
        write(response.body)
        end(.normal)
    }

    func respond(_ rejection: JSONAPIError) {
        write(rejection.body)
        end(rejection.closeCode, outcome: rejection.outcome ?? outcomeIfRejected.rawValue)
    }

    func beginStream() {}

    func write(_ line: [UInt8]) {
        guard machine.isOpen else { return }
        send(WebSocketConnection.textFrame(line.last == 0x0A ? line.dropLast() : line[...]))
    }

    func endStream(_ rejection: JSONAPIError?) {
        if let rejection { write(rejection.line) }
        end(rejection?.closeCode ?? .normal, outcome: rejection?.outcome)
    }

    /// The reason of the close frame carries the outcome, as `Holdfast-Outcome` does over HTTP.
    private func end(_ code: WebSocketCloseCode, outcome: String? = nil) {
        guard machine.isOpen else { return }
        send(machine.close(code, outcome ?? ""))
        // If an invalid request has ended the call, it is still open in the member.
        link.close()
        connection.resumeReading()
        closesAt = member.loop.now + Self.closeTimeout
    }

    private func send(_ bytes: [UInt8]) {
        connection.write(bytes)
        lastSentAt = member.loop.now
    }
}

extension JSONAPIError {
    /// Shows clients whether the same request can succeed later.
    fileprivate var closeCode: WebSocketCloseCode {
        switch httpStatus {
        case 503: .tryAgainLater
        case 500...: .internalError
        default: .policyViolation
        }
    }
}
