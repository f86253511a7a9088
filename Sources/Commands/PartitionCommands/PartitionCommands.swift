package import CommandCore
internal import Holdfast
internal import JSON
internal import LinuxSystem

/// The group of `partition` commands, for work that is divided among the workers of a group.
package enum PartitionCommands {
    package static let group = CommandEntry(
        group: "partition", "divide work among the workers of a group",
        details: """
            A group divides all keys into partitions, and gives each partition to at most one worker. Workers are your own processes: they join with `holdfast partition join`, the client library or holdfast.v1.Partitions.
            When workers join or leave, partitions move. If the group requires approval, the moves wait as a plan until you approve or reject it. Begin with `holdfast help partition configure`.
            """,
        [
            PartitionTableCommand.entry, PartitionExplainCommand.entry, PartitionMembersCommand.entry,
            PartitionPlanCommand.entry, PartitionDiffCommand.entry,
        ] + PartitionDecisionCommands.entries + [
            CommandEntry(
                "list", [], "list all groups", examples: [.init("partition list", "one on each line")]
            ) {
                line throws(UsageError) in NamesCommand("groups") { try await $0.partitionGroups() }
            },
            PartitionShowCommand.entry, PartitionConfigureCommand.entry, PartitionJoinCommand.entry,
            PartitionEvictCommand.entry,
            CommandEntry(
                "remove", ["GROUP"], "delete a group that has no workers",
                examples: [.init("partition remove orders", "after all its workers have left")]
            ) { line throws(UsageError) in
                let group = line.words[0]
                return ChangeCommand { client in
                    let topic = try await client.partitions(of: group).topicWithPositions()
                    try await client.partitions(of: group).remove()
                    guard let topic else { return "group \(group) removed" }
                    return "group \(group) removed. Its positions stay in topic \(topic); to delete them, run: "
                        + "holdfast topic reset \(ShellWord.quoted(topic)) \(ShellWord.quoted(group)) --forget"
                }
            },
        ])
}

/// `partition members`: lists the workers of a group.
package struct PartitionMembersCommand: ClientCommand {
    static let entry = CommandEntry(
        "members", ["GROUP"], "list the workers of a group",
        examples: [.init("partition members orders -w table", "with partitions, weight, zone, metadata and lease")]
    ) { line throws(UsageError) in PartitionMembersCommand(group: line.words[0]) }

    let group: String

    package func run(in context: CommandContext) async throws -> ExitCode {
        let (table, leases) = try await context.withClient {
            (try await $0.partitions(of: group).table(), try await $0.memberLeases(of: group))
        }
        // A worker may have left between the two reads.
        func lease(of member: PartitionMember) -> String? { leases[member.name].map { "\($0.lease)" } }
        var counts: [String: Int] = [:]
        for partition in 0..<table.count {
            if let owner = table[partition].owner { counts[owner, default: 0] += 1 }
        }
        let notation = context.notation
        let rows = table.members.map { member in
            [
                member.name, "\(counts[member.name] ?? 0)", "\(member.weight)", member.zone,
                notation.text(member.metadata.bytes), lease(of: member) ?? "",
            ]
        }
        try context.show(
            Lines(zip(rows, table.members).map { ($0 + ($1.isAway ? ["restarting"] : [])).joined(separator: ", ") }),
            json: .members(["members": .array(table.members.map { $0.json(lease: lease(of: $0)) })]),
            table: TextTable(["worker", "partitions", "weight", "zone", "metadata", "lease"], rows))
        return .done
    }
}

/// `partition explain`: prints why a partition has its current owner.
package struct PartitionExplainCommand: ClientCommand {
    private static let key = Flag("key", .text("KEY"), "explain the partition to which this key belongs")

    static let entry = CommandEntry(
        "explain", ["GROUP", "[PARTITION]"], "print the owner of a partition, and why this owner was chosen",
        flags: [key],
        examples: [
            .init("partition explain orders 17", "its owner, and where it moves"),
            .init("partition explain orders --key customer/42", "the owner of a key"),
        ]
    ) { line throws(UsageError) in
        let wanted = try line.bytes(of: key)
        let partition = line.word(1).flatMap { Int($0) }
        guard (partition == nil) != (wanted == nil), line.words.count == 1 || partition.map({ $0 >= 0 }) == true else {
            throw line.problem("use the number of a partition, or --key KEY")
        }
        return PartitionExplainCommand(group: line.words[0], partition: partition, key: wanted.map { Key($0) })
    }

    let group: String
    let partition: Int?
    let key: Key?

    package func run(in context: CommandContext) async throws -> ExitCode {
        let (number, explanation) = try await context.withClient { client in
            let group = client.partitions(of: group)
            var number = partition ?? 0
            if let key {
                let table = try await group.table()
                guard table.routesKeys else {
                    throw CommandError(
                        "a key has no known partition in consumer group \(group.name): it divides its messages by offset, or no consumer has joined it at feature level 7"
                    )
                }
                number = table.partition(of: key)
            }
            return (number, try await group.explanation(of: number))
        }
        try context.show(
            Lines("partition \(number): \(explanation)"),
            json: .members(["partition": .number(number), "explanation": .text(explanation)]),
            table: TextTable(["partition", "explanation"], [["\(number)", explanation]]))
        return .done
    }
}

/// `partition approve`, `reject` and `rollback`: decide on a plan.
package enum PartitionDecisionCommands {
    private static let note = Flag("note", .text("TEXT"), "comment that `partition show` prints")

    static let entries = [
        entry(
            "approve", .approve, "approve a plan, so that its partitions move", done: "is approved",
            "Fails if the plan has changed since: read the new one with `partition plan`.",
            example: "with the ID that `partition plan` prints"),
        entry(
            "reject", .reject, "reject a plan, so that its partitions stay", done: "is rejected",
            "Also cancels the remaining moves of the plan that was approved before. If no new plan waits, PLAN is 0.",
            example: "with the ID that `partition plan` prints"),
        entry(
            "rollback", .rollBack, "move partitions back to where they were before a plan", done: "is rolled back",
            "PLAN is the plan that was approved last; `partition show` prints its ID. After a later `reject` it cannot be rolled back. Partitions that had no owner, or whose owner has left, stay.",
            example: "undo the approved moves"),
    ]

    private static func entry(
        _ name: String, _ verdict: PartitionDecision.Verdict, _ summary: String, done: String, _ details: String,
        example: String
    ) -> CommandEntry {
        CommandEntry(
            name, ["GROUP", "PLAN"], summary, details: details, flags: [note],
            examples: [.init("partition \(name) orders 8f3a52c01b7d9e64", example)]
        ) { line throws(UsageError) in
            guard let plan = UInt64(line.words[1], radix: 16), plan != 0 || verdict == .reject else {
                throw line.problem(
                    "\(UsageError.quoted(line.words[1])): use the ID of a plan, such as 8f3a52c01b7d9e64")
            }
            let (group, reason) = (line.words[0], try line.value(of: note) ?? "")
            return ChangeCommand("plan \(line.words[1]) \(done)") {
                try await $0.partitions(of: group).decide(verdict, on: plan, note: reason)
            }
        }
    }
}
