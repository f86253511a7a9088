internal import ChildPrograms
package import CommandCore
internal import Holdfast
internal import JSON

/// `feed`: named readers of a key range, whose positions the cluster stores.
package enum FeedCommands {
    package static let group = CommandEntry(
        group: "feed", "process every change of some keys, and continue where the last run ended",
        [
            FeedFollowCommand.entry, FeedVerifyCommand.entry,
            CommandEntry(
                "list", [], "list the feeds, and how far behind they are", examples: [.init("feed list", "all feeds")]
            ) {
                _ throws(UsageError) in FeedListCommand()
            },
            CommandEntry(
                "delete", ["NAME"], "delete a feed, so that no more history is kept for it",
                examples: [.init("feed delete search", "its next run starts with a snapshot")]
            ) { line throws(UsageError) in
                let name = line.words[0]
                return ChangeCommand { client in
                    try await client.changeFeed(name, of: .all).deletePosition()
                        ? "Feed \(name) is deleted" : "There is no feed \(name); nothing was deleted"
                }
            },
        ])
}

package struct FeedListCommand: ClientCommand {
    package func run(in context: CommandContext) async throws -> ExitCode {
        let feeds = try await context.withClient { try await $0.changeFeeds() }
        let table = TextTable(
            ["name", "from", "position", "behind"],
            feeds.map {
                [
                    $0.name, context.notation.text(key: $0.range.bounds.key), "\($0.position)",
                    $0.isOfOtherHistory ? "unknown: another history" : "\($0.lag)",
                ]
            })
        let objects: [JSONValue] = feeds.map {
            .members([
                "name": .text($0.name), "key": .bytes($0.range.bounds.key), "range_end": .bytes($0.range.bounds.end),
                "position": .number($0.position.number), "behind": .number($0.lag),
                "other_history": $0.isOfOtherHistory ? .flag(true) : nil,
            ])
        }
        try context.show(table.lines, json: .members(["feeds": .array(objects)]), table: table)
        return .done
    }
}

/// `feed follow`: gives each batch of changes to a program, and commits it when the program has succeeded.
package struct FeedFollowCommand: SupervisingCommand {
    private static let batch = Flag(
        "batch", .number(in: 1...10_000),
        "give each run up to N changes, or all of one larger revision (default: \(FeedChanges.eventsMax))")

    static let entry = CommandEntry(
        "follow", ["NAME"] + KeySelection.words, child: .perhaps, "run a program for each batch of changes",
        details: """
            The program gets the changes on standard input, one JSON object in each line, with "type" (PUT or DELETE) and "kv" as `holdfast watch -w json` has them.
            When it exits with 0, the feed's position moves. Any other code ends this command, with that code. If the program fails or gets a stop signal, the next run gets the same batch.

            The program's environment has
              HOLDFAST_FEED_STEP   changes; or, if the feed is new or too far behind, first reset
                                   (delete your copy of the keys), then snapshot for each page of keys
              HOLDFAST_REVISION    the revision of the batch or of the pages
              HOLDFAST_FENCE       makes the cluster reject writes of `holdfast` commands once
                                   another process follows the feed

            Of several processes with the same NAME one runs the program, and the others wait to take over, so all must write the same copy of the data. Give each local copy its own NAME.
            The command waits through outages.
            """,
        flags: [
            KeySelection.prefix, KeySelection.fromKey, batch, SupervisedProgram.timeToLiveFlag,
            SupervisedProgram.graceFlag, SupervisedProgram.daemonsFlag, SupervisedProgram.finishFlag,
        ],
        examples: [
            .init("feed follow search-a documents/ --prefix -- ./index.py", "keep the index on machine a up to date")
        ]
    ) { line throws(UsageError) in try FeedFollowCommand(line) }

    private let name: String
    private let range: KeyRange
    private let program: SupervisedProgram
    private let batchMax: Int

    package var formats: [OutputFormat] { [.simple] }

    init(_ line: ParsedArguments) throws(UsageError) {
        (name, range, program) = (
            line.words[0], try KeySelection(line, at: 1).range, try SupervisedProgram(worker: line)
        )
        batchMax = try line.value(of: Self.batch) ?? FeedChanges.eventsMax
        guard !name.isEmpty else { throw line.problem("NAME is empty") }
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try await program.serve(in: context) { runner, client in
            let feed = client.changeFeed(name, of: range)
            try await feed.checkRange()
            try await feed.withFollowerLock(timeToLive: program.timeToLive) {
                try await follow(feed, $0, $1, runner, context)
            }
        }
    }

    private func follow(
        _ feed: ChangeFeed, _ lock: HeldLock, _ session: Session, _ runner: ProgramRunner, _ context: CommandContext
    )
        async throws
    {
        func run(_ step: String, at revision: Revision, _ events: [WatchEvent]) async throws {
            var lines = Lines()
            for event in events { lines.add(JSONValue.object(ChangeText(event, .text).members).encoded) }
            let variables = [
                "HOLDFAST_FEED_STEP": step, "HOLDFAST_REVISION": "\(revision)",
                FencingToken.variable: context.fenceText(adding: lock.token),
            ]
            try await runner.runToCompletion(in: session, variables: variables, input: lines.bytes)
        }
        try await feed.followAlone(commitsWhenCancelled: true, batchMax: batchMax) { keys in
            try await run("reset", at: keys.revision, [])
            for try await page in keys {
                try await run("snapshot", at: keys.revision, page.map { .put($0, previous: nil) })
            }
        } apply: { batch, _ in
            try await run("changes", at: batch.revision, batch.events)
        }
    }
}
