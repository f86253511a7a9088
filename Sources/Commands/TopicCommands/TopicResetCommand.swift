package import CommandCore
internal import Holdfast
internal import JSON

/// `topic reset`: sets the position of a consumer.
package struct TopicResetCommand: ClientCommand {
    private static let start = Flag(
        "to", .start,
        "the oldest message, the next new one, or offset N (default: skip only messages that were deleted)")
    private static let forgets = Flag("forget", "delete the position of a consumer that is no longer used")

    static let entry = CommandEntry(
        "reset", ["TOPIC", "CONSUMER"], "set the position of a consumer, or of all partitions of a group",
        details: """
            A consumer whose next message was deleted fails with OFFSET_GONE until it is reset.

            A running `topic consume` continues at the new position within seconds, and a library at its next message. The messages that they process until then may come again.
            Restart a running `topic subscribe --consumer`. For a relay use `relay --reset`.
            """,
        flags: [start, forgets],
        examples: [
            .init("topic reset events mailer", "continue with the oldest message that is kept"),
            .init("topic reset events mailer --to next", "skip all stored messages"),
        ]
    ) { line throws(UsageError) in
        try line.reject([start, forgets])
        return TopicResetCommand(
            topic: line.words[0], consumer: line.words[1], start: try line.value(of: start),
            forgets: try line.has(forgets))
    }

    let topic: String
    let consumer: String
    let start: Topic.Start?
    let forgets: Bool

    package var changesData: Bool { true }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let changes = try await HoldfastClient.connected(with: try context.loggingConfiguration()) { client in
            var done = 0
            do {
                return try await HoldfastClient.$waitsForRate.withValue(true) {
                    try await client.topic(topic).reset(consumer, to: start, forgets: forgets) { done = $0 }
                }
            } catch let error as HoldfastError where done > 0 || error.outcome == .unknown {
                throw CommandError(error, after: "\(done) positions were set", "Run the command again for the others.")
            }
        }
        let lines = changes.map {
            "consumer \($0.consumer): \(forgets ? "deleted" : "next offset \($0.to)"), was \($0.from)"
        }
        let objects: [JSONValue] = changes.map {
            .members([
                "consumer": .text($0.consumer), "offset": forgets ? nil : .number($0.to), "previous": .number($0.from),
            ])
        }
        try context.show(
            Lines(lines.isEmpty ? ["no position has changed"] : lines), json: .members(["consumers": .array(objects)]),
            table: TextTable(
                ["consumer", "next offset", "was"],
                changes.map { [$0.consumer, forgets ? "" : "\($0.to)", "\($0.from)"] }))
        return .done
    }
}
