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
        let (memory, held) = (host.memory, clientConnections.heldBytes)
        clientConnections.heldBytesAllowed = held + memory.room(beside: held)
        clientConnections.perAddressAllowed = memory.limit / Self.connectionBytes / 4 * 3
        clientConnections.totalAllowed =
            memory.isCritical
            ? min(clientConnections.totalAllowed, clientConnections.count + Self.connectionsWhenCritical)
            : memory.limit / Self.connectionBytes
    }
}
