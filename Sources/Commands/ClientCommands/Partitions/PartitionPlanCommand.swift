internal import Holdfast
internal import JSON

/// `partition plan`: prints the moves that wait for approval.
struct PartitionPlanCommand: ClientCommand {
    static let entry = CommandEntry(
        "plan", ["GROUP"], "print the moves that wait for approval",
        details:
            "Moves wait only in groups with `--approval rebalancing` or `--approval everything`. `holdfast partition diff` shows their effect.",
        examples: [.init("partition plan orders", "with the command that approves them")]
    ) { line throws(UsageError) in PartitionPlanCommand(group: line.words[0]) }

    let group: String

    func run(in context: CommandContext) async throws -> ExitCode {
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
        let moves = PartitionRanges.lines(
            plan.moves.map { ($0.partition, "\($0.from ?? "nobody") → \($0.to) (\($0.reason))") })
        var lines = Lines(moves.map { "\($0.title):  \($0.numbers)" })
        lines.add("To approve them: holdfast partition approve \(group) \(plan.text)")
        return lines
    }
}

extension PartitionPlan {
    /// The plan's ID as the commands accept and print it.
    var text: String { String(id, radix: 16) }
}
