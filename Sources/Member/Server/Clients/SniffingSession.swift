internal import HTTP1
internal import LinuxSystem
internal import Reactor

/// A client connection whose protocol is not known yet.
final class SniffingSession: ConnectionHandler {
    enum HTTPVersion { case one, two }

    /// A connection that ended before its protocol was known.
    struct Unserved {
        var peer: SocketAddress
        /// Why it was rejected, for the log; nil if the client left or stayed silent.
        var rejection: String?
        /// What to record for the address.
        var abuse = AbuseTracker.Kind.end(percentUsed: 0, hasRequested: false)
    }

    private let makeSession: (HTTPVersion, Connection) -> any ConnectionHandler
    private let ended: (Unserved) -> Void
    private var outcome: Unserved
    private var seen: [UInt8] = []
    private var timer: TimerID?

    /// Calls one of the two closures, once. Closes a connection that sends nothing in time; 0 is no limit.
    init(
        _ connection: Connection, within nanoseconds: UInt64,
        makeSession: @escaping (HTTPVersion, Connection) -> any ConnectionHandler,
        ended: @escaping (Unserved) -> Void
    ) {
        self.makeSession = makeSession
        self.ended = ended
        outcome = Unserved(peer: connection.peer)
        guard nanoseconds > 0 else { return }
        timer = connection.loop.schedule(after: .nanoseconds(nanoseconds)) { [weak self] in
            self?.timer = nil
            connection.close()
        }
    }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        seen.append(contentsOf: bytes)
        let session: any ConnectionHandler
        switch ProtocolSniffer.decision(on: seen) {
        case .needMoreBytes: return
        case .http2: session = makeSession(.two, connection)
        case .http1: session = makeSession(.one, connection)
        case .reject(let reason):
            (outcome.rejection, outcome.abuse) = (reason, .abuse)
            return connection.close()
        }
        stopWaiting(for: connection)
        connection.handler = session
        seen.withUnsafeBytes { session.received($0, on: connection) }
        seen = []
    }

    /// Nothing was sent in either direction, so the connection can be closed at once.
    func peerFinished(_ connection: Connection) { connection.close() }

    func closed(_ connection: Connection, _ reason: CloseReason) {
        stopWaiting(for: connection)
        if case .insecure(let failure) = reason { outcome.rejection = "no TLS: \(failure)" }
        ended(outcome)
    }

    private func stopWaiting(for connection: Connection) {
        if let timer = timer.take() { connection.loop.cancel(timer) }
    }
}
