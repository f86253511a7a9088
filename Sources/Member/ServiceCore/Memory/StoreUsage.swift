internal import Coordination
internal import MVCC

/// What takes the space of a store, and how an operator frees it.
struct StoreUsage {
    struct Part: Equatable {
        var name: String
        var bytes: Int
        var remedy: String
    }

    /// Further topics count with the other registries.
    private static let topicsMax = 500
    private static let partsShown = 3
    /// The memory of a fence or a sequence with a short name.
    private static let recordBytes = 140

    /// The largest first.
    let parts: [Part]

    init(_ state: CoordinationState) {
        let (memory, view) = (state.memory, state.storedView)
        let topics = Topic.all(after: [], atMost: Self.topicsMax, in: view).map { topic in
            let status = TopicStatus(of: topic, in: view)
            let overhead = Int(status?.messages ?? 0) * (2 * topic.recordKey.count + 64)
            return Part(
                name: "topic \(topic.text.debugDescription)", bytes: Int(clamping: status?.bytes ?? 0) + overhead,
                remedy:
                    topic.isReserved ? "`holdfast topic configure TOPIC --messages N`" : "`holdfast topic delete TOPIC`"
            )
        }
        let counted = [("fences", FenceAdvance.key(of: [])), ("sequences", ClaimName.sequenceKey([]))].map {
            name, prefix in
            Part(
                name: name, bytes: view.count(.prefix(prefix)) * Self.recordBytes,
                remedy: "`holdfast quota clear \(name) PREFIX`")
        }
        let others = [
            ("keys", memory.store.current - memory.store.registries, "`holdfast del PREFIX --prefix`"),
            ("old revisions", memory.store.history, "`holdfast compaction REVISION`"),
            ("history of registries", memory.store.registryHistory, "`holdfast quota clear registry-history`"),
            (
                "unique names, partitions, locks and other topics",
                memory.store.registries - (topics + counted).reduce(0) { $0 + $1.bytes },
                "`holdfast unique remove`, `holdfast partition remove` or `holdfast topic delete`"
            ),
            ("leases", memory.leases, "`holdfast lease revoke ID`"),
            ("client IDs", memory.clientIDs, "`holdfast quota clear client-ids`"),
            ("request IDs", memory.requestIDs, "`holdfast quota clear request-ids`"),
            ("audit records", memory.audit, "`holdfast audit configure PREFIX --size N`"),
            ("users and tokens", memory.auth, "`holdfast quota clear tokens`"),
        ]
        parts = (topics + counted + others.map(Part.init)).sorted { $0.bytes > $1.bytes }
        isCopy = state.isMigrating
    }

    /// Nothing can be deleted in a mirror, or in the target of a migration.
    private let isCopy: Bool

    /// The largest parts with their memory, as far as they matter.
    var text: String {
        let shown = parts.prefix(Self.partsShown).filter { $0.bytes > parts[0].bytes / 8 }
        return shown.map { part in
            let size = part.bytes >= 10_000_000 ? "\(part.bytes / 1_000_000) MB" : "\(part.bytes / 1_000) kB"
            return "\(part.name): \(size) (free it \(isCopy ? "in the source " : "")with \(part.remedy))"
        }.joined(separator: "; ")
    }
}
