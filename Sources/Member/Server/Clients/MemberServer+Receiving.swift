internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Reactor

/// Accepts, delays and rejects client connections.
extension MemberServer {
    /// Gives a new connection its session. A connection without one is closed.
    func receive(_ connection: Connection, _ scope: HTTPSession.Scope = .everything) {
        let decision = abuse.evaluate(connection.peer, now: loop.now)
        guard decision != .rejected else {
            return recordRejected(connection.peer, because: "too many protocol errors from its address")
        }
        guard clientConnections.admit(connection.peer) else {
            if case .waits = decision { abuse.hasWaited(connection.peer) }
            return recordRejected(connection.peer, because: "too many connections")
        }
        guard case .waits(let wait) = decision else { return serve(connection, scope) }
        connection.handler = HeldBackConnection(connection, scope, for: wait, member: self)
    }

    /// Serves an admitted connection: on a connection thread, if there are any.
    func serve(_ connection: Connection, _ scope: HTTPSession.Scope) {
        guard scope == .everything, let connectionThreads, let detached = connection.detach() else {
            return sniff(connection, scope)
        }
        connectionThreads.serve(detached)
    }

    /// Serves an admitted connection on the member's loop.
    func sniff(_ connection: Connection, _ scope: HTTPSession.Scope) {
        let time = handshakeNanoseconds
        connection.handler = SniffingSession(connection, within: time) { [unowned self] version, connection in
            switch version {
            case .one: return makeHTTPSession(connection, scope: scope)
            case .two: return makeGRPCSession(.socket(connection), scope: scope)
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
        clientConnections.ended(peer)
    }

    func recordAbuse(_ kind: AbuseTracker.Kind, of connection: Connection) {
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

    init(_ connection: Connection, _ scope: HTTPSession.Scope, for wait: Duration, member: MemberServer) {
        self.member = member
        connection.pauseReading()
        timer = member.loop.schedule(after: wait) { [unowned member] in
            // A connection that has just been closed is counted in `closed`.
            guard connection.isOpen else { return }
            member.abuse.hasWaited(connection.peer)
            connection.resumeReading()
            member.serve(connection, scope)
        }
    }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {}

    func closed(_ connection: Connection, _ reason: CloseReason) {
        if let timer { member.loop.cancel(timer) }
        member.abuse.hasWaited(connection.peer)
        member.connectionEnded(SniffingSession.Unserved(peer: connection.peer))
    }
}
