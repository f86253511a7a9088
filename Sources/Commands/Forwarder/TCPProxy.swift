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
    private var links: [Int: [ObjectIdentifier: ForwardedLink]] = [:]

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

    /// A member that is frozen, cut off or corrupt still accepts connections, so each is asked whether it is ready.
    func beginProbes() { for target in destinations.indices where destinations.count > 1 { probe(target) } }

    /// - Parameter doubts: how often in a row the member has not understood the probe; nil once it has. A member with TLS would log each one.
    private func probe(_ target: Int, doubts: Int? = 0) {
        ReadinessProbe.ask(destinations[target], named: places[target], on: loop) { [unowned self] result in
            if targets.probed(target, result), let open = links.removeValue(forKey: target), !open.isEmpty {
                log.warn(
                    "a member is not ready; closing its connections, so that their clients get another one",
                    ["endpoint": .text(places[target])])
                for link in open.values { link.abort() }
            }
            let doubts = result == .ready ? nil : doubts.map { result == .unsupported ? $0 + 1 : 0 }
            if doubts ?? 0 < 3 { loop.schedule(after: .seconds(1)) { [unowned self] in probe(target, doubts: doubts) } }
        }
    }

    private func connect(_ link: ForwardedLink, _ order: ArraySlice<Int>) {
        guard link.isWanted else { return }
        guard let target = order.first else { return link.fail() }
        loop.connect(to: destinations[target], DestinationAttempt.Options(within: Self.timeLimit)) { [unowned self] in
            switch $0 {
            case .success(let connection):
                targets.succeeded(target)
                link.connected(connection)
                guard link.isWanted else { return }
                let id = ObjectIdentifier(link)
                links[target, default: [:]][id] = link
                link.onEnd = { [weak self] in self?.links[target]?[id] = nil }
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
    var onEnd = {}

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

    func abort() { for connection in [member, client] { connection?.close() } }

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
        onEnd()
    }
}

/// Chooses the member for the next connection: round-robin, and members that are not ready or could not be reached lately after all others.
struct ForwardingTargets {
    private let count: Int
    private let avoidedFor: Duration
    private var next = 0
    private var avoidedUntil: [Int: Instant] = [:]
    /// Nil for a member that has not responded to a probe, 0 for one that is ready. Otherwise 1, and 1 more for each probe that it has
    /// failed since while another member was ready. So an election, which all fail, closes no connection.
    private var failedProbes: [Int: Int] = [:]

    init(count: Int, avoidedFor: Duration) {
        self.count = count
        self.avoidedFor = avoidedFor
    }

    /// The order in which one connection tries the members.
    mutating func order(at now: Instant) -> [Int] {
        let turn = (0..<count).map { (next + $0) % count }
        next = (next + 1) % count
        let isAvoided = { [avoidedUntil] (target: Int) in avoidedUntil[target].map { now < $0 } ?? false }
        let order = turn.filter { !isAvoided($0) } + turn.filter(isAvoided)
        return order.filter { failedProbes[$0] ?? 0 == 0 } + order.filter { failedProbes[$0] ?? 0 > 0 }
    }

    /// Returns whether the member's connections should move to another one.
    mutating func probed(_ target: Int, _ result: ReadinessProbe.Result) -> Bool {
        let before = failedProbes.removeValue(forKey: target) ?? 0
        if result == .ready { failedProbes[target] = 0 }
        if result == .notReady { failedProbes[target] = failedProbes.values.contains(0) ? before + 1 : 1 }
        return failedProbes[target] ?? 0 > 2
    }

    /// Returns true if the member was not avoided before.
    mutating func failed(_ target: Int, at now: Instant) -> Bool {
        let isNew = avoidedUntil[target].map { $0 <= now } ?? true
        avoidedUntil[target] = now + avoidedFor
        return isNew
    }

    mutating func succeeded(_ target: Int) { avoidedUntil[target] = nil }
}
