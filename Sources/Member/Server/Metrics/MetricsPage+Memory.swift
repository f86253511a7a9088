internal import Coordination
internal import MVCC
internal import Observability
internal import Replica
internal import ServerConfiguration
internal import Services

extension MetricsPage {
    func writeMemory(_ text: inout MetricsText) {
        let (memory, state) = (host.memory, host.memory.state)
        text.single(
            "holdfast_memory_limit_bytes", .gauge,
            "Limit for process_resident_memory_bytes (--memory-limit); 0 means no limit.",
            settings.memoryLimit == .unlimited ? 0 : memory.limit)
        text.single(
            "holdfast_memory_store_bytes", .gauge,
            "Memory of the live data, with the reserve for a second copy or for deleting it.", host.storeMemoryBytes)
        text.single(
            "holdfast_memory_store_limit_bytes", .gauge, "Value of holdfast_memory_store_bytes at which writes fail.",
            memory.storeBytesMax)
        text.begin("holdfast_memory_bytes", .gauge, "Memory by what uses it, as counted.")
        let uses: [(String, Int)] =
            [
                ("keys", state.store.current), ("history", state.store.history + state.store.registryHistory),
                ("leases", state.leases), ("client_ids", state.clientIDs), ("request_ids", state.requestIDs),
                ("audit", state.audit), ("auth", state.auth), ("connections", memory.deposits),
            ] + MemoryUse.allCases.map { ($0.rawValue, memory.taken[$0]) }
        for (use, bytes) in uses { text.sample(bytes, [.init("use", use)]) }
        text.single(
            "holdfast_memory_compactions_total", .counter, "Compactions that this member requested for lack of memory.",
            host.metrics.compactionsForMemory)
        text.single(
            "holdfast_large_responses", .gauge, "Large responses that wait for their turn or are being produced.",
            host.largeResponseCount)
        let tables = host.tables
        text.begin("holdfast_table_entries", .gauge, "Entries in each table that all users share.")
        for table in tables { text.sample(table.entries, [.init("table", table.name)]) }
        text.begin("holdfast_table_entries_limit", .gauge, "Maximum number of entries, for the tables that have one.")
        for table in tables {
            if let limit = table.limit { text.sample(limit, [.init("table", table.name)]) }
        }
        text.single(
            "holdfast_audit_records_dropped_total", .counter, "Audit records that were deleted before their age.",
            host.node.state.audit.droppedCount)
    }
}
