internal import LinuxSystem
internal import Reactor

/// A connection to a route, the matching connection to the route's target, and the bytes between them.
///
/// The end of a stream is delayed like the bytes before it. If the link is cut, one side does not learn that the other has closed.
final class ProxyConnection {
    private static let timeLimit = Duration.seconds(5)

    private let loop: EventLoop
    private let there: DelayedStream
    private let back: DelayedStream
    private let ended: (ProxyConnection) -> Void
    private var openCount = 1

    init(
        from caller: Int, _ connection: Connection, to place: Int, on loop: EventLoop,
        _ ended: @escaping (ProxyConnection) -> Void
    ) {
        self.loop = loop
        self.ended = ended
        there = DelayedStream(NetworkLink(from: caller, to: place), on: loop)
        back = DelayedStream(NetworkLink(from: place, to: caller), on: loop)
        there.source = connection
        back.sink = connection
        connection.handler = Side(self, incoming: there, outgoing: back)
    }

    func connect(to target: SocketAddress) {
        loop.connect(to: target, within: Self.timeLimit) { [self] outcome in
            guard case .connected(let connection) = outcome else {
                back.sink?.close()
                return
            }
            openCount += 1
            there.sink = connection
            back.source = connection
            connection.handler = Side(self, incoming: back, outgoing: there)
            there.move()
        }
    }

    func update(_ states: [NetworkLink: LinkCondition]) {
        for delayed in [there, back] { delayed.state = states[delayed.way] ?? LinkCondition() }
    }

    private func closed() {
        openCount -= 1
        if openCount == 0 { ended(self) }
    }

    /// Handles the events of one of the two connections.
    private final class Side: ConnectionHandler {
        private let proxied: ProxyConnection
        private let incoming: DelayedStream
        private let outgoing: DelayedStream

        init(_ proxied: ProxyConnection, incoming: DelayedStream, outgoing: DelayedStream) {
            self.proxied = proxied
            self.incoming = incoming
            self.outgoing = outgoing
        }

        func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) { incoming.take(Array(bytes)) }

        func peerFinished(_ connection: Connection) { incoming.finish() }

        func writable(_ connection: Connection) { outgoing.move() }

        func closed(_ connection: Connection, _ reason: CloseReason) {
            incoming.source = nil
            incoming.finish()
            outgoing.lose()
            proxied.closed()
        }
    }
}
