internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Reactor

/// Accepts connections, and forwards their bytes to a member and back without reading them.
final class TCPProxy {
    private let loop: EventLoop
    private let log: Logger
    private let places: [String]
    private let destinations: [Destination]
    private var targets: ForwardingTargets
    private var listener: Listener?

    private static let timeLimit: Duration = .seconds(5)

    /// Every place must have the form `host:port`.
    init(_ places: [String], avoidedFor: Duration, on loop: EventLoop, log: Logger) {
        self.loop = loop
        self.log = log
        self.places = places
        destinations = places.compactMap { Destination($0) }
        targets = ForwardingTargets(count: destinations.count, avoidedFor: avoidedFor)
    }

    /// Starts to listen, and returns the address.
    func listen(on address: SocketAddress) throws(SystemError) -> SocketAddress {
        let listener = try loop.listen(on: address) { [unowned self] connection in
            let link = ForwardedLink(connection)
            connect(link, targets.order(at: loop.now)[...])
        }
        self.listener = listener
        return listener.address
    }

    private func connect(_ link: ForwardedLink, _ order: ArraySlice<Int>) {
        guard link.isWanted else { return }
        guard let target = order.first else { return link.fail() }
        loop.connect(to: destinations[target], DestinationAttempt.Options(within: Self.timeLimit)) { [unowned self] in
            switch $0 {
            case .success(let connection):
                targets.succeeded(target)
                link.connected(connection)
            case .failure(let failure):
                if targets.failed(target, at: loop.now) {
                    log.warn(
                        "cannot connect to a member; using the others until --retry-delay has passed",
                        ["endpoint": .text(places[target]), "error": .text("\(failure)")])
                }
                connect(link, order.dropFirst())
            }
        }
    }
}

/// A client's connection and the one to its member. Each is read only as fast as the other accepts bytes.
private final class ForwardedLink: ConnectionHandler {
    private var client: Connection?
    private var member: Connection?
    /// The side that has finished sending, once one of them has.
    private weak var finished: Connection?

    init(_ client: Connection) {
        self.client = client
        client.handler = self
        client.pauseReading()
    }

    /// Whether the client is still connected.
    var isWanted: Bool { client != nil }

    func connected(_ member: Connection) {
        guard let client else { return member.close() }
        self.member = member
        member.handler = self
        client.resumeReading()
    }

    func fail() { client?.close() }

    private func other(of connection: Connection) -> Connection? { connection === client ? member : client }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        guard let other = other(of: connection) else { return }
        other.write(bytes)
        if other.isCongested { connection.pauseReading() }
    }

    func writable(_ connection: Connection) { other(of: connection)?.resumeReading() }

    func peerFinished(_ connection: Connection) {
        guard let other = other(of: connection) else { return connection.close() }
        guard finished === other else {
            finished = connection
            return other.finishWriting()
        }
        connection.closeAfterFlush()
        other.closeAfterFlush()
    }

    func closed(_ connection: Connection, _ reason: CloseReason) {
        let other = other(of: connection)
        if connection === client { client = nil } else { member = nil }
        other?.closeAfterFlush()
    }
}

/// Chooses the member for the next connection: round-robin, and members that could not be reached lately after all others.
struct ForwardingTargets {
    private let count: Int
    private let avoidedFor: Duration
    private var next = 0
    private var avoidedUntil: [Int: Instant] = [:]

    init(count: Int, avoidedFor: Duration) {
        self.count = count
        self.avoidedFor = avoidedFor
    }

    /// The order in which one connection tries the members.
    mutating func order(at now: Instant) -> [Int] {
        let turn = (0..<count).map { (next + $0) % count }
        next = (next + 1) % count
        let isAvoided = { [avoidedUntil] (target: Int) in avoidedUntil[target].map { now < $0 } ?? false }
        return turn.filter { !isAvoided($0) } + turn.filter(isAvoided)
    }

    /// Returns true if the member was not avoided before.
    mutating func failed(_ target: Int, at now: Instant) -> Bool {
        let isNew = avoidedUntil[target].map { $0 <= now } ?? true
        avoidedUntil[target] = now + avoidedFor
        return isNew
    }

    mutating func succeeded(_ target: Int) { avoidedUntil[target] = nil }
}
