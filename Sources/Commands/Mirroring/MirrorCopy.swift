internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem
internal import LiveMigration
internal import MVCC
internal import Protobuf

/// One attempt of `mirror start`: claims the second site, follows the changes of keys, and meanwhile copies the others unless it can continue.
///
/// The second site is the target of a migration that does not end. So it serves no clients, and stores each change with its revision.
final class MirrorCopy {
    private static let sendInterval = Duration.milliseconds(100)
    private static let reportInterval = Duration.milliseconds(500)
    /// For how long pages are copied before the changes have their turn again. The history of busy registries lasts about a second.
    private static let scanTime = Duration.milliseconds(150)

    private let source: MirrorSource
    private let target: HoldfastClient
    private let clock = HoldfastClock()
    private let options: MirrorOptions
    private var prefix: [UInt8] { options.prefix }
    private let rulesReader: RulesReader
    private let observer: MirrorObserver

    private var attempt: UInt64 = 0
    /// The highest attempt that may be of this command; nil before its first claim. A retry must not undo a drop, or end a later command.
    var ownAttempt: UInt64?
    private var steps: UInt64 = 0
    /// The second site, as it responded to the claim.
    private var claimed = MigrationResponse()
    /// The version of the rules that this attempt has sent, or has left out.
    private var rulesVersion: UInt64?
    /// Set until the second site has all keys.
    private var scan: KeyScan?
    /// The second site has every change up to this revision.
    private(set) var complete = MVCC.Revision.zero
    private let emptyBatch: VersionBatch
    private var batch: VersionBatch
    /// The revision and the order of the last version in `batch`.
    private var last = (revision: MVCC.Revision.zero, order: UInt32(0))
    /// A revision of the first site, and the time before it was read.
    private var goal = (revision: MVCC.Revision.zero, time: HoldfastClock().now)
    /// The second site has every write that was acknowledged before this time.
    private var caughtUpAt = HoldfastClock().now
    /// What the second site has from the last report.
    private var reported = (cursor: "", sourceRevision: MVCC.Revision.zero)

    init(
        from source: HoldfastClient, to target: HoldfastClient, _ options: MirrorOptions, _ rulesReader: RulesReader,
        _ observer: MirrorObserver
    ) {
        emptyBatch = VersionBatch(bytesMax: options.stepBytes)
        batch = emptyBatch
        (self.source, self.target, self.options) = (MirrorSource(source, prefix: options.prefix), target, options)
        (self.rulesReader, self.observer) = (rulesReader, observer)
    }

    private var ranges: [Holdfast.KeyRange] { MirrorSource.ranges(withPrefix: prefix) }

    /// Runs until it is cancelled or fails.
    ///
    /// - Parameter lost: where the watch of an earlier attempt has ended as compacted. That also happens to a revision that is too large for the first site's memory.
    func run(after lost: MVCC.Revision?) async throws {
        do {
            try await copy(after: lost)
        } catch let error as HoldfastError where error.isOfOtherHistory {
            if attempt != 0, await source.hasOnlyLowerRevision() { try await report(history: MirrorSource.lostHistory) }
            throw MirrorError.sourceDiffers
        } catch let error as HoldfastError
            where error.isOfOtherCluster && error.clusterRole == source.client.configuration.clusterRole
            && ownAttempt != nil
        {
            throw MirrorError.sourceDiffers
        }
    }

    private func copy(after lost: MVCC.Revision?) async throws {
        try await source.client.requireCurrentCluster()
        try await source.confirm()
        let watched = try await watchedRanges()
        // A denial must leave no claim at the second site.
        for range in watched { _ = try await source.client.count(range) }
        try await claim()
        if try await mayContinue(isLost: complete <= lost ?? .zero) {
            observer.note("continuing after revision \(complete.number)")
        } else {
            try await beginScan()
        }
        try await withWatches(watched[...], []) { try await follow($0) }
    }

    /// Without reliable progress only a watch of all keys shows that a revision is complete: each one has an event.
    private func watchedRanges() async throws -> [Holdfast.KeyRange] {
        guard source.time == nil, try await !source.client.etcdOrdersProgress() else { return ranges }
        do throws(HoldfastError) {
            _ = try await source.client.count(.all)
        } catch {
            guard error.code == .permissionDenied else { throw error }
            throw MirrorError(
                "a mirror of etcd before 3.4.31 or 3.5.13 needs permission to read all keys, also with --prefix")
        }
        return [.all]
    }

    private func claim() async throws {
        try await source.position()
        let status = try await target.migrationStatus()
        guard status.state != .finished else {
            throw MirrorError("the second site serves clients: it has taken over, or was migrated to")
        }
        if let ownAttempt, status.state != .copying || status.attempt > ownAttempt {
            throw HoldfastError(.staleToken, .notApplied, "the claim of the second site has ended")
        }
        if status.state == .copying, status.mirror ? status.prefix != prefix : status.revision > 0 {
            throw MirrorError(
                status.mirror
                    ? "the second site has a copy of other keys: use its --prefix. If that copy is not needed, delete it with `holdfast mirror drop`"
                    : "the second site is the target of `holdfast migrate`: finish that, or use another cluster")
        }
        // A claim ends a mirror that is running, so a command that will be rejected must not make one.
        // An incomplete copy is begun again, but the second site knows its first one by an ID, which changes in a move.
        if status.mirror, status.revision > 0 || status.source != source.clusterID {
            do { try await source.resume(status) } catch let error as HoldfastError
                where error.isOfOtherHistory && status.revision == 0
            {
                throw MirrorError.partOfOtherCluster
            }
        }
        rulesReader.begin()
        try await rulesReader.update()
        if status.mirrorsUsers, rulesReader.rules == nil { throw MirrorError.outdatedUsers }
        let claimedAt = clock.now
        // The response may be lost.
        if ownAttempt != nil { ownAttempt = .max }
        claimed = try await target.claimMigration(from: status.mirror ? status.source : source.clusterID)
        (attempt, complete) = (claimed.attempt, MVCC.Revision(claimed.revision))
        ownAttempt = attempt
        if complete > .zero { try await source.resume(claimed) }
        if claimed.header?.clusterID == source.clusterID { try await checkSitesDiffer() }
        caughtUpAt = claimedAt.advanced(by: .zero - .milliseconds(claimed.lagMilliseconds))
        goal.time = clock.now
        goal.revision = try await source.position()
        try await report()
        try await checkSource()
    }

    /// Call this after anything is read from the first site, and before that is sent to the second. So no key arrives before the rules that protect it.
    private func checkSource() async throws {
        try await rulesReader.update()
        try await source.confirm()
        let rules = rulesReader.rules
        guard rulesVersion != rules?.version ?? 0 else { return }
        if let rules {
            try await requireFit(of: rules)
            // A takeover uses new permissions only if the copy has reached this revision.
            try await report(sourceRevision: try await source.position())
            try await send(rules)
            claimed.authenticates = claimed.authenticates || rules.auth.isEnabled
            claimed.mirrorsUsers = rules.auth.isEnabled
        } else {
            try await goOnWithoutRules()
        }
        rulesVersion = rules?.version ?? 0
    }

    /// A second site without authentication gets that of the first with these rules. They must not lock this command out.
    private func requireFit(of rules: AccessRules) async throws {
        let user = options.userOfSecondSite.flatMap { rules.auth[UserName($0)] }
        guard rules.auth.isEnabled, user?.roles.contains(.root) != true, try await !target.users.status().mustLogIn
        else { return }
        if complete == .zero, rulesVersion == nil { try await send(.abort) }
        throw MirrorError(
            "the users of the first site would protect the copy, and this command has no login among them with the role root. Add --dest-user"
        )
    }

    private func send(_ rules: AccessRules) async throws {
        let bytes = rules.encode()
        for offset in stride(from: 0, to: bytes.count, by: options.stepBytes) {
            try await send(.tables(Array(bytes[offset...].prefix(options.stepBytes))))
        }
        try await send(.rules)
    }

    private func goOnWithoutRules() async throws {
        guard !claimed.mirrorsUsers else { throw MirrorError.outdatedUsers }
        guard !options.allowsNoAuthentication else {
            return observer.note("users, roles and quotas are not mirrored: \(MirrorError.lacksRoot)")
        }
        if complete == .zero { try await send(.abort) }
        throw MirrorError(
            "users, roles and quotas cannot be mirrored, because \(MirrorError.lacksRoot)."
                + (claimed.authenticates ? "" : " The second site would have no authentication.")
                + " Run `holdfast user grant-role USER root` there, or use --allow-no-auth to mirror without them")
    }

    /// Two clusters with the same peer addresses and token have the same ID. They differ if the claim has not closed the first site.
    private func checkSitesDiffer() async throws {
        let first: MigrationResponse = try await source.client.reading(nil).ask(
            .migrationStatus, MigrationStatusRequest())
        guard first.state == .copying else { return }
        try await send(.abort)
        throw MirrorError("--from and --to are the same cluster")
    }

    /// Whether the first site still has the changes after the copy.
    private func mayContinue(isLost: Bool) async throws -> Bool {
        guard complete > .zero else { return false }
        do throws(HoldfastError) {
            for range in ranges {
                _ = try await source.client.count(.key(Key(range.bounds.key)), at: Holdfast.Revision(complete.number))
            }
            if !isLost { return true }
        } catch {
            guard error.code == .compacted else { throw error }
        }
        observer.note("the changes after revision \(complete.number) are compacted: copying everything again")
        return false
    }

    private func beginScan() async throws {
        invariant(scan == nil, "an attempt begins one scan")
        let revision = try await source.position()
        try await checkSource()
        try await send(.restart(compacted: revision))
        (scan, complete) = (KeyScan(of: ranges, at: revision, pageBytes: options.stepBytes * 4), revision)
    }

    /// Copies pages for as long as the changes up to `known` are those up to the last page.
    private func continueScan(known: MVCC.Revision) async throws {
        while var scan, !scan.isDone, known >= scan.readAt {
            let end = clock.now + (options.scansInTinySteps ? .zero : Self.scanTime)
            repeat {
                let page = try await scan.nextPage(of: source.client)
                try await checkSource()
                var part = emptyBatch
                for version in page { if let full = part.add(version) { try await fill(full, readAt: scan.readAt) } }
                try await fill(part.versions, readAt: scan.readAt)
            } while !scan.isDone && clock.now < end
            self.scan = scan
            observer.showProgress("copied \(scan.count) keys")
        }
        guard let scan, scan.isDone else { return }
        let hasChanges = known >= scan.readAt
        guard hasChanges else { return }
        self.scan = nil
        try await checkSource()
        try await flush(through: known)
        (caughtUpAt, goal) = (scan.began, (complete, scan.began))
        try await report()
        observer.showProgress("")
        observer.note("copied \(scan.count) keys at revision \(complete.number), and following")
    }

    private func withWatches(
        _ ranges: ArraySlice<Holdfast.KeyRange>, _ opened: [WatchEvents], _ body: ([WatchEvents]) async throws -> Void
    ) async throws {
        guard let range = ranges.first else { return try await body(opened) }
        // etcd ignores requests for progress while the first revision of a watch is in the future.
        let startsEarlier = source.time != nil ? false : try await source.client.etcdOrdersProgress()
        let start = Holdfast.Revision(complete.number - (startsEarlier ? 1 : 0))
        try await source.makeWatchClient().withWatch(of: range, after: start) { events in
            try await withWatches(ranges.dropFirst(), opened + [events], body)
        }
    }

    /// Merges the watches by revision. Only the one that is furthest behind is read, so each has at most one batch here.
    private func follow(_ watches: [WatchEvents]) async throws {
        async let _ = Self.requestProgress(of: watches)
        var readers = watches.map {
            (events: $0, through: complete, waiting: ArraySlice<WatchEvent>())
        }
        var (sentAt, reportedAt) = (clock.now, clock.now)
        let start = complete
        try await continueScan(known: complete)
        while let index = readers.indices.min(by: { readers[$0].through < readers[$1].through }) {
            guard let next = try await readers[index].events.nextUnlessResumed() else {
                try await checkSource()
                continue
            }
            readers[index].waiting = next.events.drop { $0.revision.number <= start.number }
            readers[index].through = max(readers[index].through, MVCC.Revision(next.revision.number))
            let known = readers.map(\.through).min() ?? complete
            var changes: [WatchEvent] = []
            for index in readers.indices {
                let ready = readers[index].waiting.prefix { $0.revision.number <= known.number }
                readers[index].waiting = readers[index].waiting.dropFirst(ready.count)
                changes += ready.filter { $0.key.bytes.starts(with: prefix) }
            }
            // The second site must know how its clock relates to the first one's before it gets changes with times in them.
            if clock.now - reportedAt >= Self.reportInterval * 2 {
                try await advanceGoal()
                reportedAt = clock.now
            }
            // The sort is stable, so a later attempt gives the changes of a revision the same order.
            for change in changes.sorted(by: { $0.revision < $1.revision }) {
                try await add(MVCC.KeyValue(change))
            }
            if known > complete, clock.now - sentAt >= Self.sendInterval {
                try await checkSource()
                try await flush(through: known)
                sentAt = clock.now
            }
            try await continueScan(known: known)
            if clock.now - reportedAt >= Self.reportInterval {
                try await advanceGoal()
                reportedAt = clock.now
            }
        }
    }

    /// A watch without changes reports nothing by itself, and the other one would wait for it.
    private static func requestProgress(of watches: [WatchEvents]) async throws {
        while true {
            try await HoldfastClock().sleep(for: sendInterval)
            for watch in watches { watch.requestProgress() }
        }
    }

    private func advanceGoal() async throws {
        let (time, latest) = (clock.now, try await source.position())
        try await checkSource()
        if complete >= goal.revision { (caughtUpAt, goal) = (goal.time, (latest, time)) }
        if complete >= latest { caughtUpAt = time }
        try await report(sourceRevision: latest)
        guard scan == nil else { return }
        observer.showProgress("at revision \(complete.number), \(latest.number - complete.number) behind")
    }

    private func add(_ keyValue: MVCC.KeyValue) async throws {
        last = (keyValue.modified, keyValue.modified == last.revision ? last.order + 1 : 0)
        guard let full = batch.add(StoredVersion(keyValue, order: last.order)) else { return }
        try await checkSource()
        complete = MVCC.Revision(keyValue.modified.number - 1)
        try await send(full, completing: complete)
    }

    private func flush(through revision: MVCC.Revision) async throws {
        invariant(revision >= complete, "the copy never goes back")
        try await send(batch.versions, completing: revision)
        (batch, complete) = (emptyBatch, revision)
    }

    private func send(_ changes: [StoredVersion], completing revision: MVCC.Revision) async throws {
        let leases = try await leases(of: changes, at: changes.first?.keyValue.modified ?? revision)
        try await send(.mirror(changes, completing: scan == nil ? revision : .zero, leases: leases))
    }

    private func fill(_ keys: [StoredVersion], readAt revision: MVCC.Revision) async throws {
        try await send(.fill(keys, leases: try await leases(of: keys, at: revision)))
    }

    private func leases(of versions: [StoredVersion], at revision: MVCC.Revision) async throws -> [KeyLease] {
        // The second site must know the TTL of a hold before it has its key.
        if try await source.noteHolds(in: versions) { try await report(sourceRevision: reported.sourceRevision) }
        return try await source.keyLeases(of: versions, at: revision)
    }

    private func report(sourceRevision: MVCC.Revision? = nil, history: UInt64 = 0) async throws {
        var request = MigrationApplyRequest()
        let now = Clocks.realtime() / 1_000_000
        let lag = UInt32(clamping: Int((clock.now - caughtUpAt) / .milliseconds(1)) + 1)
        (request.sourceHistory, request.sourceBookmark) = (history, source.cursor.text)
        request.sourceMilliseconds = source.time?.milliseconds ?? 0
        request.longestHoldMilliseconds = source.longestHoldMilliseconds
        request.completeUnixMilliseconds = now - min(now, UInt64(lag))
        let report = MirrorReport(prefix: prefix, sourceRevision: sourceRevision ?? goal.revision, lagMilliseconds: lag)
        try await send(.report(report), request)
        reported = (request.sourceBookmark, report.sourceRevision)
    }

    private func send(_ step: MigrationStep, _ request: MigrationApplyRequest = MigrationApplyRequest()) async throws {
        // A later run can verify only the changes that the stored cursor covers.
        if case .mirror = step, source.cursor.text != reported.cursor {
            try await report(sourceRevision: reported.sourceRevision)
        }
        steps += 1
        do throws(HoldfastError) {
            _ = try await target.apply(.step(attempt: attempt, number: steps, step), request)
        } catch {
            guard error.isTooLarge else { throw error }
            throw MirrorError(
                "the first site has a value that the second does not accept: restart the second site with the first one's --max-request-bytes"
            )
        }
    }
}
