public import MVCC

/// The memory of the replicated state, in bytes. Members differ by what they have swept, so no entry may depend on it.
public struct StateMemory: Hashable, Sendable {
    public var store = StoreMemory()
    /// The copy that a mirror makes beside its complete one.
    public var newCopy = 0
    public var leases = 0
    /// Client IDs and named request IDs, each with their stored results.
    public var clientIDs = 0
    public var requestIDs = 0
    public var audit = 0
    /// Users, roles and auth tokens.
    public var auth = 0

    public init() {}

    public var total: Int {
        store.current + store.history + store.registryHistory + newCopy + leases + clientIDs + requestIDs + audit + auth
    }
}

extension CoordinationState {
    /// The keys that take space. For a mirror, and for the target of a migration, they are the copy that no client sees yet.
    public var storedView: StoreView { if case .copying(let copy) = migration { copy.view } else { view } }

    public var memory: StateMemory {
        var memory = StateMemory()
        memory.store = storedView.memory
        if case .copying(let copy) = migration, let new = copy.newView?.memory {
            memory.newCopy = new.current + new.history + new.registryHistory
        }
        memory.leases = leases.memoryBytes + lockTable.memoryBytes
        (memory.clientIDs, memory.requestIDs) = (operations.clientMemoryBytes, operations.nameMemoryBytes)
        memory.audit = audit.bytes
        memory.auth = 2 * auth.recordBytes + 256 * auth.tokens.count + (auth.record?.memoryBytes ?? 0)
        memory.auth += audit.access.bytes
        return memory
    }
}
