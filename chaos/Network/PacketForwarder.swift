internal import Determinism
internal import LinuxSystem
internal import Synchronization

/// Forwards all packets between the network namespaces.
///
/// Created on one thread, so that errors can be thrown, and then used only by the thread that runs it.
struct PacketForwarder: ~Copyable, @unchecked Sendable {
    /// The longest wait in milliseconds, so that `run` notices when it is stopped.
    private static let napMax: UInt64 = 50
    /// The maximum number of packets to read from one member before the next one has its turn.
    private static let packetsMax = 64
    /// The MTU of networks with jumbo frames. Large packets are efficient, because every packet has the same cost.
    static let packetBytesMax = 9_000

    private let ports: [PacketSwitch.Port]
    private let poll: EventPoll

    init(_ ports: [PacketSwitch.Port]) throws(SystemError) {
        let poll = try EventPoll(eventsMax: Int32(ports.count))
        for (place, port) in ports.enumerated() {
            try port.tunnel.withRaw { (raw) throws(SystemError) in
                try poll.add(raw, .readable, data: UInt64(place))
            }
        }
        self.poll = poll
        self.ports = ports
    }

    /// Forwards packets until it is stopped.
    borrowing func run(_ book: PacketSwitch.OrderBook) {
        var lines: [NetworkLink: PacketLine] = [:]
        var buffer = [UInt8](repeating: 0, count: Self.packetBytesMax)
        while true {
            let nap = Self.nap(until: lines.values.compactMap(\.due).min())
            let count = (try? poll.wait(milliseconds: nap)) ?? 0
            let orders = book.orders.withLock { $0 }
            guard !orders.isStopped else { return }
            for position in 0..<count {
                buffer.withUnsafeMutableBytes { take(from: Int(poll.event(position).data), $0, orders.states, &lines) }
            }
            let now = Self.now
            for way in Array(lines.keys) {
                while let packet = lines[way]?.next(at: now) { packet.withUnsafeBytes { deliver($0, to: way.to) } }
            }
        }
    }

    private borrowing func take(
        from place: Int, _ buffer: UnsafeMutableRawBufferPointer, _ states: [NetworkLink: LinkCondition],
        _ lines: inout [NetworkLink: PacketLine]
    ) {
        for _ in 0..<Self.packetsMax {
            guard case .done(let count)? = try? ports[place].tunnel.read(into: buffer) else { return }
            let packet = UnsafeRawBufferPointer(rebasing: buffer[..<count])
            guard let (way, hasFaults) = NamespaceAddress.way(of: packet), ports.indices.contains(way.to) else {
                continue
            }
            // Packets stay in order: if older packets of the link are still delayed, this one joins them.
            if hasFaults, states[way] != nil || lines[way]?.isEmpty == false {
                let line = PacketLine(seed: UInt64(way.from << 8 + way.to))
                lines[way, default: line].take(Array(packet), states[way] ?? LinkCondition(), at: Self.now)
            } else {
                deliver(packet, to: way.to)
            }
        }
    }

    /// Delivers a packet. It is lost if the member's interface does not accept it.
    private borrowing func deliver(_ packet: UnsafeRawBufferPointer, to place: Int) {
        _ = try? ports[place].tunnel.write(packet)
    }

    private static func nap(until due: Instant?) -> Int32 {
        guard let due else { return Int32(napMax) }
        let now = now
        return due <= now ? 0 : Int32(min(napMax, (due.nanoseconds - now.nanoseconds) / 1_000_000 + 1))
    }

    private static var now: Instant { Instant(nanoseconds: Clocks.monotonic()) }
}

/// The delayed packets of one link.
struct PacketLine {
    private struct Load {
        var due: Instant
        var packet: [UInt8]
    }

    /// The longest time that packets wait for the bandwidth limit. Further packets are lost, as with a full router queue.
    private static let backlogMax = Duration.milliseconds(300)

    private var chance: SplitMix64
    private var loads: ArraySlice<Load> = []
    /// When the last packet has been sent at the link's bandwidth.
    private var freeAt = Instant(nanoseconds: 0)

    init(seed: UInt64) { chance = SplitMix64(seed: seed) }

    var isEmpty: Bool { loads.isEmpty }

    /// When the next packet arrives.
    var due: Instant? { loads.first?.due }

    /// Queues or drops a packet.
    mutating func take(_ packet: [UInt8], _ state: LinkCondition, at now: Instant) {
        let start = max(now, freeAt)
        guard !state.isCut, start - now <= Self.backlogMax,
            Int.random(in: 0..<100, using: &chance) >= state.lostPercent
        else { return }
        if let rate = state.bytesPerSecond {
            freeAt = start + .nanoseconds(1_000_000_000 * Int64(packet.count) / Int64(max(1, rate)))
        }
        loads.append(Load(due: start + state.delay, packet: packet))
    }

    /// Returns the next packet that has arrived.
    mutating func next(at now: Instant) -> [UInt8]? {
        guard let due, due <= now else { return nil }
        return loads.removeFirst().packet
    }
}
