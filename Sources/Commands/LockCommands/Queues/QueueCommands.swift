internal import Bytes
internal import ChildPrograms
package import CommandCore
internal import Holdfast
internal import JSON

/// `queue`: items that workers process, none of which is lost.
package enum QueueCommands {
    static let ownIDs = Flag(
        "own-ids", "every key directly below QUEUE/ is an item, also one that `queue put` has not added")

    package static let group = CommandEntry(
        group: "queue", "share items among workers; if a worker fails, another retries its item",
        [
            CommandEntry(
                "put", ["QUEUE", "[ITEM]"], "add an item",
                details:
                    "Without ITEM, or with -, reads the item from standard input, unchanged even with --hex or --base64.",
                flags: [WriteFlags.requestID],
                examples: [.init("queue put mail 'welcome ann'", "a queue exists as soon as it has an item")]
            ) { line throws(UsageError) in
                QueuePutCommand(
                    queue: try nameForWorkers(line),
                    item: (line.word(1) ?? "-") == "-" ? nil : Value(try line.bytes(1)),
                    requestID: try line.value(of: WriteFlags.requestID))
            },
            QueueWorkCommand.entry, QueueListCommand.entry,
            CommandEntry(
                "status", ["QUEUE"], "count the items, and list the failed ones",
                flags: [ownIDs], examples: [.init("queue status mail", "with the first 100 failed items")]
            ) {
                line throws(UsageError) in QueueStatusCommand(queue: try NamedQueue(name(line), line))
            },
            CommandEntry(
                "retry", ["QUEUE"], "put the failed items back into the queue",
                flags: [ownIDs], examples: [.init("queue retry mail", "after the cause is fixed")]
            ) {
                line throws(UsageError) in
                QueueClearCommand(queue: try NamedQueue(name(line), line), retries: true)
            },
            CommandEntry(
                "discard", ["QUEUE"], "delete the failed items",
                flags: [ownIDs], examples: [.init("queue discard mail", "the other items stay")]
            ) {
                line throws(UsageError) in
                QueueClearCommand(queue: try NamedQueue(name(line), line), retries: false)
            },
        ])

    fileprivate static func name(_ line: ParsedArguments) throws(UsageError) -> Key {
        guard !line.words[0].isEmpty else { throw line.problem("QUEUE is empty") }
        return Key(line.words[0])
    }

    /// The name is part of the fencing token, which each write of a worker's program sends as metadata.
    static let nameBytesMax = 4_096

    fileprivate static func nameForWorkers(_ line: ParsedArguments) throws(UsageError) -> Key {
        guard line.words[0].utf8.count <= nameBytesMax else { throw line.problem("QUEUE has more than 4,096 bytes") }
        return try name(line)
    }
}

/// The queue of a command line.
package struct NamedQueue: CustomStringConvertible {
    let name: Key
    let hasOwnIDs: Bool

    init(_ name: Key, _ line: ParsedArguments) throws(UsageError) {
        (self.name, hasOwnIDs) = (name, try line.has(QueueCommands.ownIDs))
    }

    package var description: String { "\(name)" }

    func of(_ client: HoldfastClient) -> WorkQueue { hasOwnIDs ? client.queue(name).withOwnIDs() : client.queue(name) }
}

/// `queue retry` and `queue discard`.
package struct QueueClearCommand: ClientCommand {
    let queue: NamedQueue
    let retries: Bool

    package var changesData: Bool { true }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try await ChangeCommand { client in
            var done = 0
            defer { context.showProgress("") }
            do {
                try await HoldfastClient.$waitsForRate.withValue(true) {
                    try await queue.of(client).removeFailed(retrying: retries) { count in
                        done = count
                        if count.isMultiple(of: 100) { context.showProgress("\(count) items") }
                    }
                }
            } catch let error as HoldfastError where done > 0 || error.outcome == .unknown {
                let change = "\(done) items were \(retries ? "put back" : "deleted")"
                throw CommandError(error, after: change, "Run the command again for the others.")
            }
            guard done > 0 else { return "Queue \(queue) has no failed items" }
            return "The failed items of \(queue) are \(retries ? "back in the queue" : "deleted")"
        }.run(in: context)
    }
}

package struct QueuePutCommand: ClientCommand {
    let queue: Key
    /// Nil to read it from standard input.
    let item: Value?
    let requestID: RequestID?

    package var changesData: Bool { true }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let value = try item ?? Value(context.console.readInput())
        guard item != nil || !value.bytes.isEmpty else {
            throw CommandError("standard input is empty\nNothing was changed.", code: .usage)
        }
        return try await ChangeCommand("OK") { client in
            guard let requestID else { return try await client.queue(queue).put(value) }
            // A put with a request ID takes two writes. A quota of one write per second must not make the second fail.
            let limit = HoldfastClock().now + client.configuration.requestTimeout * 2
            try await HoldfastClient.waitingForRate(until: { .now >= limit }) {
                try await client.queue(queue).put(value, id: requestID)
            }
        }.run(in: context)
    }
}

package struct QueueStatusCommand: ClientCommand {
    let queue: NamedQueue

    package func run(in context: CommandContext) async throws -> ExitCode {
        let (status, failed) = try await context.withClient {
            (try await queue.of($0).status(), try await queue.of($0).failedItems())
        }
        var lines = Lines("\(status.waiting) waiting, \(status.taken) taken, \(status.failed) failed")
        let rows = failed.map { [$0.id, context.notation.text(Array($0.value.bytes.prefix(80))), $0.reason] }
        if !rows.isEmpty { lines.add(TextTable(["failed item", "value", "reason"], rows).lines) }
        if status.otherKeys > 0 {
            let keys = status.firstOtherKeys.map { context.notation.text(key: $0.bytes) }
            lines.add(
                Lines(
                    "\(CountText.text(status.otherKeys, "other key")) left alone: \(keys.joined(separator: ", "))"
                        + "\(status.otherKeys > keys.count ? ", …" : ""). If such keys are items, use --own-ids"))
        }
        let items: [JSONValue] = failed.map {
            .members(["id": .text($0.id), "value": .bytes($0.value.bytes), "reason": .text($0.reason)])
        }
        try context.show(
            lines,
            json: .members([
                "waiting": .number(status.waiting), "taken": .number(status.taken), "failed": .number(status.failed),
                "failed_items": .array(items),
                "other_keys": status.otherKeys == 0 ? nil : .number(status.otherKeys),
                "first_other_keys": status.otherKeys == 0
                    ? nil : .array(status.firstOtherKeys.map { .bytes($0.bytes) }),
            ]),
            table: TextTable(
                ["waiting", "taken", "failed"], [["\(status.waiting)", "\(status.taken)", "\(status.failed)"]]))
        return .done
    }
}

package struct QueueWorkCommand: SupervisingCommand {
    private static let attempts = Flag(
        "attempts", .number(in: 1...1_000_000), "attempts before an item counts as failed (default: 5)")
    private static let delay = Flag(
        "retry-delay", .timeLimit,
        "time after a failed attempt until the next one (default: pauses that double from 1s to 30s)")
    private static let limit = Flag("limit", .number(in: 1...Int.max), "exit after N attempts (default: no limit)")

    static let entry = CommandEntry(
        "work", ["QUEUE"], child: .perhaps, "run a program for each item, oldest first",
        details: """
            The program gets the item on standard input, unchanged even with --hex or --base64. If it exits with 0, the item is complete. If the program or this process fails,
            any worker retries the item. The program's environment has
              HOLDFAST_ITEM         the ID of the item, which is the same in all attempts
              HOLDFAST_ATTEMPT      the number of the attempt, from 1
              HOLDFAST_ITEM_TOKEN   the fencing token: a number that rises with each attempt
              HOLDFAST_FENCE        makes the cluster reject writes of `holdfast` commands once
                                    another worker may have the item

            When this command is stopped, the program has the time of --finish to complete the item. Many programs exit with 0 at a stop signal, whether they are done or not.
            So after a stop signal the item is always retried, and that attempt does not count.
            """,
        flags: [
            attempts, delay, limit, QueueCommands.ownIDs, SupervisedProgram.timeToLiveFlag, SupervisedProgram.graceFlag,
            SupervisedProgram.daemonsFlag,
            SupervisedProgram.finishFlag,
        ],
        examples: [.init("queue work mail -- ./send.sh", "start as many workers as you need")]
    ) { line throws(UsageError) in try QueueWorkCommand(line) }

    private let queue: NamedQueue
    private let retries: WorkQueue.Retries
    private let limit: Int
    private let program: SupervisedProgram

    package var formats: [OutputFormat] { [.simple] }

    init(_ line: ParsedArguments) throws(UsageError) {
        (queue, program) = (
            try NamedQueue(QueueCommands.nameForWorkers(line), line), try SupervisedProgram(worker: line)
        )
        retries = WorkQueue.Retries(
            attempts: try line.value(of: Self.attempts) ?? 5, delay: try line.value(of: Self.delay))
        limit = try line.value(of: Self.limit) ?? .max
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try await program.serve(in: context) { runner, client in
            var left = limit
            try await queue.of(client).work(retries, timeToLive: program.timeToLive, while: { left > 0 }) {
                item, session in
                var variables = [
                    "HOLDFAST_ITEM": item.id, "HOLDFAST_ATTEMPT": "\(item.attempt)",
                    "HOLDFAST_ITEM_TOKEN": "\(item.token.number)",
                ]
                do {
                    try Supervisor(session, grace: nil).checkStart()
                } catch {
                    throw WorkQueue.UnfitWorker(error)
                }
                invariant(left > 0, "no attempt begins after --limit is reached")
                left -= 1
                variables[FencingToken.variable] = context.fenceText(adding: item.token)
                do {
                    try await runner.runToCompletion(in: session, variables: variables, input: item.value.bytes)
                } catch  where error is CommandError || error is HoldfastError {
                    // The program cannot be started, or was stopped in an outage. Neither is the item's fault.
                    throw WorkQueue.UnfitWorker(error)
                }
            }
        }
    }
}
