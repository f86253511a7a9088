package import CommandCore
internal import Holdfast
internal import JSON

/// The group of `topic` commands. All consumers of a topic see its messages in the same order.
package enum TopicCommands {
    package static let group = CommandEntry(
        group: "topic", "publish messages, which all subscribers receive in the same order",
        [
            TopicPublishCommand.entry, TopicSubscribeCommand.entry, TopicConsumeCommand.entry, TopicListCommand.entry,
            TopicInfoCommand.entry,
            TopicConfigureCommand.entry, TopicResetCommand.entry,
            CommandEntry(
                "erase", ["TOPIC", "OFFSET"], "erase a message, without moving the offsets of others",
                details: """
                    Subscribers get the message without its contents, and consumers and relays skip it. New backups do not have it.
                    To remove it from the members' files, run `holdfast defrag --cluster` afterwards.
                    """,
                examples: [.init("topic erase events 17", "cannot be undone")]
            ) { line throws(UsageError) in
                let name = line.words[0]
                guard let offset = Int64(line.words[1]), offset > 0 else {
                    throw line.problem(
                        "\(UsageError.quoted(line.words[1])): use an offset, such as `topic subscribe -w json` prints")
                }
                return ChangeCommand("message \(offset) of topic \(name) erased") {
                    try await $0.topic(name).erase(at: offset)
                }
            },
            CommandEntry(
                "delete", ["TOPIC"], "delete a topic with its messages and consumers",
                examples: [.init("topic delete events", "cannot be undone")]
            ) { line throws(UsageError) in
                let name = line.words[0]
                return ChangeCommand("topic \(name) deleted") { try await $0.topic(name).delete() }
            },
        ])
}

/// `topic list`: lists all topics.
package struct TopicListCommand: ClientCommand {
    static let entry = CommandEntry(
        "list", [], "list all topics", examples: [.init("topic list -w table", "with their sizes and limits")]
    ) { line throws(UsageError) in TopicListCommand() }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let topics = try await context.withClient { try await $0.topics() }
        try context.show(
            Lines(topics.map(\.name)), json: .members(["topics": .array(topics.map(\.json))]),
            table: TextTable(
                ["topic", "messages", "size", "oldest", "next", "keeps"],
                topics.map { topic in
                    [
                        topic.name, "\(topic.messages)", ByteCount.text(Int64(topic.bytes)), "\(topic.firstOffset)",
                        "\(topic.nextOffset)", topic.retention.text,
                    ]
                }))
        return .done
    }
}

/// `topic info`: prints the state of a topic and its consumers.
package struct TopicInfoCommand: ClientCommand {
    static let entry = CommandEntry(
        "info", ["TOPIC"], "print the size of a topic and the position of its consumers",
        examples: [.init("topic info events", "see which consumers are behind")]
    ) { line throws(UsageError) in TopicInfoCommand(topic: line.words[0]) }

    let topic: String

    package func run(in context: CommandContext) async throws -> ExitCode {
        var rows: [(String, Int64, Int)] = []
        // Consumers up to this offset are overtaken.
        var lastDeleted: Int64 = 0
        let status = try await context.withClient { client in
            let status = try await client.topic(topic).status()
            for (name, offset) in status.listedConsumers {
                // Deleted messages do not count as unread, nor do the offsets that a restore has left out.
                var behind = Int(max(status.nextOffset - max(offset, status.firstOffset), 0))
                if behind > status.messages {
                    behind = try await client.topic(topic).countMessages(from: max(offset, status.firstOffset))
                }
                rows.append((name, offset, behind))
            }
            // An offset below the oldest message may also be in the gap of a restore.
            for offset in Set(rows.map(\.1)).sorted(by: >) where offset < status.firstOffset && status.messages > 0 {
                guard try await client.topic(topic).firstMessage(from: offset) == nil else { continue }
                lastDeleted = offset
                break
            }
            return status
        }
        var lines = Lines(
            "\(status.messages) messages, \(ByteCount.text(Int64(status.bytes)))",
            "oldest \(status.firstOffset), next \(status.nextOffset)", "keeps \(status.retention.text)")
        func remark(_ offset: Int64) -> String { offset <= lastDeleted ? " (its next message was deleted)" : "" }
        for (name, offset, behind) in rows {
            lines.add("consumer \(name): next offset \(offset), \(behind) behind\(remark(offset))")
        }
        try context.show(
            lines, json: status.json,
            table: TextTable(
                ["consumer", "next offset", "behind"], rows.map { [$0.0, "\($0.1)", "\($0.2)\(remark($0.1))"] }))
        return .done
    }
}

/// `topic configure`: creates a topic or changes its retention.
package struct TopicConfigureCommand: ClientCommand {
    private static let messages = Flag(
        "messages", .number(in: 0...Int.max), "maximum number of messages; 0 removes the limit")
    private static let bytes = Flag(
        "bytes", .number(in: 0...Int.max), "maximum size of all messages in bytes; 0 removes the limit")
    private static let age = Flag("age", .timeLimit, "maximum age of messages, such as 7d; 0s removes the limit")

    static let entry = CommandEntry(
        "configure", ["TOPIC"], "create a topic, or change its limits",
        details: """
            Limits that are not given do not change; a new topic has none. Publishes delete the oldest messages in batches, so a topic can be somewhat above its limits. The newest message is always kept.
            """,
        flags: [messages, bytes, age],
        examples: [
            .init("topic configure events --messages 100000 --age 7d", "create the topic, or change its limits"),
            .init("topic configure events --age 0s", "remove the age limit"),
        ]
    ) { line throws(UsageError) in try TopicConfigureCommand(line) }

    let topic: String
    let messages: Int?
    let bytes: Int?
    let age: Duration?

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        topic = line.words[0]
        messages = try line.value(of: Self.messages)
        bytes = try line.value(of: Self.bytes)
        age = try line.value(of: Self.age)
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let retention = try await context.withClient { client in
            try await client.topic(topic).update(Topic.Retention(messages: messages, bytes: bytes, age: age))
        }
        try context.show(
            Lines("topic \(topic) keeps \(retention.text)"),
            json: .members(["topic": .text(topic), "keeps": .text(retention.text)]),
            table: TextTable(["topic", "keeps"], [[topic, retention.text]]))
        return .done
    }
}
