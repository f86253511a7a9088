internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import LiveMigration
internal import MVCC
internal import Protobuf

/// One attempt of `mirror start`: claims the second site, copies the keys unless it can continue, and follows their changes.
///
/// The second site is the target of a migration that does not end. So it serves no clients, and stores each change with its revision.
final class MirrorCopy {
    private static let sendInterval = Duration.milliseconds(100)
    private static let reportInterval = Duration.milliseconds(500)

    private let source: HoldfastClient
    private let target: HoldfastClient
    private let prefix: [UInt8]
    private let context: CommandContext

    private var sourceID: UInt64 = 0
    private var attempt: UInt64 = 0
    private var steps: UInt64 = 0
    /// The second site has every change up to this revision.
    private var complete = MVCC.Revision.zero
    private var batch = VersionBatch()
    /// The revision and the order of the last version in `batch`.
    private var last = (revision: MVCC.Revision.zero, order: UInt32(0))
    /// A revision of the first site, and the time before it was read.
    private var goal = (revision: MVCC.Revision.zero, time: ContinuousClock.now)
    /// The second site has every write that was acknowledged before this time.
    private var caughtUpAt = ContinuousClock.now
    private var sourceMilliseconds: UInt64 = 0

    init(from source: HoldfastClient, to target: HoldfastClient, prefix: [UInt8], _ context: CommandContext) {
        (self.source, self.target, self.prefix, self.context) = (source, target, prefix, context)
    }

    /// The registries come first: their history is short, and they must be read before it is gone.
    private var ranges: [Holdfast.KeyRange] {
        prefix.isEmpty ? [.prefix(Key(SystemKeyspace.prefix)), .all] : [.prefix(Key(prefix))]
    }

    /// Runs until it is cancelled or fails.
    func run() async throws {
        try await claim()
        if try await mayContinue() {
            context.note("continuing after revision \(complete.number)")
        } else {
            try await copyAll()
        }
        try await withWatches(ranges[...], []) { try await follow($0) }
    }

    private func claim() async throws {
        sourceID = try await position().cluster
        let status: MigrationResponse = try await target.ask(.migrationStatus, MigrationStatusRequest())
        guard status.state != .finished else {
            throw CommandError("the second site serves clients: it has taken over, or was migrated to")
        }
        if status.state == .copying, status.mirror ? status.prefix != prefix : status.revision > 0 {
            throw CommandError("the second site has a copy of other keys: drop it with `holdfast mirror drop`")
        }
        let claimed = try await target.apply(.claim(source: sourceID))
        (attempt, complete) = (claimed.attempt, MVCC.Revision(claimed.revision))
        if claimed.header?.clusterID == sourceID { try await checkSitesDiffer() }
        caughtUpAt = .now - .milliseconds(claimed.lagMilliseconds)
        goal.time = .now
        goal.revision = try await position().revision
        guard goal.revision >= complete else { throw Self.sourceWentBack }
        if let time: TimeResponse = try? await source.ask(.operationsTime, TimeRequest()) {
            sourceMilliseconds = time.milliseconds
        }
        try await report()
    }

    /// Two clusters with the same peer addresses and token have the same ID. They differ if the claim has not closed the first site.
    private func checkSitesDiffer() async throws {
        let first: MigrationResponse = try await source.ask(.migrationStatus, MigrationStatusRequest())
        guard first.state == .copying else { return }
        try await send(.abort)
        throw CommandError("--from and --to are the same cluster")
    }

    private static let sourceWentBack = CommandError(
        "the first site has a lower revision than its mirror: it has lost data. Take over, or drop the copy with `holdfast mirror drop`"
    )

    private func position() async throws -> (cluster: UInt64, revision: MVCC.Revision) {
        var request = RangeRequest(key: prefix.isEmpty ? [0] : prefix)
        request.countOnly = true
        let response: RangeResponse = try await source.ask(.kvRange, request)
        return (response.header?.clusterID ?? 0, MVCC.Revision(response.header?.revision ?? 0))
    }

    /// Whether the first site still has the changes after the copy.
    private func mayContinue() async throws -> Bool {
        guard complete > .zero else { return false }
        do throws(HoldfastError) {
            for range in ranges {
                _ = try await source.count(.key(Key(range.bounds.key)), at: Holdfast.Revision(complete.number))
            }
            return true
        } catch {
            guard error.code == .compacted else { throw error }
            context.note("the changes after revision \(complete.number) are compacted: copying everything again")
            return false
        }
    }

    /// The old copy is dropped only when all keys are here, so that a failure of the first site meanwhile leaves it usable.
    private func copyAll() async throws {
        let (began, revision) = (ContinuousClock.now, try await position().revision)
        var keys: [MVCC.KeyValue] = []
        for range in ranges {
            for try await page in try await source.pages(of: range, at: Holdfast.Revision(revision.number)) {
                keys += page.map { MVCC.KeyValue(.put($0, previous: nil)) }
                context.showProgress("read \(keys.count) keys")
            }
        }
        keys.sort { $0.modified < $1.modified }
        try await send(.restart(compacted: revision))
        complete = .zero
        for (count, key) in keys.enumerated() {
            try await add(key, isChange: false)
            if count % 4_096 == 0 { context.showProgress("copied \(count) of \(keys.count) keys") }
        }
        try await flush(through: revision)
        (caughtUpAt, goal) = (began, (revision, began))
        try await report()
        context.showProgress("")
        context.note("copied \(keys.count) keys at revision \(revision.number), and following")
    }

    private func withWatches(
        _ ranges: ArraySlice<Holdfast.KeyRange>, _ opened: [WatchEvents], _ body: ([WatchEvents]) async throws -> Void
    ) async throws {
        guard let range = ranges.first else { return try await body(opened) }
        try await source.withWatch(of: range, after: Holdfast.Revision(complete.number)) { events in
            try await withWatches(ranges.dropFirst(), opened + [events], body)
        }
    }

    /// Merges the watches by revision. Only the one that is furthest behind is read, so each has at most one batch here.
    private func follow(_ watches: [WatchEvents]) async throws {
        async let _ = Self.requestProgress(of: watches)
        var readers = watches.map {
            (events: $0.makeAsyncIterator(), through: complete, waiting: ArraySlice<WatchEvent>())
        }
        var (sentAt, reportedAt) = (ContinuousClock.now, ContinuousClock.now)
        while let index = readers.indices.min(by: { readers[$0].through < readers[$1].through }) {
            guard let next = try await readers[index].events.next() else { return }
            readers[index].waiting = next.events[...]
            readers[index].through = max(readers[index].through, MVCC.Revision(next.revision.number))
            let known = readers.map(\.through).min() ?? complete
            var changes: [WatchEvent] = []
            for index in readers.indices {
                let ready = readers[index].waiting.prefix { $0.revision.number <= known.number }
                readers[index].waiting = readers[index].waiting.dropFirst(ready.count)
                changes += ready
            }
            // The sort is stable, so a later attempt gives the changes of a revision the same order.
            for change in changes.sorted(by: { $0.revision < $1.revision }) {
                try await add(MVCC.KeyValue(change), isChange: true)
            }
            if known > complete, .now - sentAt >= Self.sendInterval {
                try await flush(through: known)
                sentAt = .now
            }
            if .now - reportedAt >= Self.reportInterval {
                try await advanceGoal()
                reportedAt = .now
            }
        }
    }

    /// A watch without changes reports nothing by itself, and the other one would wait for it.
    private static func requestProgress(of watches: [WatchEvents]) async throws {
        while true {
            try await Task.sleep(for: sendInterval)
            for watch in watches { watch.requestProgress() }
        }
    }

    private func advanceGoal() async throws {
        let (time, now) = (ContinuousClock.now, try await position())
        guard now.cluster == sourceID else { throw CommandError("another cluster now responds at --from") }
        guard now.revision >= complete else { throw Self.sourceWentBack }
        if complete >= goal.revision { (caughtUpAt, goal) = (goal.time, (now.revision, time)) }
        if complete >= now.revision { caughtUpAt = time }
        try await report(sourceRevision: now.revision)
        context.showProgress("at revision \(complete.number), \(now.revision.number - complete.number) behind")
    }

    private func add(_ keyValue: MVCC.KeyValue, isChange: Bool) async throws {
        last = (keyValue.modified, keyValue.modified == last.revision ? last.order + 1 : 0)
        guard let full = batch.add(StoredVersion(keyValue, order: last.order)) else { return }
        if isChange { complete = MVCC.Revision(keyValue.modified.number - 1) }
        try await send(.mirror(full, completing: complete))
    }

    private func flush(through revision: MVCC.Revision) async throws {
        try await send(.mirror(batch.versions, completing: revision))
        (batch, complete) = (VersionBatch(), revision)
    }

    private func report(sourceRevision: MVCC.Revision? = nil) async throws {
        let lag = UInt32(clamping: Int((.now - caughtUpAt) / .milliseconds(1)))
        try await send(
            .report(MirrorReport(prefix: prefix, sourceRevision: sourceRevision ?? goal.revision, lagMilliseconds: lag))
        )
    }

    private func send(_ step: MigrationStep) async throws {
        steps += 1
        _ = try await target.apply(.step(attempt: attempt, number: steps, step), sourceMilliseconds: sourceMilliseconds)
    }
}

extension HoldfastClient {
    /// Sends a command of a mirror to the leader. It may be repeated.
    func apply(_ command: MigrationCommand, sourceMilliseconds: UInt64 = 0) async throws(HoldfastError)
        -> MigrationResponse
    {
        var request = MigrationApplyRequest()
        (request.command, request.sourceMilliseconds) = (Command.migration(command).encode(), sourceMilliseconds)
        return try await changeWithoutID(.migrationApply, request)
    }
}
