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
        // Taken before, because a connection ends the sessions of its JSON calls with it.
        let sizes = sessions.grpc.values.map { ($0, $0.held.all + (withResponses ? $0.backlogBytes : 0)) }
        for (session, bytes) in sizes.sorted(by: { ($0.1, $0.0.number) > ($1.1, $1.0.number) }) {
            guard excess > 0 else { return }
            excess -= bytes
            guard !session.hasEnded else { continue }
            log.warn(
                "memory is short: closing the connection that takes the most",
                ["peer": .text("\(session.peer)"), "bytes": .count(bytes)])
            session.evict()
        }
    }
}
