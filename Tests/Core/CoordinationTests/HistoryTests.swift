import Bytes
import MVCC
import TestKit
import Testing

@testable import Coordination

/// Restores and takeovers begin a history.
@Suite struct HistoryTests {
    typealias Log = LeaseTests.Log

    /// 2027-01-15.
    private static let day: UInt64 = 1_800_000_000
    private let topic: Topic
    private let queue: FencedLockQueue

    init() throws { (topic, queue) = (try #require(Topic([1])), try #require(FencedLockQueue([1]))) }

    private func begin(_ log: inout Log, atUnixSecond second: UInt64) throws {
        let epoch = second * 1_000_000_000 &- max(log.state.time, log.seconds * 1_000_000_000)
        try log.add(.timeOfDay(TimeOfDay(epoch: epoch, random: second)))
    }

    /// Goes through a snapshot, as the members do.
    private func restore(_ backup: CoordinationState, atUnixSecond second: UInt64) throws -> Log {
        var (encoder, decoder) = (
            StateSnapshotEncoder(try backup.restored(from: SHA256.of([]), raisedBy: 0)), StateSnapshotDecoder()
        )
        while let piece = encoder.next(bytesMax: 1 << 20) { _ = decoder.add(piece) }
        var log = Log(state: try #require(decoder.state))
        try begin(&log, atUnixSecond: second)
        return log
    }

    @Test func bookmarkShowsThatTheClusterWasSetBack() throws {
        var log = try restore(CoordinationState(), atUnixSecond: Self.day)
        var (copy, bookmarks) = (log, [try #require(log.state.bookmark)])
        for second: UInt64 in 1...2 {
            _ = try numbers(&log)
            bookmarks.append(try #require(log.state.bookmark))
            try begin(&log, atUnixSecond: Self.day + second)
        }
        let early = copy.state
        try begin(&copy, atUnixSecond: Self.day + 9)
        for _ in 0..<3 { _ = try numbers(&copy) }
        expectEqual(bookmarks.map { copy.state.continuity(of: $0, clusterID: 0) == .diverged }, [false, true, true])
        for (backup, expected) in [(copy.state, [false, true, true]), (early, [false, false, false])] {
            let restored = try restore(backup, atUnixSecond: Self.day + 10).state
            expectEqual(bookmarks.map { restored.continuity(of: $0, clusterID: 0) == .diverged }, expected)
        }
        for second in 0..<UInt64(Timelines.countMax + 1) {
            expectTrue(!bookmarks.contains { log.state.continuity(of: $0, clusterID: 0) == .diverged })
            try begin(&log, atUnixSecond: Self.day + 10 + second)
        }
        expectTrue(bookmarks.allSatisfy { Cursor($0.text) == $0 })
        expectTrue(["", "1-2", "1-2-3-4-5", "1-2-3-", "1-2-a", "1-2--3", "1-2-+3"].allSatisfy { Cursor($0) == nil })
    }

    @Test func `a cursor says what has become of its state`() throws {
        var log = try restore(CoordinationState(), atUnixSecond: Self.day)
        _ = try numbers(&log)
        var backup = log
        _ = try numbers(&log)
        let cursors = try [backup, log].map { try #require($0.state.history.cursor(at: $0.state.revision)) }
        var moved = Log(state: try backup.state.restoredAtSameRevision(from: SHA256.of([])))
        try begin(&moved, atUnixSecond: Self.day + 5)
        let (restored, again) = try (
            restore(backup.state, atUnixSecond: Self.day + 6), restore(backup.state, atUnixSecond: Self.day + 7)
        )
        var other = try restore(CoordinationState(), atUnixSecond: Self.day + 8)
        try begin(&backup, atUnixSecond: Self.day + 9)
        try begin(&log, atUnixSecond: Self.day + 9)
        for _ in 0..<2 { _ = try (numbers(&backup), numbers(&moved), numbers(&other)) }
        let table: [(Log, [Continuity], succeeds: Bool)] = [
            (log, [.continues, .continues], true), (moved, [.continues, .diverged], true),
            (restored, [.restored, .restored], true), (backup, [.continues, .diverged], true),
            (other, [.diverged, .diverged], false),
        ]
        for (row, (cluster, expected, succeeds)) in table.enumerated() {
            expectEqual(cursors.map { cluster.state.continuity(of: $0, clusterID: 1) }, expected, "row \(row)")
            expectTrue(cursors.allSatisfy { cluster.state.succeeds($0, clusterID: 1) == succeeds }, "row \(row)")
        }
        let later = try [restored, again].map { try #require($0.state.history.cursor(at: $0.state.revision)) }
        expectTrue(again.state.succeeds(later[0], clusterID: 1) && !restored.state.succeeds(later[1], clusterID: 1))
        expectTrue(!log.state.succeeds(later[0], clusterID: 1))
        expectTrue(later.allSatisfy { Cursor($0.text) == $0 && $0.origin != $0.history })
    }

    @Test func `only data from another server continues a cursor of etcd, as far as it was copied`() throws {
        var (source, own) = (Log(), Log(state: .founded))
        try source.add(.raiseFeatureLevel(6))
        _ = try numbers(&source)
        let copied = source.state.revision.number
        var moved = Log(state: try source.state.restoredAtSameRevision(from: SHA256.of([])))
        try begin(&moved, atUnixSecond: Self.day)
        try begin(&own, atUnixSecond: Self.day)
        for _ in 0..<2 { _ = try (numbers(&moved), numbers(&own)) }
        let cursors = try [copied, copied + 1].map { try #require(Cursor("0-a-\($0)")) }
        expectEqual(cursors.map { moved.state.continuity(of: $0, clusterID: 1) }, [.continues, .diverged])
        expectEqual(cursors.map { own.state.continuity(of: $0, clusterID: 1) }, [.diverged, .diverged])
        expectEqual(cursors.map { moved.state.continuity(of: $0, clusterID: 0xA) }, [.continues, .continues])
    }

    /// Uses each kind of number that must not repeat, and returns them.
    private func numbers(_ log: inout Log) throws -> [Int64] {
        let lease = log.state.leases.count + 1
        _ = try log.grant(Int64(lease))
        try log.add(.operation(.open))
        try log.add(.registry(.topic(.configure(topic, TopicRetention())), nil))
        try log.add(.registry(.topic(.publish(topic, [[1]])), nil))
        let offset = try #require(TopicStatus(of: topic, in: log.state.view)).next
        try log.add(.registry(.unique(.allocate(sequence: [1], count: 1)), nil))
        let sequence = try #require(log.state.view.get(ClaimName.sequenceKey([1]))).value.reduce(0) {
            $0 << 8 | Int64($1)
        }
        return [
            log.state.revision.number, Int64(log.state.leases.grants), Int64(log.state.operations.issued), offset,
            sequence,
        ]
    }

    @Test("a founded cluster has higher numbers than those before it, and a restore keeps its data ID")
    func foundedNumbersRise() throws {
        var log = Log()
        var last = try numbers(&log)
        for second in Self.day...Self.day + 1 {
            log = Log(state: .founded)
            try begin(&log, atUnixSecond: second)
            expectTrue(log.state.isUnwritten && log.state.history.dataID == second)
            let next = try numbers(&log)
            expectTrue(zip(last, next).allSatisfy { $0 < $1 && $1 < 1 << 53 }, "\(last), then \(next)")
            last = next
        }
        let restored = try restore(log.state, atUnixSecond: Self.day + 2).state
        expectTrue(!restored.isUnwritten && restored.history.dataID == Self.day + 1)
    }

    @Test("each restore has higher numbers than all before, whichever of their backups it begins with")
    func numbersRise() throws {
        var log = Log()
        var (last, backups, ids) = (try numbers(&log), [log.state], Set<UInt64>())
        for (second, backup) in [0, 0, 1, 0, 3, 2].enumerated() {
            log = try restore(backups[backup], atUnixSecond: Self.day + UInt64(second))
            let next = try numbers(&log)
            expectTrue(zip(last, next).allSatisfy { $0 < $1 && $1 < 1 << 53 }, "\(last), then \(next)")
            expectTrue(ids.insert(log.state.history.id).inserted)
            last = next
            backups.append(log.state)
        }
    }

    @Test("with a clock that is behind the backup, numbers still rise", arguments: [0, Self.day - 1, 9 * Self.day])
    func wrongClock(second: UInt64) throws {
        var log = try restore(CoordinationState(), atUnixSecond: Self.day)
        let before = try numbers(&log)
        log = try restore(log.state, atUnixSecond: second)
        expectTrue(zip(before, try numbers(&log)).allSatisfy { $0 + 1 << 39 < $1 && $1 < 1 << 53 })
    }

    @Test("numbers rise after a return from etcd without the registries", arguments: [false, true])
    func returnFromEtcd(wasRestored: Bool) throws {
        var log = wasRestored ? try restore(CoordinationState(), atUnixSecond: Self.day) : Log()
        let before = try numbers(&log)
        log.state.removeRegistries(at: Revision(log.state.revision.number + 1_000))
        expectNil(TopicStatus(of: topic, in: log.state.view))
        let backup = log.state
        let returned = try numbers(&log)
        expectTrue(zip(before, returned).allSatisfy { $0 < $1 && $1 < 1 << 53 }, "\(before), then \(returned)")
        log = try restore(backup, atUnixSecond: Self.day + 1)
        expectTrue(zip(returned, try numbers(&log)).allSatisfy { $0 < $1 && $1 < 1 << 53 })
    }

    @Test("a restore repeats no offset of a cluster that got high revisions from etcd")
    func highRevisionsOfEtcd() throws {
        var log = Log()
        log.state.removeRegistries(at: Revision(Int64(Self.day) * 1_000_000))
        _ = try numbers(&log)
        let backup = log.state
        let lost = try numbers(&log)
        log = try restore(backup, atUnixSecond: Self.day + 1)
        expectTrue(zip(lost, try numbers(&log)).allSatisfy { $0 < $1 })
    }

    @Test("later leaders change neither the revision nor the ID")
    func once() throws {
        var log = try restore(CoordinationState(), atUnixSecond: Self.day)
        let (revision, id) = (log.state.revision, log.state.history.id)
        try begin(&log, atUnixSecond: Self.day + 9)
        expectTrue(log.state.revision == revision && log.state.history.id == id)
        expectEqual(log.state.history.unixNanoseconds(at: log.state.time), (Self.day + 9) * 1_000_000_000)
    }

    /// At second 100 a lease holds a lock with a delay of 50 seconds, and a name with a quarantine as long. Another name is reserved for that time.
    private func holding() throws -> ClaimLog {
        var (claims, namespace) = (ClaimLog(), UniqueNamespace())
        namespace.quarantineMilliseconds = 50_000
        claims.log.seconds = 100
        try claims.define("n", namespace)
        _ = try claims.log.grant(1)
        let request = FencedLockRequest(queue, .exclusive, lease: LeaseID(1), mayWait: true, delayMilliseconds: 50_000)
        try claims.log.add(.registry(.hold(.acquire(request)), nil))
        try claims.change(
            claims.step("n/a", "ann", .claim(original: [97], .init(lease: LeaseID(1)), metadata: [])),
            claims.step("n/b", "ann", .claim(original: [98], .init(milliseconds: 50_000), metadata: [])))
        return claims
    }

    @Test(
        "the end of a reservation is found once",
        arguments: [(100, 149, false), (149, 150, true), (150, 200, false)] as [(UInt64, UInt64, Bool)])
    func endOfReservation(earlier: UInt64, later: UInt64, isFound: Bool) throws {
        let view = try holding().log.state.view
        let end = ClaimName.nextEnd(in: Array("n".utf8), after: earlier * 1_000_000_000, view)
        expectEqual((end ?? .max <= later * 1_000_000_000), isFound)
    }

    private func expectFree(from second: UInt64, _ claims: ClaimLog) throws {
        var claims = claims
        expectEqual(queue.delays(in: claims.log.state.view).end, second * 1_000_000_000)
        claims.log.seconds = second - 1
        try expectEqual(claims.rejections(claims.step("n/a", "bob")).values.first, .quarantined)
        try expectEqual(claims.rejections(claims.step("n/b", "bob")).values.first, .taken)
        claims.log.seconds = second
        expectTrue(try claims.rejections(claims.step("n/a", "bob"), claims.step("n/b", "bob")).isEmpty)
    }

    @Test("a restore ends leases with their delays and quarantines")
    func restoreDelays() throws {
        var claims = try holding()
        claims.log = try restore(claims.log.state, atUnixSecond: Self.day)
        try expectFree(from: 150, claims)
    }

    @Test(
        "after a takeover delays have the time that they had left, although the second site's clock is ahead",
        arguments: [false, true])
    func takeoverDelays(leaseHasEnded: Bool) throws {
        var claims = try holding()
        if leaseHasEnded { try claims.log.add(.revokeLease(LeaseID(1))) }
        var log = try mirror(of: claims.log.state)
        guard case .copying(let copy) = log.state.migration else { throw Log.NotUnderstood() }
        // Cluster time has stood still for this minute.
        expectEqual(
            copy.mirror?.lagMilliseconds(at: log.state.time, unixNanoseconds: (Self.day + 60) * 1_000_000_000), 60_000)
        try log.add(.migration(.takeOver(source: 1)))
        expectEqual(log.state.revision.number, Int64(Self.day) * 1_000_000)
        claims.log = log
        try expectFree(from: 7_050, claims)
    }

    /// A second site at second 7,000, with a copy of the registries as of the source's second 100.
    private func mirror(of source: CoordinationState) throws -> Log {
        let keys = try source.range(RangeQuery(.prefix(SystemKeyspace.prefix))).keyValues.sorted {
            $0.modified < $1.modified
        }
        var report = MirrorReport(prefix: [], sourceRevision: source.revision, lagMilliseconds: 20)
        report.details = .init(
            sourceHistory: 1, sourceMilliseconds: 100_000, completeUnixMilliseconds: Self.day * 1_000)
        var log = Log(seconds: 7_000)
        try log.add(.raiseFeatureLevel(5))
        try begin(&log, atUnixSecond: Self.day)
        try log.add(.migration(.claim(source: 1)))
        let (attempt, versions) = (
            log.state.appliedIndex, keys.enumerated().map { StoredVersion($1, order: UInt32($0)) }
        )
        let steps: [MigrationStep] = [
            .report(report), .tables(source.accessRules.encode()), .rules, .restart(compacted: source.revision),
            .fill(Array(versions.dropFirst())), .fill(Array(versions.prefix(1))),
            .mirror([], completing: source.revision),
        ]
        for (number, step) in steps.enumerated() {
            try log.add(.migration(.step(attempt: attempt, number: UInt64(number + 1), step)))
        }
        return log
    }

    @Test("after a takeover messages have the age that they had, although the second site's clock is ahead")
    func takeoverRetention() throws {
        var source = Log(seconds: 100)
        try source.add(.registry(.topic(.configure(topic, TopicRetention(milliseconds: 50_000))), nil))
        try source.add(.registry(.topic(.publish(topic, [[1]])), nil))
        var log = try mirror(of: source.state)
        try log.add(.migration(.takeOver(source: 1)))
        for (second, isKept) in [(UInt64(7_040), true), (7_060, false)] {
            log.seconds = second
            try log.add(.registry(.topic(.publish(topic, [[2]])), nil))
            expectEqual((log.state.view.get(topic.key(of: 1)) != nil), isKept)
        }
    }

    @Test("a mirror keeps its copy and its quotas through --force-new-cluster, and stays closed")
    func forcedMirror() throws {
        var (source, quota) = (try holding().log, Quota(.prefix([1])))
        quota.keys = 5
        try source.add(.policy(.quota(quota)))
        var log = try restore(try mirror(of: source.state).state, atUnixSecond: Self.day + 1)
        expectEqual(log.state.migration?.status, .copying(source: 1, attempt: 0, complete: source.state.revision))
        try log.add(.migration(.takeOver(source: 1)))
        expectEqual(log.state.quotas.quotas, [quota])
        expectEqual(queue.delays(in: log.state.view).end, 7_050 * 1_000_000_000)
    }

    @Test("a cluster authenticates if it or the other one did", arguments: [false, true], [false, true])
    func authentication(own: Bool, other: Bool) throws {
        func store(_ name: String, _ isEnabled: Bool) throws -> AuthStore {
            try AuthStore(isEnabled: isEnabled, revision: AuthRevision(5), users: [], roles: [AuthRole(RoleName(name))])
        }
        var log = Log()
        try log.add(.raiseFeatureLevel(5))
        var state = log.state
        state.auth = try store("own", own)
        state.adopt(AccessRules(auth: try store("other", other)))
        expectEqual(state.auth.isEnabled, (own || other))
        expectEqual(state.auth.roles.map(\.name), [RoleName(own && !other ? "own" : "other")])
    }
}
