package import CommandCore
internal import Holdfast
internal import JSON

/// `partition plan`: prints the moves that wait for approval.
package struct PartitionPlanCommand: ClientCommand {
    static let entry = CommandEntry(
        "plan", ["GROUP"], "print the moves that wait for approval",
        details:
            "Moves wait only in groups with `--approval rebalancing` or `--approval everything`. `holdfast partition diff` shows their effect.",
        examples: [.init("partition plan orders", "with the command that approves them")]
    ) { line throws(UsageError) in PartitionPlanCommand(group: line.words[0]) }

    let group: String

    package func run(in context: CommandContext) async throws -> ExitCode {
        let plan = try await context.withClient { try await $0.partitions(of: group).plan() }
        try context.show(
            lines(plan),
            json: .members([
                "plan": .text(plan.text),
                "moves": .array(
                    plan.moves.map { move in
                        .members([
                            "partition": .number(move.partition), "from": move.from.map { .text($0) },
                            "to": .text(move.to), "reason": .text(move.reason),
                        ])
                    }),
            ]),
            table: TextTable(
                ["partition", "from", "to", "reason"],
                plan.moves.map { ["\($0.partition)", $0.from ?? "", $0.to, $0.reason] }))
        return .done
    }

    private func lines(_ plan: PartitionPlan) -> Lines {
        guard !plan.moves.isEmpty else { return Lines("no moves wait for approval") }
        let moves = PartitionRanges.lines(plan.changes.map { ($0.partition, $0.text(withReason: true)) })
        var lines = Lines(moves.map { "\($0.title):  \($0.numbers)" })
        lines.add("To approve them: holdfast partition approve \(group) \(plan.text)")
        return lines
    }
}

extension PartitionPlan {
    /// The plan's ID as the commands accept and print it.
    var text: String { String(id, radix: 16) }

    /// One for each partition, in their order.
    var changes: [PartitionChange] {
        Dictionary(grouping: moves, by: \.partition).sorted { $0.key < $1.key }.map { number, moves in
            PartitionChange(partition: number, from: moves[0].from, owners: moves.map(\.to), reason: moves[0].reason)
        }
    }
}

/// What happens to the keys of one partition.
struct PartitionChange {
    var partition: Int
    var from: String?
    /// One for each part of a split; otherwise one, or none if the partition loses its owner.
    var owners: [String]
    var reason = ""

    /// A neighbour that moves before a merge has the reason `load`.
    var isMerge: Bool { reason == "merge" }

    /// Such as `ann → bob`, `merged at ann` or `split at ann into 3 parts (2 for ann, 1 for bob)`.
    func text(withReason: Bool) -> String {
        let owner = from ?? "nobody"
        if isMerge { return "merged at \(owner)" }
        guard owners.count > 1 else {
            return "\(owner) → \(owners.first ?? "nobody")" + (withReason ? " (\(reason))" : "")
        }
        let counts = Set(owners).sorted().map { name in "\(owners.count { $0 == name }) for \(name)" }
        return "split at \(owner) into \(owners.count) parts (\(counts.joined(separator: ", ")))"
    }
}
