internal import Bytes
internal import ChildPrograms
package import CommandCore
internal import Holdfast
internal import JSON
internal import LinuxSystem
internal import Synchronization

/// `topic publish`: appends messages to a topic.
package struct TopicPublishCommand: ClientCommand {
    private static let lines = Flag(
        "lines", "publish each line of standard input as a message, as soon as it has arrived")

    static let entry = CommandEntry(
        "publish", ["TOPIC", "[MESSAGE]"], "append a message to a topic",
        details: """
            Without MESSAGE, or with -, publishes the contents of standard input as one message, unchanged even with --hex or --base64. Prints the offset of the message, or of the first one with --lines.
            Each message is published once, even if a member fails meanwhile. Create the topic first, with `holdfast topic configure`.
            """,
        flags: [lines, WriteFlags.requestID],
        examples: [
            .init("topic publish events 'it rains'", "one message"),
            .init("topic publish events --lines < events.txt", "one message for each line; also after `tail -f`"),
        ]
    ) { line throws(UsageError) in try TopicPublishCommand(line) }

    private static let (messagesMax, bytesMax) = (1_000, Topic.batchBytesMax)

    let topic: String
    /// The message; nil to read messages from standard input.
    let message: Value?
    let isLines: Bool
    let requestID: RequestID?

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        requestID = try line.value(of: WriteFlags.requestID)
        topic = line.words[0]
        message = line.word(1) == nil || line.word(1) == "-" ? nil : Value(try line.bytes(1))
        isLines = try line.has(Self.lines)
        guard message == nil || !isLines else { throw line.problem("MESSAGE cannot be used with --lines") }
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let done = Progress()
        try await context.withClient { client in
            try await HoldfastClient.$waitsForRate.withValue(isLines) {
                guard isLines else {
                    let value = if let message { message } else { Value(try context.console.readInput()) }
                    if message != nil || !value.bytes.isEmpty { try await publish([value], done, client) }
                    return
                }
                try await publishLines(done, client, context)
            }
        }
        guard let first = done.first else { throw CommandError("standard input is empty\nNothing was changed.") }
        try context.show(
            Lines("\(first)"),
            json: .members(["topic": .text(topic), "offset": .number(first), "messages": .number(done.count)]),
            table: TextTable(["topic", "offset", "messages"], [[topic, "\(first)", "\(done.count)"]]))
        return .done
    }

    private func publishLines(_ done: Progress, _ client: HoldfastClient, _ context: CommandContext) async throws {
        // A read of standard input cannot be cancelled, so the signal still ends the program.
        let listener: SignalHandler.Listener = { signal, _ in
            guard LifeCycle.stopSignals.contains(signal) else { return true }
            context.note("holdfast topic publish: \(done.stop())")
            return false
        }
        try await context.interruption.passingSignals(to: listener) {
            // A request ID stands for one request.
            var input = InputLines(context.console, waitsForEnd: requestID != nil)
            while let lines = try input.next(after: done.count) {
                try await publish(decoded(lines, after: done.count, context), done, client)
            }
        }
    }

    private func decoded(_ lines: [Value], after count: Int, _ context: CommandContext) throws -> [Value] {
        let notation = context.options.notation
        guard notation == .base64 || notation == .hex else { return lines }
        return try lines.enumerated().map { index, line in
            guard let bytes = notation.read(String(decoding: line.bytes, as: UTF8.self)) else {
                throw CommandError(
                    "line \(count + index + 1) is not valid \(notation.rawValue). The first \(count) lines were published."
                )
            }
            return Value(bytes)
        }
    }

    private final class Progress: Sendable {
        private let state = Mutex((first: Int64?.none, count: 0, sending: 0, isStopped: false))

        /// The offset of the first message.
        var first: Int64? { state.withLock { $0.first } }
        var count: Int { state.withLock { $0.count } }

        /// Returns false after ``stop()``, so that its text stays true.
        func beginSending(_ count: Int) -> Bool {
            state.withLock {
                $0.sending = count
                return !$0.isStopped
            }
        }

        func published(at offset: Int64) {
            state.withLock {
                invariant($0.sending > 0, "each batch that is published was being sent, and is counted once")
                ($0.first, $0.count, $0.sending) = ($0.first ?? offset, $0.count + $0.sending, 0)
            }
        }

        func stop() -> String {
            state.withLock {
                $0.isStopped = true
                let unknown = $0.sending == 0 ? "" : ", and the next \($0.sending) may have been"
                return "interrupted: the first \($0.count) lines were published\(unknown)"
            }
        }
    }

    private func publish(_ messages: [Value], _ done: Progress, _ client: HoldfastClient) async throws {
        let batches = Self.batches(messages)
        guard requestID == nil || batches.count <= 1 else {
            throw CommandError(
                "--request-id is for one request: at most \(Self.messagesMax) messages with \(Self.bytesMax) bytes\nNothing was changed."
            )
        }
        for batch in batches {
            guard done.beginSending(batch.count) else { throw CancellationError() }
            do {
                done.published(at: try await client.topic(topic).publish(batch, id: requestID))
            } catch {
                if error.needsSplit, error.outcome == .notApplied, batch.count > 1, requestID == nil {
                    for half in [batch[..<(batch.count / 2)], batch[(batch.count / 2)...]] {
                        try await publish(Array(half), done, client)
                    }
                    continue
                }
                guard done.count > 0 || (isLines && requestID == nil && error.outcome == .unknown) else {
                    guard error.code == .notFound else { throw error }
                    throw CommandError(
                        "topic \(topic) does not exist. Create it with: holdfast topic configure \(ShellWord.quoted(topic))\nNothing was changed."
                    )
                }
                let advice =
                    error.outcome == .notApplied
                    ? "Publish only the others again."
                    : "It has the messages \(done.count + 1) to \(done.count + batch.count): check that before you publish them again. No later one was sent."
                throw CommandError(error, after: "the first \(done.count) messages were published", advice)
            }
        }
    }

    static func batches(_ messages: [Value]) -> [[Value]] {
        var batches: [[Value]] = []
        var bytes = 0
        for message in messages {
            let isFull = bytes + message.bytes.count > bytesMax || batches.last?.count == messagesMax
            if batches.isEmpty || isFull {
                batches.append([])
                bytes = 0
            }
            batches[batches.count - 1].append(message)
            bytes += message.bytes.count
        }
        return batches
    }
}
