internal import Holdfast
internal import JSON

/// `partition diff`: prints what a plan would change, or what has changed since a revision.
struct PartitionDiffCommand: ClientCommand {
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

    func run(in context: CommandContext) async throws -> ExitCode {
        let (before, after) = try await context.withClient { client in
            let group = client.partitions(of: group)
            let table = try await group.table()
            if let revision {
                // A partition that a split has added had no owner.
                let earlier = try await group.table(at: revision)
                let numbers = 0..<max(earlier.count, table.count)
                return (numbers.map { earlier[$0].owner }, numbers.map { table[$0].owner })
            }
            // Counts moves in progress as completed, because the plan does not cause them.
            var before = (0..<table.count).map { table[$0].nextOwner ?? table[$0].owner }
            var (after, seen) = (before, Set<Int>())
            for move in try await group.plan().moves where move.partition < table.count {
                if seen.insert(move.partition).inserted {
                    after[move.partition] = move.to
                } else {
                    before.append(nil)
                    after.append(move.to)
                }
            }
            return (before, after)
        }
        let moves = before.indices.filter { before[$0] != after[$0] }
        let counts = Set((before + after).compactMap(\.self)).sorted().map { name in
            (name: name, before: before.count { $0 == name }, after: after.count { $0 == name })
        }
        try context.show(
            lines(moves.map { ($0, "\(before[$0] ?? "nobody") → \(after[$0] ?? "nobody")") }, counts),
            json: .members([
                "moves": .array(
                    moves.map { number in
                        .members([
                            "partition": .number(number), "from": before[number].map { .text($0) },
                            "to": after[number].map { .text($0) },
                        ])
                    })
            ]),
            table: TextTable(
                ["member", "before", "after"], counts.map { [$0.name, "\($0.before)", "\($0.after)"] }))
        return .done
    }

    private func lines(
        _ moves: [(Int, String)], _ counts: [(name: String, before: Int, after: Int)]
    ) -> Lines {
        guard !moves.isEmpty else { return Lines("no changes") }
        var lines = Lines(PartitionRanges.lines(moves).map { "\($0.title):  \($0.numbers)" })
        for count in counts where count.before != count.after {
            lines.add("\(count.name) has \(count.after) instead of \(count.before)")
        }
        return lines
    }
}
