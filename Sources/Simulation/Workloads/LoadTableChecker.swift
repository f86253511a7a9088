internal import Holdfast
internal import HoldfastAPI

/// Checks each table of a group that splits partitions, as a client that routes keys sees it.
struct LoadTableChecker {
    private let host: WorkloadHost

    init(_ host: WorkloadHost) { self.host = host }

    func observe(_ group: PartitionGroup, _ keys: [Key]) async throws {
        let sample = keys.prefix(12)
        // Whether one plan moves too many keys. The limit has some slack, because the cluster can only estimate the
        // number of keys in a range.
        func isTooMuch(_ before: PartitionTable, _ table: PartitionTable) -> Bool {
            Self.movedShare(before, table, keys)
                > ((try? table.settings.boundaries.isEmpty) == true ? 0.09 + 1e-9 : 0.12)
        }
        try await group.withTables { tables in
            var known: PartitionTable?
            for try await table in tables {
                checkCoverage(table)
                defer { known = table }
                guard let known else { continue }
                for key in sample { checkToken(of: key, known, table) }
                // An observer that was late gets several revisions as one table.
                guard isTooMuch(known, table),
                    let before = try? await group.table(at: Revision(table.revision.number - 1)),
                    isTooMuch(before, table)
                else { continue }
                let share = Self.movedShare(before, table, keys)
                host.violate(.fewMoves, "a plan moves \(Int(100 * share)) % of the keys in revision \(table.revision)")
            }
        }
    }

    private func checkCoverage(_ table: PartitionTable) {
        let ranges = Dictionary(grouping: table.numbers.compactMap(table.range), by: \.base)
        for base in 0..<((try? table.settings.partitions) ?? 0) {
            let own = (ranges[base] ?? []).sorted { $0.start < $1.start }
            guard own.map({ Optional($0.start) }) + [nil] != [Key([])] + own.map(\.end) else { continue }
            host.violate(.onePartition, "the keys of partition \(base) are divided as \(own)")
        }
    }

    private func checkToken(of key: Key, _ known: PartitionTable, _ table: PartitionTable) {
        let (old, new) = (known[known.partition(of: key)], table[table.partition(of: key)])
        guard old.owner != nil, new.owner != nil else { return }
        if new.epoch < old.epoch || (new.epoch == old.epoch && new.owner != old.owner) {
            host.violate(.risingEpochs, "key \(key) is in \(new) after \(old)")
        }
    }

    /// The part of all keys that begins to move; 0 if workers, settings or an operator may be the cause.
    private static func movedShare(_ before: PartitionTable, _ table: PartitionTable, _ keys: [Key]) -> Double {
        guard let settings = try? table.settings, settings == (try? before.settings), settings.balance == .load,
            before.members == table.members, before.decision == table.decision,
            before.count == table.count, (0..<table.count).allSatisfy({ before[$0].epoch == table[$0].epoch }),
            Set(before.numbers.compactMap { before[$0].owner }).count == before.members.count
        else { return 0 }
        func fraction(_ position: [UInt8], ifEmpty: Double) -> Double {
            position.isEmpty ? ifEmpty : Double(position.reduce(UInt64(0)) { $0 << 8 | UInt64($1) }) / 0x1p64
        }
        var share = 0.0
        for number in table.numbers where before[number].nextOwner == nil && !before[number].isBeingSplit {
            let shape = table.shape(of: number) ?? PartitionShapeMessage()
            // A partition that was released for a merge waits for its neighbour, with its owner as the next one.
            let isMoving = table[number].nextOwner.map { $0 != before[number].owner } == true
            let moves =
                [isMoving] + shape.splitNext.map { $0 != table.memberNumber(owning: number) }
            guard settings.boundaries.isEmpty else {
                let own = moves.contains(true) ? keys.filter { table.partition(of: $0) == number } : []
                let moved = own.count { key in moves[shape.splitAt.count { Key($0) <= key }] }
                share += Double(moved * settings.partitions) / Double(keys.count)
                continue
            }
            let edges =
                ([shape.start] + shape.splitAt).map { fraction($0, ifEmpty: 0) } + [fraction(shape.end, ifEmpty: 1)]
            for part in moves.indices where moves[part] { share += edges[part + 1] - edges[part] }
        }
        return share / Double(settings.partitions)
    }
}
