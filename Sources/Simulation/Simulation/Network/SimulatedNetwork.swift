internal import Bytes
public import Determinism
public import Replica

/// The links between members, and from clients to members. Decides when messages arrive, how often, and whether at all.
///
/// A link is one direction between two nodes. It uses a connection that the sender opened. The network has no queue of messages: it returns
/// when a message is due, the run passes the message back at that time, and ``delivers(_:_:from:to:at:)`` decides whether it still arrives.
public struct SimulatedNetwork: Sendable {
    public static let nodesMax = 64

    public var options: NetworkOptions
    public let nodes: Int
    public private(set) var statistics = NetworkStatistics()
    private var links: [Link]
    private var layers: [(id: NetworkLayer.ID, layer: NetworkLayer)] = []
    private var layersMade = 0
    private var recorded = RecordedMessages()
    private var random: SplitMix64

    private struct Link {
        /// The number of the link's current connection.
        var connection: UInt32 = 0
        /// When the last message of an ordered link arrives.
        var lastDue: UInt64 = 0
        /// Until when earlier messages use the limited bandwidth.
        var busyUntil: UInt64 = 0
    }

    public init(nodes: Int, options: NetworkOptions = NetworkOptions(), seed: UInt64) {
        invariant((1...Self.nodesMax).contains(nodes), "a network has 1 to 64 nodes")
        self.nodes = nodes
        self.options = options
        links = [Link](repeating: Link(), count: nodes * nodes)
        random = SplitMix64(seed: seed)
    }

    // MARK: Messages

    /// Sends a message between members. ``replay(at:)`` may send it again at any later time.
    public mutating func route(
        _ message: PeerMessage, bytes: Int, from sender: NetworkNode, to receiver: NetworkNode, at now: Instant
    ) -> Routing {
        if options.replays != .never { recorded.see(message, from: sender, to: receiver, at: now, &random) }
        return route(MessageKind(message), bytes: bytes, from: sender, to: receiver, at: now)
    }

    /// Sends a message that is never replayed, so that only its kind is needed.
    public mutating func route(
        _ kind: MessageKind, bytes: Int, from sender: NetworkNode, to receiver: NetworkNode, at now: Instant
    ) -> Routing {
        statistics.count(kind)
        var transit = Transit(options, now)
        for slot in layers.indices where layers[slot].layer.links.contains(from: sender, to: receiver) {
            if let loss = transit.meet(layers[slot].layer, kind, &random) { return lose(loss) }
        }
        if random.happens(options.loss) { return lose(.dropped) }
        if random.happens(transit.breaks) {
            statistics.broken += 1
            reset(from: sender, to: receiver)
            return .breaks
        }
        return send(transit, bytes, on: sender.position * nodes + receiver.position)
    }

    /// Whether a due message is delivered: its connection must still exist, and no layer may stop the message now.
    public func delivers(
        _ arrival: Arrival, _ kind: MessageKind, from sender: NetworkNode, to receiver: NetworkNode, at now: Instant
    ) -> Bool {
        if let connection = arrival.connection,
            connection != links[sender.position * nodes + receiver.position].connection
        {
            return false
        }
        for slot in layers.indices where layers[slot].layer.links.contains(from: sender, to: receiver) {
            if layers[slot].layer.stops(kind, at: now) { return false }
        }
        return true
    }

    /// Sometimes returns an old message, with the probability ``NetworkOptions/replays``. Call it once for each message sent.
    public mutating func replay(at now: Instant) -> Replay? {
        guard random.happens(options.replays), let record = recorded.draw(&random) else { return nil }
        statistics.replayed += 1
        let due = now.nanoseconds + UInt64(options.delay.draw(&random))
        return Replay(
            message: record.message, from: record.from, to: record.to, sent: record.sent,
            arrival: Arrival(due: Instant(nanoseconds: due), connection: nil, isCorrupted: false))
    }

    private mutating func lose(_ loss: Routing.Loss) -> Routing {
        statistics.count(loss)
        return .lost(loss)
    }

    private mutating func send(_ transit: Transit, _ bytes: Int, on link: Int) -> Routing {
        var departure = transit.now
        if transit.bytesPerSecond > 0 {
            departure = max(departure, links[link].busyUntil)
            let queueMax = UInt64(options.queueBytesMax) * 1_000_000_000 / UInt64(transit.bytesPerSecond)
            guard departure - transit.now <= queueMax else { return lose(.queueFull) }
            departure += UInt64(bytes) * 1_000_000_000 / UInt64(transit.bytesPerSecond)
            links[link].busyUntil = departure
        }
        let travel = transit.delay + options.delay.draw(&random)
        var due = max(departure, transit.cloggedUntil) + UInt64(travel)
        if options.isOrdered {
            due = max(due, links[link].lastDue)
            links[link].lastDue = due
        }
        let arrival = Arrival(
            due: Instant(nanoseconds: due), connection: links[link].connection, isCorrupted: corrupts(transit))
        return .arrives(arrival, again: duplicate(due, transit))
    }

    private mutating func duplicate(_ due: UInt64, _ transit: Transit) -> Arrival? {
        guard random.happens(transit.duplication) else { return nil }
        statistics.duplicated += 1
        let later = due + UInt64(options.duplicateDelay.draw(&random))
        return Arrival(due: Instant(nanoseconds: later), connection: nil, isCorrupted: corrupts(transit))
    }

    private mutating func corrupts(_ transit: Transit) -> Bool {
        let isCorrupted = random.happens(transit.corruption)
        if isCorrupted { statistics.corrupted += 1 }
        return isCorrupted
    }

    // MARK: Connections

    /// The result of an attempt to connect to another node. A handshake needs both directions.
    public func connects(from sender: NetworkNode, to receiver: NetworkNode, at now: Instant) -> Handshake {
        var handshake = Handshake.established
        for (_, layer) in layers {
            let isForward = layer.links.contains(from: sender, to: receiver)
            guard isForward || layer.links.contains(from: receiver, to: sender) else { continue }
            switch layer.effect {
            case .rejects: if isForward { return .rejected }
            case .blocks(let kinds): if kinds == .all { handshake = .timedOut }
            case .flaps(let flapping): if !flapping.isUp(at: now) { handshake = .timedOut }
            case .clogs(let until): if now < until { handshake = .timedOut }
            case .loses, .delays, .duplicates, .corrupts, .breaks, .limits: break
            }
        }
        return handshake
    }

    /// Ends the link's connection, which loses all messages in flight on it. The next connection is open immediately.
    public mutating func reset(from sender: NetworkNode, to receiver: NetworkNode) {
        let link = sender.position * nodes + receiver.position
        links[link] = Link(connection: links[link].connection &+ 1)
    }

    /// Ends all connections that a machine has opened or accepted, as when its process ends.
    public mutating func resetAll(of node: NetworkNode) {
        for other in 0..<nodes {
            reset(from: node, to: NetworkNode(other))
            reset(from: NetworkNode(other), to: node)
        }
    }

    // MARK: Layers

    /// Applies an effect to some links until it is removed. If it refuses connections, existing ones end too.
    public mutating func add(_ layer: NetworkLayer) -> NetworkLayer.ID {
        layersMade += 1
        let id = NetworkLayer.ID(rawValue: layersMade)
        layers.append((id, layer))
        if case .rejects = layer.effect {
            for link in layer.links.links { reset(from: link.from, to: link.to) }
        }
        return id
    }

    public mutating func remove(_ id: NetworkLayer.ID) {
        layers.removeAll { $0.id == id }
    }

    /// Removes all layers.
    public mutating func heal() { layers = [] }
}

/// Counters of the network.
public struct NetworkStatistics: Hashable, Sendable {
    /// Indexed by ``MessageKind/rawValue``.
    private var sentByKind = [Int](repeating: 0, count: MessageKind.allCases.count)
    /// Indexed by ``Routing/Loss/rawValue``.
    private var lostByCause = [Int](repeating: 0, count: Routing.Loss.allCases.count)
    public internal(set) var duplicated = 0
    public internal(set) var corrupted = 0
    public internal(set) var broken = 0
    public internal(set) var replayed = 0

    init() {}

    public func sent(_ kind: MessageKind) -> Int { sentByKind[Int(kind.rawValue)] }
    public func lost(_ cause: Routing.Loss) -> Int { lostByCause[Int(cause.rawValue)] }
    public var sent: Int { sentByKind.reduce(0, +) }

    mutating func count(_ kind: MessageKind) { sentByKind[Int(kind.rawValue)] += 1 }
    mutating func count(_ cause: Routing.Loss) { lostByCause[Int(cause.rawValue)] += 1 }
}

/// The combined effects of all layers on a message.
struct Transit {
    let now: UInt64
    private let moment: Instant
    /// Delay in nanoseconds, in addition to that of the link itself.
    var delay = 0
    var cloggedUntil: UInt64 = 0
    var duplication: Odds
    var corruption: Odds
    var breaks: Odds
    /// 0 for no limit.
    var bytesPerSecond: Int

    init(_ options: NetworkOptions, _ now: Instant) {
        self.now = now.nanoseconds
        moment = now
        duplication = options.duplication
        corruption = options.corruption
        breaks = options.breaks
        bytesPerSecond = options.bytesPerSecond
    }

    /// Applies the effect of a layer. Returns the cause if the message is lost there.
    mutating func meet(_ layer: NetworkLayer, _ kind: MessageKind, _ random: inout SplitMix64) -> Routing.Loss? {
        switch layer.effect {
        case .blocks, .rejects, .flaps:
            return layer.stops(kind, at: moment) ? .cut : nil
        case .loses(let odds, let kinds):
            return kinds.contains(kind) && random.happens(odds) ? .dropped : nil
        case .clogs(let until): cloggedUntil = max(cloggedUntil, until.nanoseconds)
        case .delays(let distribution): delay += distribution.draw(&random)
        case .duplicates(let odds): duplication = duplication + odds
        case .corrupts(let odds): corruption = corruption + odds
        case .breaks(let odds): breaks = breaks + odds
        case .limits(let rate): bytesPerSecond = bytesPerSecond == 0 ? rate : min(bytesPerSecond, rate)
        }
        return nil
    }
}
