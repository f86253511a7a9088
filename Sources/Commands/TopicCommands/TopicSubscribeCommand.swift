internal import Bytes
package import CommandCore
internal import Holdfast
internal import JSON
internal import LinuxSystem
internal import Synchronization

/// `topic subscribe`: prints the messages of a topic.
package struct TopicSubscribeCommand: ClientCommand {
    private static let start = Flag(
        "from", .start, "start with the oldest message, with the next new one, or at offset N (default: next)")
    private static let consumer = Flag(
        "consumer", .text("NAME"),
        "continue after the last message of this consumer, and commit each message as soon as it is printed; a new consumer starts with the oldest message"
    )
    private static let isAtMostOnce = Flag(
        "at-most-once",
        "with --consumer: commit messages before they are printed, also into a pipe; those that its reader does not process are lost"
    )
    /// What one commit covers, and so what is lost at most if this process is killed.
    private static let batchMax = 100
    private static let limit = Flag("limit", .number(in: 1...Int.max), "exit after N messages (default: no limit)")
    private static let isBrief = Flag("no-follow", "exit after the newest message instead of waiting for further ones")

    static let entry = CommandEntry(
        "subscribe", ["TOPIC"], "print the messages of a topic until Ctrl-C",
        details: """
            Prints each message once and in order, even if members fail meanwhile; -w json also prints the offsets. If the next message is no longer kept, the command
            fails instead of skipping it. A later run with the same --consumer continues after the last printed message, and waits while the earlier run lasts.
            If a run was killed, the next one waits for up to 10 seconds, and may print its last messages again.
            --consumer prints only to a terminal or a file, unless --at-most-once is given. To process messages with a program, use `holdfast topic consume`.
            """,
        flags: [start, consumer, isAtMostOnce, limit, isBrief],
        examples: [
            .init("topic subscribe events", "new messages"),
            .init("topic subscribe events --from oldest --no-follow", "all stored messages"),
            .init("topic subscribe events --consumer mailer", "print each message once, over many runs"),
        ]
    ) { line throws(UsageError) in try TopicSubscribeCommand(line) }

    let topic: String
    let start: Topic.Start
    let limit: Int
    let mustFollow: Bool
    let isAtMostOnce: Bool

    init(_ line: ParsedArguments) throws(UsageError) {
        try line.reject([Self.start, Self.consumer])
        topic = line.words[0]
        let consumer = try line.value(of: Self.consumer)
        start = try line.value(of: Self.start) ?? consumer.map { .consumer($0) } ?? .next
        limit = try line.value(of: Self.limit) ?? .max
        mustFollow = try !line.has(Self.isBrief)
        isAtMostOnce = try line.has(Self.isAtMostOnce)
        guard consumer != nil || !isAtMostOnce else { throw line.problem("--at-most-once needs --consumer") }
        if case .consumer(let name) = start, !(1...200).contains(name.utf8.count) {
            throw line.problem("--consumer: use a name of 1 to 200 bytes")
        }
        guard mustFollow || start != .next else {
            throw line.problem("--no-follow requires --from or --consumer")
        }
    }

    /// Notices a reader that takes no more output. Commits have caught up by then.
    private final class Output: Sendable {
        let writingSince = Mutex<HoldfastClock.Instant?>(nil)

        var isBlocked: Bool { writingSince.withLock { $0.map { $0 + .milliseconds(100) < .now } ?? false } }
    }

    private let output = Output()

    package func run(in context: CommandContext) async throws -> ExitCode {
        if case .consumer(let name) = start, !isAtMostOnce, context.console.isOutputPiped {
            throw CommandError(
                """
                --consumer would commit messages that the reader of the pipe may never process. Nothing was changed.
                To process each message: holdfast topic consume \(ShellWord.quoted(topic)) \(ShellWord.quoted(name)) -- PROGRAM
                If messages may be lost, add --at-most-once.
                """, code: .usage)
        }
        let configuration = try context.loggingConfiguration { $0["lock"] != nil }
        return try await HoldfastClient.connected(with: configuration) { client in
            let topic = client.topic(topic)
            var end: Int64?
            if case .consumer(let name) = start {
                do throws(HoldfastError) { try await topic.storePosition(of: name) } catch {
                    // Other errors are ignored here. If they last, the subscription below reports them.
                    if error.code == .failedPrecondition { throw error }
                }
            }
            if !mustFollow {
                let newest = try await topic.newestOffset()
                if try await isAtEnd(of: topic, newest: newest, isSubscribed: false) { return .done }
                end = newest ?? 0
            }
            guard case .consumer(let name) = start else {
                try await report(topic, until: end, context, commits: nil)
                return .done
            }
            try await context.interruption.cancelling(unless: { output.isBlocked }) { [end] in
                try await consume(topic, as: name, until: end, context)
            }
            return .done
        }
    }

    private func consume(_ topic: Topic, as name: String, until end: Int64?, _ context: CommandContext) async throws {
        try await topic.withCommitsUnderLock(of: name) { commits in
            do {
                try await report(topic, until: end, context, commits: commits)
            } catch is OutputClosed {
                // Not an error here: the offsets of the printed messages must still be committed.
            } catch let error as HoldfastError {
                guard error.code == .offsetGone, !error.isOfOtherHistory else { throw error }
                throw CommandError(
                    "\(ErrorText(error, changesData: false))\nTo continue with the oldest message, use `holdfast topic reset`."
                )
            }
        }
    }

    /// Whether no message is stored from the start on. Offsets cannot be counted: after a restore they continue at a much higher number.
    ///
    /// - Parameter isSubscribed: whether the member has had its turn to reject the start. Only it knows whether an offset below those of an empty
    ///   topic was deleted, or is from before a restore.
    private func isAtEnd(of topic: Topic, newest: Int64?, isSubscribed: Bool) async throws -> Bool {
        let status = try await topic.status()
        let first =
            switch start {
            case .oldest, .next: Int64(0)
            case .offset(let offset): offset
            case .consumer(let name): status.position(of: name) ?? 0
            }
        // The key of the newest message may be that of a deleted topic, which is not swept yet.
        let last = status.messages == 0 ? -1 : newest ?? -1
        // The member rejects an offset that is gone, or was never assigned.
        return first > last && (isSubscribed || first == 0 || first >= status.firstOffset)
            && first <= status.nextOffset
    }

    /// - Parameter end: the offset of the last message to print; nil to follow the topic.
    private func report(
        _ topic: Topic, until end: Int64?, _ context: CommandContext, commits: OffsetCommitter?
    ) async throws {
        let hasBegun = Atomic(false)
        try await withThrowingTaskGroup(of: Bool.self) { race in
            race.addTask { @Sendable in
                try await printMessages(of: topic, until: end, context, commits) { message in
                    hasBegun.store(true, ordering: .relaxed)
                    if !isAtMostOnce { commits?.processed(message) }
                }
                return true
            }
            // Before the subscription began, the messages may have been deleted, or the consumer may have moved to the end.
            race.addTask { @Sendable in
                while !mustFollow {
                    try await HoldfastClock().sleep(for: .seconds(1))
                    if hasBegun.load(ordering: .relaxed) { break }
                    let isOver = try? await isAtEnd(of: topic, newest: topic.newestOffset(), isSubscribed: true)
                    if isOver == true { return !hasBegun.load(ordering: .relaxed) }
                }
                return false
            }
            defer { race.cancelAll() }
            while try await race.next() == false {}
        }
    }

    private func printMessages(
        of topic: Topic, until end: Int64?, _ context: CommandContext, _ commits: OffsetCommitter?,
        _ reported: (Message) -> Void
    ) async throws {
        var (end, printed) = (end, 0)
        try await topic.withMessages(from: start) { messages in
            commits?.follow(messages)
            while isAtMostOnce, let commits {
                let batch = try await commits.commitNext(of: messages, atMost: min(limit - printed, Self.batchMax))
                for message in batch {
                    try write(message, context)
                    reported(message)
                }
                printed += batch.count
                invariant(printed <= limit, "no more messages are committed than --limit allows to print")
                if printed == limit || end ?? .max <= batch[batch.count - 1].offset { return }
            }
            for try await message in messages {
                // A publish may have deleted all messages since the end was read.
                if end ?? .max < message.offset { end = try await topic.newestOffset() ?? message.offset }
                try await commits?.waitForLock()
                try Task.checkCancellation()
                commits?.began(message)
                try write(message, context)
                reported(message)
                printed += 1
                if printed == limit || end ?? .max <= message.offset { return }
            }
        }
    }

    private func write(_ message: Message, _ context: CommandContext) throws(OutputClosed) {
        output.writingSince.withLock { $0 = .now }
        defer { output.writingSince.withLock { $0 = nil } }
        let notation = context.notation
        var line = Lines()
        if message.isErased {
            context.note("The message at offset \(message.offset) was erased.")
        } else {
            line.add(notation.write(message.value.bytes))
        }
        try context.show(
            line, json: message.json,
            table: TextTable(
                ["offset", "revision", "message"],
                [["\(message.offset)", "\(message.revision)", notation.text(message.value.bytes)]]))
    }
}

extension FlagValueType where Value == Topic.Start {
    static let start = Self(placeholder: "oldest|next|N", allowed: "oldest, next or an offset") {
        Topic.Start(argument: $0)
    }
}

extension Topic.Start {
    init?(argument text: String) {
        switch text {
        case "oldest": self = .oldest
        case "next": self = .next
        default:
            guard let offset = Int64(text), offset > 0 else { return nil }
            self = .offset(offset)
        }
    }
}
