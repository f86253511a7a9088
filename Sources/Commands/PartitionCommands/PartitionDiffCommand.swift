package import CommandCore
internal import Holdfast
internal import JSON

/// `partition diff`: prints what a plan would change, or what has changed since a revision.
package struct PartitionDiffCommand: ClientCommand {
    private static let revision = Flag(
        "since", .number("REV", in: 1...Int.max), "print what has changed since this revision")

    static let entry = CommandEntry(
        "diff", ["GROUP"], "print what the plan would change, or what has changed", flags: [revision],
        examples: [
            .init("partition diff orders", "before you approve the plan"),
            .init("partition diff orders --since 4711", "what has moved since then"),
        ]
    ) { line throws(UsageError) in
        PartitionDiffCommand(group: line.words[0], revision: try line.value(of: revision).map { Revision(Int64($0)) })
    }

    let group: String
    let revision: Revision?

    package func run(in context: CommandContext) async throws -> ExitCode {
        let (changes, before, after) = try await context.withClient { client in
            let group = client.partitions(of: group)
            let table = try await group.table()
            if let revision {
                let earlier = try await group.table(at: revision)
                let owners = [earlier, table].map { table in table.numbers.compactMap { table[$0].owner } }
                return (Self.changes(from: earlier, to: table), owners[0], owners[1])
            }
            // Counts moves in progress as completed, because the plan does not cause them.
            let meant = (0..<table.count).map { table[$0].nextOwner ?? table[$0].owner }
            var (changes, owners) = (try await group.plan().changes, meant.map { $0.map { [$0] } ?? [] })
            changes.removeAll { $0.partition >= table.count }
            var isSecond: [String?: Bool] = [:]
            for place in changes.indices {
                changes[place].from = meant[changes[place].partition]
                let change = changes[place]
                if change.isMerge { isSecond[change.from] = isSecond[change.from] == false }
                owners[change.partition] = change.isMerge && isSecond[change.from] == true ? [] : change.owners
            }
            changes.removeAll { !$0.isMerge && $0.owners == [$0.from] }
            return (changes, meant.compactMap(\.self), owners.flatMap(\.self))
        }
        let counts = Set(before + after).sorted().map { name in
            (name: name, before: before.count { $0 == name }, after: after.count { $0 == name })
        }
        try context.show(
            lines(changes, counts), json: .members(["moves": .array(changes.flatMap(Self.moves))]),
            table: TextTable(
                ["worker", "before", "after"], counts.map { [$0.name, "\($0.before)", "\($0.after)"] }))
        return .done
    }

    /// By the numbers of the earlier table. Splits and merges give numbers other keys, so partitions are matched by their ranges.
    private static func changes(from earlier: PartitionTable, to table: PartitionTable) -> [PartitionChange] {
        let ranges = table.numbers.compactMap { number in table.range(of: number).map { (number: number, range: $0) } }
        let byBase = Dictionary(grouping: ranges, by: \.range.base)
        return earlier.numbers.compactMap { number in
            guard let old = earlier.range(of: number) else { return nil }
            let parts = (byBase[old.base] ?? []).filter { _, new in
                new.end.map { old.start < $0 } ?? true && old.end.map { new.start < $0 } ?? true
            }
            var change = PartitionChange(
                partition: number, from: earlier[number].owner, owners: parts.compactMap { table[$0.number].owner })
            guard change.owners.count <= 1, change.owners.first == change.from else { return change }
            change.reason = "merge"
            return parts.count == 1 && parts[0].range != old ? change : nil
        }
    }

    private static func moves(_ change: PartitionChange) -> [JSONValue] {
        (change.owners.isEmpty ? [nil] : change.owners.map(Optional.some)).filter { $0 != change.from }.map { owner in
            .members([
                "partition": .number(change.partition), "from": change.from.map { .text($0) },
                "to": owner.map { .text($0) },
            ])
        }
    }

    private func lines(_ changes: [PartitionChange], _ counts: [(name: String, before: Int, after: Int)]) -> Lines {
        guard !changes.isEmpty else { return Lines("no changes") }
        let moves = PartitionRanges.lines(changes.map { ($0.partition, $0.text(withReason: false)) })
        var lines = Lines(moves.map { "\($0.title):  \($0.numbers)" })
        for count in counts where count.before != count.after {
            lines.add("\(count.name) has \(count.after) instead of \(count.before)")
        }
        return lines
    }
}
