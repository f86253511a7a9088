internal import Bytes
internal import ChildPrograms
package import CommandCore
internal import Holdfast
internal import JSON
internal import LinuxSystem
internal import Synchronization

/// `topic consume`: gives messages to a program, and commits them when it has succeeded.
package struct TopicConsumeCommand: SupervisingCommand {
    private static let batch = Flag(
        "batch", .number(in: 1...100_000), "give each run up to N messages, one in each line, with 500 kB at most")
    private static let isGroup = Flag("group", "CONSUMER is a group, whose workers share the messages")
    private static let partitions = Flag(
        "partitions", .number(in: 1...1_024), "with --group: how many programs can run at the same time (default: 8)")
    private static let key = Flag<MessageKey>(
        "key-field",
        FlagValueType(placeholder: "N|NAME", allowed: "the number of a word, or the name of a JSON member") {
            MessageKey($0)
        }, "with --group: messages with the same Nth word, or the same JSON field such as customer.id, stay in order")
    private static let isKeyOptional = Flag(
        "key-optional", "with --key-field: messages without that field share one partition, instead of failing")
    private static let member = Flag(
        "member", .text("NAME"), "with --group: the name of this worker in the group (default: consumer-LEASE)")
    private static let metadata = Flag(
        "metadata", .text("TEXT"), "with --member: text for clients that route requests, such as this worker's address")

    static let entry = CommandEntry(
        "consume", ["TOPIC", "CONSUMER"], child: .perhaps,
        "run a program for each message, and commit when it succeeds",
        details: """
            The program gets one message on standard input, or with --batch those that have arrived. With -w json each is a line as `holdfast topic subscribe -w json` prints it.
            The consumer's position moves when the program exits with 0, and has got no stop signal. Otherwise the message is retried, with pauses from 1 to 30
            seconds, and a batch is halved. So no message is skipped, but one may come twice. The program's environment has
              HOLDFAST_OFFSET            the offset of the message; with --batch FIRST..LAST
              HOLDFAST_ATTEMPT           1, and more after each failure of that message in this process
              HOLDFAST_PARTITION         with --group: the number of the partition
              HOLDFAST_PARTITION_EPOCH   with --group: its fencing token, which rises with each owner
              HOLDFAST_FENCE             makes the cluster reject writes of `holdfast` commands once
                                         another worker has taken over

            Of several workers with the same CONSUMER one runs the program, and the others wait to take over. With --group they share the messages, and must have the same
            --partitions and --key-field. A new consumer starts with the oldest message. The command waits through outages.
            """,
        flags: [
            batch, isGroup, partitions, key, isKeyOptional, member, metadata, SupervisedProgram.timeToLiveFlag,
            SupervisedProgram.graceFlag, SupervisedProgram.daemonsFlag,
            SupervisedProgram.finishFlag,
        ],
        examples: [
            .init("topic consume orders mailer -- ./send-mail", "one message for each run, in order"),
            .init("topic consume orders loader --batch 1000 -- ./load", "many messages for each run"),
            .init(
                "topic consume orders billing --group --key-field customer -- ./bill",
                "share the work, and keep the order for each customer"),
        ]
    ) { line throws(UsageError) in try TopicConsumeCommand(line) }

    private let topic: String
    private let consumer: String
    /// Nil for single messages, which are not lines.
    private let batchMax: Int?
    /// Nil without a group.
    private let partitions: Int?
    private let key: MessageKey?
    private let isKeyOptional: Bool
    private let member: PartitionMember?
    private let program: SupervisedProgram

    package var formats: [OutputFormat] { [.simple, .json] }

    init(_ line: ParsedArguments) throws(UsageError) {
        (topic, consumer, program) = (line.words[0], line.words[1], try SupervisedProgram(worker: line))
        (batchMax, key) = (try line.value(of: Self.batch), try line.value(of: Self.key))
        let (isGroup, count) = (try line.has(Self.isGroup), try line.value(of: Self.partitions))
        guard !consumer.isEmpty else { throw line.problem("CONSUMER is empty") }
        guard isGroup || count == nil && key == nil else {
            throw line.problem("--\(count == nil ? Self.key.name : Self.partitions.name) needs --group")
        }
        isKeyOptional = try line.has(Self.isKeyOptional)
        guard key != nil || !isKeyOptional else { throw line.problem("--key-optional needs --key-field") }
        partitions = isGroup ? count ?? 8 : nil
        let (name, metadata) = (try line.value(of: Self.member), try line.bytes(of: Self.metadata))
        guard isGroup || name == nil else { throw line.problem("--member needs --group") }
        guard name != nil || metadata == nil else { throw line.problem("--metadata needs --member") }
        member = name.map { PartitionMember($0, metadata: Value(metadata ?? [])) }
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let slots = ProgramSlots()
        return try await program.serve(in: context) { runner, client in
            let topic = client.topic(topic)
            guard let partitions else {
                return try await topic.withShare(of: consumer, timeToLive: program.timeToLive) {
                    try await consume($0, runner, context)
                }
            }
            var keyOfMessage: (@Sendable (Message) -> Value)?
            if let key { keyOfMessage = { Value(key.bytes(in: $0.value.bytes)) } }
            try await topic.withShares(
                inGroup: consumer, as: member, partitions: partitions, timeToLive: program.timeToLive,
                key: keyOfMessage, keyName: key?.description ?? ""
            ) { share in
                guard try context.launcher != nil || slots.take() else { throw slots.shortage(partitions: partitions) }
                defer { if context.launcher == nil { slots.release() } }
                try await consume(share, runner, context)
            }
        }
    }

    /// The failures since the last success.
    private struct Retries {
        /// The offsets of the first and the last message of the last run, and their number.
        var run: (first: Int64, last: Int64, count: Int) = (0, 0, 1)
        var attempt = 1
        /// Batches stay this small until they have passed the one that failed.
        var limit: (count: Int, through: Int64)?

        /// It doubles with each attempt, however long the runs take.
        var pause: Int { min(1 << min(attempt - 1, 5), 30) }
    }

    /// A program may finish at a stop, and when its partition moves. A reset does not wait for it: that is how one that hangs is skipped.
    private func consume(_ share: ConsumerShare, _ runner: ProgramRunner, _ context: CommandContext) async throws {
        let isLeaving = Atomic(false)
        try await withTaskCancellationHandler {
            try await consume(share, runner, context) { isLeaving.load(ordering: .acquiring) }
        } onCancel: {
            isLeaving.store(true, ordering: .releasing)
        }
    }

    /// Each retry begins at the stored position, so that `topic reset` can skip a message meanwhile.
    private func consume(
        _ share: ConsumerShare, _ runner: ProgramRunner, _ context: CommandContext,
        mayFinish: @escaping @Sendable () -> Bool
    ) async throws {
        var retries = Retries()
        while true {
            do {
                try await share.processBatches(atMost: { retries.limit?.count ?? batchMax ?? 1 }) { messages in
                    let (first, last) = (messages[0].offset, messages[messages.count - 1].offset)
                    invariant(messages.count <= batchMax ?? 1, "a program gets no more messages than --batch allows")
                    if first != retries.run.first { retries = Retries(limit: retries.limit) }
                    retries.run = (first, last, messages.count)
                    // Programs skip a value that they have seen, and a batch that comes again may have grown.
                    let offsets = batchMax == nil ? "\(first)" : "\(first)..\(last)"
                    var variables = [
                        "HOLDFAST_OFFSET": offsets, "HOLDFAST_ATTEMPT": "\(retries.attempt)",
                        FencingToken.variable: context.fenceText(adding: share.token),
                    ]
                    variables["HOLDFAST_PARTITION"] = share.partition.map { "\($0.number)" }
                    variables["HOLDFAST_PARTITION_EPOCH"] = share.partition.map { "\($0.token.number)" }
                    try await runner.runToCompletion(
                        in: share.session, variables: variables, input: try input(messages, context),
                        isWanted: mayFinish)
                    if last >= retries.limit?.through ?? .max { retries.limit = nil }
                }
            } catch let failure where failure is ProgramRunner.Failure || failure is UnfitMessage {
                let (run, pause) = (retries.run, retries.pause)
                let subject = run.count == 1 ? "offset \(run.first)" : "offsets \(run.first) to \(run.last)"
                let advice = run.count == 1 ? ". To skip it: \(reset(share.consumer)) --to \(run.first + 1)" : ""
                runner.note(
                    "\(subject) of topic \(topic), attempt \(retries.attempt): \(failure); trying again in \(pause) s\(advice)"
                )
                (retries.attempt, retries.limit) = (retries.attempt + 1, (max(run.count / 2, 1), run.last))
                try await share.pause(for: .seconds(pause))
            } catch let error as HoldfastError where error.code == .offsetGone && !error.isOfOtherHistory {
                let text = "\(ErrorText(error, changesData: false))"
                let advice = "To continue with the oldest message: \(reset(consumer))"
                // Only this partition waits. If the command ended, the other partitions would lose messages too.
                guard let partition = share.partition?.number else { throw CommandError("\(text)\n\(advice)") }
                runner.note("partition \(partition) waits: \(text). \(advice)")
                try await share.pause(for: .seconds(retries.pause))
                retries.attempt += 1
            }
        }
    }

    private func reset(_ consumer: String) -> String {
        "holdfast topic reset \(ShellWord.quoted(topic)) \(ShellWord.quoted(consumer))"
    }

    /// A message that no program can get as it was asked for. It counts as one that fails.
    private struct UnfitMessage: Error, CustomStringConvertible {
        static let lineBreak = Self(
            description: "a message has a line break, so a batch of lines cannot have it; add -w json or --base64")
        static let missingKey = Self(
            description:
                "a message lacks the --key-field, so its order cannot be kept; if such messages are expected, add --key-optional"
        )

        let description: String
    }

    private func input(_ messages: [Message], _ context: CommandContext) throws(UnfitMessage) -> [UInt8] {
        if let key, !isKeyOptional, messages.contains(where: { key.bytes(in: $0.value.bytes).isEmpty }) {
            throw .missingKey
        }
        let (isJSON, notation) = (context.options.format == .json, context.options.notation)
        let texts = messages.map { isJSON ? $0.json.encoded : notation.write($0.value.bytes) }
        guard batchMax != nil || isJSON else { return texts[0] }
        guard !texts.contains(where: { $0.contains(UInt8(ascii: "\n")) }) else { throw .lineBreak }
        var lines = Lines()
        for text in texts { lines.add(text) }
        return lines.bytes
    }
}
