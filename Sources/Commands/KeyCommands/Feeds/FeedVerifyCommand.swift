internal import ChildPrograms
package import CommandCore
internal import Holdfast
internal import HoldfastAPI

/// `feed verify`: compares what a program lists of its index with the keys at the feed's position.
///
/// The position is read before the program starts, and the feed may go on. So only a key that has not changed since can differ.
package struct FeedVerifyCommand: SupervisingCommand, CheckingCommand {
    static let entry = CommandEntry(
        "verify", ["NAME"], child: .perhaps, "compare an index with the keys at the feed's position",
        details: """
            The program lists the index on standard output, in ascending order of the keys' bytes: one JSON object in each line, with "key" and "value" in base64, as the "kv" of `feed follow`.
            A line with "mod_revision" may leave out the value. The output is kept in a temporary file, in TMPDIR or /var/tmp.
            The feed may run meanwhile: keys that have changed after its position are not reported. Each other key that is missing, extra or changed is printed.
            \(Verification.exitCodes)
            """,
        examples: [.init("feed verify search -- ./list.py", "check a search index")]
    ) { line throws(UsageError) in try FeedVerifyCommand(line) }

    /// The differences that wait for one look at the later changes.
    private static let suspectsMax = (count: 4_096, bytes: 8 << 20)

    private let name: String
    private let program: SupervisedProgram

    package var formats: [OutputFormat] { [.simple, .json] }

    init(_ line: ParsedArguments) throws(UsageError) {
        guard !line.words[0].isEmpty else { throw line.problem("NAME is empty") }
        guard !line.child.isEmpty else { throw line.problem("missing program: put it after --") }
        (name, program) = (line.words[0], SupervisedProgram(listing: line.child))
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try await program.run(in: context) { runner, client in
            do {
                return try await compare(try await FeedMoment(of: name, client), runner, context).rawValue
            } catch let error as HoldfastError where error.code == .compacted || error.isOfOtherHistory {
                throw CommandError(
                    "cannot compare: the position of feed \(name) is compacted, or from before a restore. Let the feed catch up",
                    cause: error)
            } catch let error as RangeComparison.OrderError {
                let keys = [error.key, error.previous].map { ByteNotation.visible.text(key: $0) }
                throw CommandError(
                    "cannot compare: the program lists \(keys[0]) after \(keys[1]). List each key once, in ascending order of bytes"
                )
            }
        }
    }

    private func compare(_ feed: FeedMoment, _ runner: ProgramRunner, _ context: CommandContext) async throws
        -> ExitCode
    {
        context.showProgress("waiting for \(program.command[0])")
        let (code, process) = try await runner.runForOutput()
        context.showProgress("")
        guard code == 0 else { throw CommandError("cannot compare: \(program.command[0]) exited with code \(code)") }
        let listing = IndexListing { try process.output(at: $0, atMost: $1) }
        var (output, suspects, bytes) = (Verification(context), [RangeDifference](), 0)
        let counts = try await RangeComparison(isSame: Self.agrees).run(expected: feed.keys, actual: listing) {
            found, counts in
            suspects += found
            for difference in found {
                bytes += difference.key.count + (difference.expected?.value.count ?? 0)
                bytes += difference.actual?.value.count ?? 0
            }
            guard suspects.count >= Self.suspectsMax.count || bytes >= Self.suspectsMax.bytes else {
                return try output.report([], afterKeys: counts.keys)
            }
            try output.report(try await feed.unchanged(among: suspects), afterKeys: counts.keys)
            (suspects, bytes) = ([], 0)
        }
        try output.report(try await feed.unchanged(among: suspects), afterKeys: counts.keys)
        return try output.finish(keys: counts.keys, at: feed.position.number)
    }

    @Sendable private static func agrees(_ expected: RangeEntry, _ listed: RangeEntry) -> Bool {
        return IndexListing.agrees(expected, listed)
    }
}

/// The position of a feed, as it was once read.
private struct FeedMoment {
    /// A feed does not report the positions of feeds.
    private struct ReportedKeys: RangeSource {
        var all: ClusterRange

        mutating func nextPage() async throws -> [RangeEntry]? {
            try await all.nextPage()?.filter { !$0.key.starts(with: FeedPosition.prefix) }
        }
    }

    let position: Revision
    private let name: String
    private let stored: KeyValue
    private let range: KeyRange
    /// Its reads fail unless the cluster continues what the feed has read.
    private let client: HoldfastClient

    init(of name: String, _ client: HoldfastClient) async throws {
        guard let stored = try await client.get(Key(FeedPosition.prefix + name.utf8)).content,
            let found = FeedPosition(decoding: stored.value.bytes), found.revision < stored.modified.number
        else { throw CommandError("cannot compare: feed \(name) has no position") }
        (self.name, self.stored, position) = (name, stored, Revision(found.revision))
        let (start, end) = (Key(found.start), Key(found.end))
        range = found.end.isEmpty ? .key(start) : found.end == [0] ? .from(start) : .range(start..<max(start, end))
        self.client = client.reading(ReaderCursor(found.cursor))
    }

    /// The first revision that the feed needs. A compaction may have reached it, and the keys that it has changed never count.
    private var next: Revision { Revision(position.number + 1) }

    var keys: any RangeSource { ReportedKeys(all: ClusterRange(range, at: next, of: client)) }

    /// The differences whose keys have not changed after the position. Call this after the program has ended.
    func unchanged(among suspects: [RangeDifference]) async throws -> [RangeDifference] {
        guard !suspects.isEmpty else { return [] }
        // Each of these makes a feed start again, and empty its index.
        _ = try await client.count(.key(stored.key), at: next)
        let now = try await client.get(stored.key)
        guard now.content?.created == stored.created else {
            throw CommandError("cannot compare: feed \(name) was deleted, or has started again")
        }
        // The program may have listed keys outside the range, which the user need not be able to read.
        var open = Set(suspects.map(\.key).filter { range.contains(Key($0)) })
        let outside = Set(suspects.map(\.key)).subtracting(open)
        try await removeChanged(from: &open, through: now.revision)
        return suspects.filter { open.contains($0.key) || outside.contains($0.key) }
    }

    private func removeChanged(from keys: inout Set<[UInt8]>, through revision: Revision) async throws {
        guard let first = keys.lazy.map({ Key($0) }).min(), let last = keys.lazy.map({ Key($0) }).max() else { return }
        let span = first == last ? KeyRange.key(first) : .range(first..<Key(last.bytes + [0]))
        // Without reliable progress only a watch of all keys shows that a revision is complete.
        let hasProgress = try await client.etcdOrdersProgress()
        try await client.withWatch(of: hasProgress ? span : .all, after: position) { events in
            async let _ = Self.requestProgress(of: events, isWanted: hasProgress)
            for try await batch in events {
                for event in batch.events { keys.remove(event.key.bytes) }
                if batch.revision >= revision { return }
            }
            throw CancellationError()
        }
    }

    private static func requestProgress(of events: WatchEvents, isWanted: Bool) async throws {
        while isWanted {
            events.requestProgress()
            try await HoldfastClock().sleep(for: .milliseconds(100))
        }
    }
}
