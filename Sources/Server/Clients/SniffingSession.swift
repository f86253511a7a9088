internal import HTTP1
internal import Reactor

/// A client connection whose protocol is not known yet.
final class SniffingSession: ConnectionHandler {
    private unowned let member: MemberServer
    private var seen: [UInt8] = []
    private var timer: TimerID?
    private var isHeldBack = false
    /// What to record for the address if the connection ends in this state.
    private var abuse = AbuseTracker.Kind.end(percentUsed: 0, hasRequested: false)

    private let scope: HTTPSession.Scope

    /// For an address with earlier offenses: does not read the connection for this time.
    init(member: MemberServer, connection: Connection, heldBackFor wait: Duration) {
        self.member = member
        scope = .everything
        isHeldBack = true
        connection.pauseReading()
        timer = member.loop.schedule(after: wait) { [weak self] in
            guard let self else { return }
            stopHoldingBack(connection)
            connection.resumeReading()
            awaitWord(of: connection)
        }
    }

    init(member: MemberServer, connection: Connection, scope: HTTPSession.Scope = .everything) {
        self.member = member
        self.scope = scope
        awaitWord(of: connection)
    }

    /// Closes a connection that sends nothing.
    private func awaitWord(of connection: Connection) {
        timer = member.loop.schedule(after: Self.timeLimit) { [weak self] in
            self?.timer = nil
            connection.close()
        }
    }

    private func stopHoldingBack(_ connection: Connection) {
        guard isHeldBack else { return }
        isHeldBack = false
        member.abuse.hasWaited(connection.peer)
    }

    private static let timeLimit: Duration = .seconds(10)

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        seen.append(contentsOf: bytes)
        let session: any ConnectionHandler
        switch ProtocolSniffer.decision(on: seen) {
        case .needMoreBytes: return
        case .http2: session = member.makeGRPCSession(.socket(connection), scope: scope)
        case .http1: session = member.makeHTTPSession(connection, scope: scope)
        case .reject(let reason):
            member.recordRejected(connection, because: reason)
            abuse = .abuse
            connection.close()
            return
        }
        stopWaiting()
        connection.handler = session
        seen.withUnsafeBytes { session.received($0, on: connection) }
        seen = []
    }

    /// Nothing was sent in either direction, so the connection can be closed at once.
    func peerFinished(_ connection: Connection) { connection.close() }

    func closed(_ connection: Connection, _ reason: CloseReason) {
        stopWaiting()
        stopHoldingBack(connection)
        if case .insecure(let failure) = reason { member.recordRejected(connection, because: "no TLS: \(failure)") }
        member.recordAbuse(abuse, of: connection)
        member.clientConnections.ended(connection.peer)
    }

    private func stopWaiting() {
        if let timer { member.loop.cancel(timer) }
        timer = nil
    }
}
