internal import LinuxSystem
internal import Observability
internal import Reactor
internal import Services

/// Measures the memory of the process for the ``MemoryLedger``, and closes the accounts that the ledger selects.
extension MemberServer {
    /// A member accepts one connection for every so many bytes of its memory limit.
    private static let limitBytesPerConnection = 128 << 10
    /// This many connections are accepted even when memory is critical, so that probes and operators get through.
    private static let connectionsWhenCritical = 16

    /// Call this at each tick, and when the ledger asks for it.
    func measureMemory() {
        let memory = host.memory
        host.measureMemory(resident: ResidentMemory.bytes, connections: clientConnections.count, trim: process.keep)
        for account in memory.takeAccountsToClose(at: loop.now) {
            log.warn(
                "memory is short: closing the connection that takes the most",
                ["peer": .text(account.owner()), "bytes": .count(account.taken.total)])
            account.close?()
        }
        reporter.reportIfOutOfMemory()
        let connectionsMax = memory.limit / Self.limitBytesPerConnection
        clientConnections.perAddressAllowed = connectionsMax / 4 * 3
        clientConnections.totalAllowed =
            memory.isCritical
            ? min(clientConnections.totalAllowed, clientConnections.count + Self.connectionsWhenCritical)
            : connectionsMax
    }
}
