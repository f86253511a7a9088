internal import Coordination
internal import MVCC

/// V6: everything that clients have created can be deleted, and the store is then as small as an empty one.
extension CommittedHistory {
    /// Records that may remain: those that keep a number from being used twice, and those that have their own limit.
    private static let lasting = [
        "topic-deleted", "topic-clock", "topic-floor", "unique/v", "compaction", "topic/$audit\0", "lock-delay/",
    ].map { SystemKeyspace.prefix + $0.utf8 }

    /// Deletes everything in a copy of the last state, with the commands that clients and operators have. Returns what is left.
    package func remainderAfterDeletion() -> String? {
        var state = reference.state
        guard !state.isMigrating, !state.isApplying, !state.alarms.isCorrupt(Alarm.everyone)
        else { return nil }
        func run(_ command: Command, isOfMember: Bool = false) {
            let isSigned = state.auth.isEnabled && !isOfMember
            let sent = isSigned ? .authorised(Principal(.root, at: state.auth.revision), command) : command
            _ = state.apply(
                index: state.appliedIndex + 1, term: state.appliedTerm, stamp: state.time, payload: sent.encode()[...])
        }
        func keys(_ prefix: [UInt8]) -> [[UInt8]] {
            ((try? state.range(RangeQuery(.prefix(prefix), keysOnly: true)))?.keyValues ?? []).map(\.key)
        }
        for lease in state.leases.byDeadline.map(\.0) { run(.revokeLease(lease)) }
        run(.registry(.deadline(.finishRecovery), nil))
        run(.deleteRange(DeleteRangeOperation(.all)))
        for topic in Topic.all(after: [], atMost: .max, in: state.view) { run(.registry(.topic(.delete(topic)), nil)) }
        let (namespaces, groups) = (ClaimName.namespaceKey([]), SystemKeyspace.prefix + "partition/".utf8)
        for key in keys(namespaces) {
            run(.registry(.unique(.remove(namespace: Array(key[namespaces.count...]), isForced: true)), nil))
        }
        for key in keys(groups) where key.reversed().starts(with: "/settings".utf8.reversed()) {
            let name = Array(key[groups.count...].dropLast("/settings".utf8.count))
            if let command = PartitionCommand(name, .remove) { run(.registry(.partitions(command), nil)) }
        }
        // Each step of a sweep deletes at least one key.
        for _ in 0..<state.view.count(.prefix(SystemKeyspace.prefix)) {
            for sweep in state.nextSweeps() { run(.registry(.deadline(.due(sweep)), nil), isOfMember: true) }
        }
        for table in Reclaim.Table.allCases { run(.policy(.reclaim(.clear(table, of: nil)))) }
        run(.policy(.reclaim(.registryHistory(before: state.revision.next))), isOfMember: true)
        run(.policy(.reclaim(.clear(.registryHistory, of: nil))))
        run(.compact(Compaction(revision: state.revision)))
        while !state.sweep(budget: 1 << 16) {}
        if let key = keys(SystemKeyspace.prefix).first(where: { key in !Self.lasting.contains { key.starts(with: $0) } }
        ) {
            return "the key \(String(decoding: key, as: UTF8.self).debugDescription)"
        }
        let sizes = [
            ("keys", state.view.keyCount), ("bytes of history", state.view.historyBytes),
            ("leases", state.leases.count),
            ("client IDs", state.operations.clientCount), ("request IDs", state.operations.nameCount),
            ("tokens", state.auth.tokenCount), ("bytes of quotas", state.quotas.usedBytes.reduce(0, +)),
        ]
        return sizes.first { $0.1 != 0 }.map { "\($0.1) \($0.0)" }
    }
}
