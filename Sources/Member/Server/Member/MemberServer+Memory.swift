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

    /// Call this at each tick, and when the budget asks for it.
    func measureMemory() {
        host.measureMemory(resident: ResidentMemory.bytes, trim: process.keep)
        reporter.reportIfOutOfMemory()
        if clientConnections.heldBytes > host.memory.callBytesKept { evictLargestConnections() }
        let (memory, held) = (host.memory, clientConnections.heldBytes)
        clientConnections.heldBytesAllowed = held + memory.room(beside: held)
        clientConnections.perAddressAllowed = memory.limit / Self.connectionBytes / 4 * 3
        clientConnections.totalAllowed =
            memory.isCritical
            ? min(clientConnections.totalAllowed, clientConnections.count + Self.connectionsWhenCritical)
            : memory.limit / Self.connectionBytes
    }

    /// Otherwise the clients that hold the most would raise NOSPACE for all.
    private func evictLargestConnections() {
        var excess = clientConnections.heldBytes - host.memory.callBytesKept
        for session in sessions.grpc.values.sorted(by: { ($0.heldBytes, $0.number) > ($1.heldBytes, $1.number) }) {
            guard excess > 0 else { return }
            excess -= session.heldBytes
            guard !session.hasEnded else { continue }
            log.warn(
                "memory is short: closing the connection whose calls and watchers take the most",
                ["peer": .text("\(session.peer)"), "bytes": .count(session.heldBytes)])
            session.evict()
        }
    }
}
