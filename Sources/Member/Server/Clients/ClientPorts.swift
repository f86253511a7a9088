internal import Determinism
internal import GRPC
internal import HTTP2
internal import LinuxSystem
internal import Observability
internal import Reactor
internal import ServerConfiguration
internal import TLS

/// The ports for clients and probes. Accepts, delays and rejects their connections.
final class ClientPorts: MemberPart {
    unowned let member: MemberServer
    private var listeners: [Listener] = []
    private var socketFiles = SocketFileKeeper()
    fileprivate var abuse = AbuseTracker()
    private var rejectionsLoggedNext = Instant(nanoseconds: 0)
    private var rejectionsNotLogged = 0

    init(_ member: MemberServer) { self.member = member }

    // MARK: Ports

    /// Returns the URLs for clients.
    func open() throws(StartError) -> [String] {
        var clientURLs: [String] = []
        for (endpoint, allowsPlain) in settings.clientPorts {
            let listener = try listen(endpoint, "--listen-client-urls", allowsPlain: allowsPlain)
            listeners.append(listener)
            clientURLs.append("\(endpoint.isSecure ? "https" : "http")://\(listener.address)")
        }
        for file in settings.listenClientFiles {
            listeners.append(try listen(file, "--listen-client-urls"))
            clientURLs.append(file.description)
        }
        for endpoint in settings.listenHTTPURLs { listeners.append(try listenForHTTP(endpoint)) }
        for endpoint in settings.listenMetricsURLs { listeners.append(try listenForProbes(endpoint)) }
        return clientURLs
    }

    func close() { for listener in listeners { listener.close() } }

    func everySecond() { abuse.everySecond(now: loop.now) }

    func removeSocketFiles() { socketFiles.removeAll() }

    private func listen(_ endpoint: Endpoint, _ flag: String, allowsPlain: Bool) throws(StartError) -> Listener {
        let address = try endpoint.socketAddress(flag)
        return try PortBinding.listening(at: address, flag) { () throws(SystemError) in
            try loop.listen(on: address, tls: tls(endpoint), allowsPlain: allowsPlain) { [unowned self] connection in
                receive(connection)
            }
        }
    }

    private func listen(_ file: SocketFile, _ flag: String) throws(StartError) -> Listener {
        do throws(SystemError) {
            let address = try SocketFileKeeper.free(file.path)
            let listener = try loop.listen(on: address, tls: file.isSecure ? member.process.certificates.clients : nil)
            {
                [unowned self] connection in receive(connection)
            }
            socketFiles.keep(file.path)
            return listener
        } catch {
            throw StartError("\(flag): \(file): \(error)", code: 1)
        }
    }

    private func tls(_ endpoint: Endpoint) -> TLSContext? {
        endpoint.isSecure ? member.process.certificates.clients : nil
    }

    private func listenForHTTP(_ endpoint: Endpoint) throws(StartError) -> Listener {
        let flag = "--listen-client-http-urls"
        let address = try endpoint.socketAddress(flag)
        return try PortBinding.listening(at: address, flag) { () throws(SystemError) in
            try loop.listen(on: address, tls: tls(endpoint)) { [unowned self] in receive($0, .http) }
        }
    }

    /// Serves health and metrics on a separate port.
    private func listenForProbes(_ endpoint: Endpoint) throws(StartError) -> Listener {
        let flag = "--listen-metrics-urls"
        let address = try endpoint.socketAddress(flag)
        return try PortBinding.listening(at: address, flag) { () throws(SystemError) in
            try loop.listen(on: address, tls: tls(endpoint)) { [unowned self] connection in
                guard member.clientConnections.admit(connection.peer) else { return }
                sniff(connection, .probes)
            }
        }
    }

    // MARK: Connections

    /// Gives a new connection its session. A connection without one is closed.
    private func receive(_ connection: Reactor.Connection, _ scope: HTTPSession.Scope = .everything) {
        let decision = abuse.evaluate(connection.peer, now: loop.now)
        guard decision != .rejected else {
            return recordRejected(connection.peer, because: "too many protocol errors from its address")
        }
        guard member.clientConnections.admit(connection.peer) else {
            if case .waits = decision { abuse.hasWaited(connection.peer) }
            return recordRejected(connection.peer, because: "too many connections")
        }
        guard case .waits(let wait) = decision else { return serve(connection, scope) }
        connection.handler = HeldBackConnection(connection, scope, for: wait, member: member)
    }

    /// Serves an admitted connection: on a connection thread, if there are any.
    func serve(_ connection: Reactor.Connection, _ scope: HTTPSession.Scope) {
        guard scope == .everything, let connectionThreads = member.connectionThreads, let detached = connection.detach()
        else {
            return sniff(connection, scope)
        }
        connectionThreads.serve(detached)
    }

    /// Serves an admitted connection on the member's loop.
    func sniff(_ connection: Reactor.Connection, _ scope: HTTPSession.Scope) {
        let time = member.grpcLimits.transport.handshakeNanoseconds
        connection.handler = SniffingSession(connection, within: time) { [unowned self] version, connection in
            switch version {
            case .one: return member.makeHTTPSession(connection, scope: scope)
            case .two: return member.makeGRPCSession(.socket(connection), scope: scope)
            }
        } ended: { [unowned self] in
            connectionEnded($0)
        }
    }

    func connectionEnded(_ unserved: SniffingSession.Unserved) {
        if let reason = unserved.rejection { recordRejected(unserved.peer, because: reason) }
        connectionEnded(unserved.peer, unserved.abuse)
    }

    func connectionEnded(_ peer: SocketAddress, _ kind: AbuseTracker.Kind) {
        abuse.note(kind, of: peer, now: loop.now)
        member.clientConnections.ended(peer)
    }

    func recordAbuse(_ kind: AbuseTracker.Kind, of connection: Reactor.Connection) {
        abuse.note(kind, of: connection.peer, now: loop.now)
    }

    /// Logs the rejection: at most one line per second, so that clients cannot fill the disk.
    private func recordRejected(_ peer: SocketAddress, because reason: String) {
        guard loop.now >= rejectionsLoggedNext else {
            rejectionsNotLogged += 1
            return
        }
        log.info(
            "rejected a client connection",
            [
                "peer": .text(peer.description), "because": .text(reason),
                "others_before": .count(rejectionsNotLogged),
            ])
        rejectionsLoggedNext = loop.now + .seconds(1)
        rejectionsNotLogged = 0
    }
}

/// A connection from an address with earlier offenses. It is not read for a while.
private final class HeldBackConnection: ConnectionHandler {
    private unowned let member: MemberServer
    private var timer: TimerID?

    init(_ connection: Reactor.Connection, _ scope: HTTPSession.Scope, for wait: Duration, member: MemberServer) {
        self.member = member
        connection.pauseReading()
        timer = member.loop.schedule(after: wait) { [unowned member] in
            // A connection that has just been closed is counted in `closed`.
            guard connection.isOpen else { return }
            member.ports.abuse.hasWaited(connection.peer)
            connection.resumeReading()
            member.ports.serve(connection, scope)
        }
    }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Reactor.Connection) {}

    func closed(_ connection: Reactor.Connection, _ reason: CloseReason) {
        if let timer { member.loop.cancel(timer) }
        member.ports.abuse.hasWaited(connection.peer)
        member.ports.connectionEnded(SniffingSession.Unserved(peer: connection.peer))
    }
}
