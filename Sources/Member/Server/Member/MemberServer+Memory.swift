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
        host.measureMemory(resident: ResidentMemory.bytes)
        if loop.now >= nextTrim, host.memory.wantsTrim || (host.memory.isHigh && loop.now >= nextTrim + .seconds(3)) {
            ResidentMemory.trim()
            host.memory.trimmed(to: ResidentMemory.bytes)
            // At most a twentieth of the time.
            let now = loop.readClock()
            nextTrim = now + .nanoseconds(Int64(20 * (now.nanoseconds - loop.now.nanoseconds)))
        }
        let (memory, held) = (host.memory, clientConnections.heldBytes)
        clientConnections.heldBytesAllowed = held + memory.room(beside: held)
        clientConnections.perAddressAllowed = memory.limit / Self.connectionBytes / 4 * 3
        clientConnections.totalAllowed =
            memory.isCritical
            ? min(clientConnections.totalAllowed, clientConnections.count + Self.connectionsWhenCritical)
            : memory.limit / Self.connectionBytes
        if !hasServed, memory.resident > memory.limit { stopForMemory() }
    }

    /// The kernel would end the process without a word, at every start.
    @_optimize(none)
    private func stopForMemory() {
        let source =
            settings.memoryLimit == .automatic ? "nine tenths of what the cgroup or machine has" : "--memory-limit"
        stop(
            .failed(
                code: 1,
                "the data in \(settings.dataDirectory) needs more than the memory limit of \(host.memory.limit >> 20) MiB (\(source)); nothing was lost; give the member more memory, or raise --memory-limit"
            ))
    }
}
