package import CommandCore
internal import Holdfast
internal import HoldfastAPI
internal import JSON

/// `unique block` and `unique unblock`.
package enum UniqueBlockCommands {
    private static let time = Flag("for", .duration, "end the block after this time (default: never)")

    static let block = CommandEntry(
        "block", ["NAMESPACE", "NAME"], "prevent new claims of a name, in every spelling",
        details: "An owner that has the name keeps it. A block never shortens another one: unblock the name first.",
        flags: [time],
        examples: [
            .init("unique block users support", "permanently"), .init("unique block users sale --for 7d", "for a week"),
        ]
    ) { line throws(UsageError) in
        var change = ClaimChange()
        (change.action, change.value) = (.block, line.words[1])
        change.milliseconds = try line.value(of: time).map { UInt64(max($0 / .milliseconds(1), 1)) } ?? 0
        return command(change, in: line.words[0], done: "blocked")
    }

    static let unblock = CommandEntry(
        "unblock", ["NAMESPACE", "NAME"], "end the blocks of a name, or its quarantine if it has none",
        details:
            "Blocks of other names that look like it stay. If the name still cannot be claimed, the command says why.",
        examples: [.init("unique unblock users support", "`unique blocks users` lists the names")]
    ) { line throws(UsageError) in
        var change = ClaimChange()
        (change.action, change.value) = (.unblock, line.words[1])
        return command(change, in: line.words[0], done: "unblocked")
    }

    private static func command(_ change: ClaimChange, in namespace: String, done: String) -> ChangeCommand {
        ChangeCommand { client in
            let names = client.uniqueNames(in: namespace)
            try await names.makeAll([change])
            return await "\(change.value) \(done)"
                + UniqueCommands.remark(on: [change.value], in: names) { checks in
                    guard checks[0].state != (change.action == .block ? .blocked : .free) else { return "" }
                    return checks[0].obstacle(for: change.value, in: namespace).map { "; still \($0)" } ?? ""
                }
        }
    }
}

/// `unique blocks`: lists blocks and quarantines.
package struct UniqueBlocksCommand: ClientCommand {
    static let entry = CommandEntry(
        "blocks", ["NAMESPACE"], "list the names that are blocked or in quarantine",
        examples: [.init("unique blocks users", "with the time that is left")]
    ) { line throws(UsageError) in UniqueBlocksCommand(namespace: line.words[0]) }

    let namespace: String

    package func run(in context: CommandContext) async throws -> ExitCode {
        let blocks = try await context.withClient { client in
            var (found, request) = ([ClaimMessage](), ListClaimsRequest())
            request.blocks = true
            try await client.uniqueNames(in: namespace).forEachPage(of: request) { found += $0 }
            return found
        }
        try context.show(
            Lines(
                blocks.map { block in
                    VisibleText.cell(
                        "\(block.original) \(block.reason)"
                            + (block.owner.isEmpty ? "" : "; its owner was \(block.owner)"))
                }),
            json: .members(["blocks": .array(blocks.map(Self.json))]),
            table: TextTable(["name", "state", "former owner"], blocks.map { [$0.original, $0.reason, $0.owner] }))
        return .done
    }

    private static func json(_ block: ClaimMessage) -> JSONValue {
        .members([
            "value": .text(block.original), "normalized": .text(block.value),
            "former_owner": block.owner.isEmpty ? nil : .text(block.owner),
            "remaining_milliseconds": block.endsMilliseconds == 0
                ? nil : .number(Int64(clamping: block.remainingMilliseconds)),
        ])
    }
}
