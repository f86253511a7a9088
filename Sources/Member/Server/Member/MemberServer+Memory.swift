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
    /// How long it may take until the memory of closed connections is returned to the kernel.
    private static let evictionTime: Duration = .seconds(5)

    /// Call this at each tick, and when the budget asks for it.
    func measureMemory() {
        let resident = ResidentMemory.bytes
        let excess = clientConnections.held.all - host.memory.callBytesKept(atResident: resident)
        if excess > 0 { evictLargestConnections(holding: excess) }
        host.memory.hasEvicted = clientConnections.evictedAt.map { loop.now < $0 + Self.evictionTime } ?? false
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
    private func evictLargestConnections(holding bytes: Int) {
        clientConnections.evictedAt = loop.now
        var excess = bytes
        for session in sessions.grpc.values.sorted(by: { ($0.held.all, $0.number) > ($1.held.all, $1.number) }) {
            guard excess > 0 else { return }
            excess -= session.held.all
            guard !session.hasEnded else { continue }
            log.warn(
                "memory is short: closing the connection whose calls and watchers take the most",
                ["peer": .text("\(session.peer)"), "bytes": .count(session.held.all)])
            session.evict()
        }
    }
}
