internal import Coordination
internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services

/// Measures the memory of the process for the ``MemoryBudget``, and applies it to what arrives on sockets.
extension MemberServer {
    /// The share of the limit that one connection stands for: its buffers, TLS, and its first calls.
    private static let connectionBytes = 128 << 10
    /// So many connections are accepted even when memory is critical, so that probes and operators get through.
    private static let connectionsWhenCritical = 16
    /// How long it may take until the memory of closed connections is free. A measurement shows that only after a later trim.
    private static let evictionTime: Duration = .seconds(5)

    /// Call this at each tick, and when the budget asks for it.
    func measureMemory() {
        let resident = ResidentMemory.bytes
        if let kept = host.memory.connectionsKeep(atResident: resident) {
            evictLargestConnections(keeping: kept.bytes, withResponses: kept.withResponses)
        }
        host.memory.hasEvicted = clientConnections.evictedAt.map { process.trimmedAt < $0 + Self.evictionTime } ?? false
        host.measureMemory(resident: resident, trim: process.keep)
        reporter.reportIfOutOfMemory()
        let (memory, held) = (host.memory, clientConnections.held)
        clientConnections.heldAllowed = CallMemory(
            all: held.all + memory.room(beside: held.all), arriving: held.arriving + memory.room(beside: held.arriving))
        clientConnections.perAddressAllowed = memory.limit / Self.connectionBytes / 4 * 3
        clientConnections.totalAllowed =
            memory.isCritical
            ? min(clientConnections.totalAllowed, clientConnections.count + Self.connectionsWhenCritical)
            : memory.limit / Self.connectionBytes
    }

    /// Otherwise the clients that hold the most would raise NOSPACE for all.
    private func evictLargestConnections(keeping kept: Int, withResponses: Bool) {
        var excess = clientConnections.held.all + (withResponses ? host.memory.responseBytes : 0) - kept
        guard excess > 0 else { return }
        clientConnections.evictedAt = loop.now
        // The sizes are taken before, because a connection ends the sessions of its JSON calls with it.
        var holders = sessions.grpc.values.map { session in
            Holder(
                bytes: session.held.all + (withResponses ? session.backlogBytes : 0), number: session.number,
                peer: session.peer, evict: session.hasEnded ? nil : session.evict)
        }
        for session in sessions.web.values where withResponses && session.backlogBytes > 0 {
            holders.append(
                Holder(bytes: session.backlogBytes, number: session.number, peer: session.peer, evict: session.evict))
        }
        for holder in holders.sorted(by: { ($0.bytes, $0.number) > ($1.bytes, $1.number) }) {
            guard excess > 0 else { return }
            excess -= holder.bytes
            guard let evict = holder.evict else { continue }
            log.warn(
                "memory is short: closing the connection that takes the most",
                ["peer": .text("\(holder.peer)"), "bytes": .count(holder.bytes)])
            evict()
        }
    }

    private struct Holder {
        var bytes: Int
        var number: UInt32
        var peer: SocketAddress
        /// Nil if the connection has ended, and its memory is being freed.
        var evict: (() -> Void)?
    }
}
