internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Reactor

/// Accepts, delays and rejects client connections.
extension MemberServer {
    /// Gives a new connection its session. A connection without one is closed.
    func receive(_ connection: Connection) {
        let decision = abuse.evaluate(connection.peer, now: loop.now)
        guard decision != .rejected else {
            return recordRejected(connection, because: "too many protocol errors from its address")
        }
        guard clientConnections.admit(connection.peer) else {
            if case .waits = decision { abuse.hasWaited(connection.peer) }
            return recordRejected(connection, because: "too many connections")
        }
        if case .waits(let wait) = decision {
            connection.handler = SniffingSession(member: self, connection: connection, heldBackFor: wait)
        } else {
            connection.handler = SniffingSession(member: self, connection: connection)
        }
    }

    func recordAbuse(_ kind: AbuseTracker.Kind, of connection: Connection) {
        abuse.note(kind, of: connection.peer, now: loop.now)
    }

    /// Logs the rejection: at most one line per second, so that clients cannot fill the disk.
    func recordRejected(_ connection: Connection, because reason: String) {
        guard loop.now >= rejectionsLoggedNext else {
            rejectionsNotLogged += 1
            return
        }
        log.info(
            "rejected a client connection",
            [
                "peer": .text(connection.peer.description), "because": .text(reason),
                "others_before": .count(rejectionsNotLogged),
            ])
        rejectionsLoggedNext = loop.now + .seconds(1)
        rejectionsNotLogged = 0
    }
}
