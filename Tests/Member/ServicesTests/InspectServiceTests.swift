import Coordination
import EtcdAPI
import HoldfastAPI
import MVCC
import Protobuf
import TestKit
import Testing

@testable import Services
@testable import OperatorServices

private func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }

@Suite struct InspectServiceTests {
    private var state = CoordinationState()
    private var times = RevisionTimes()
    private var principal: Principal?

    init() { times.record(.initial, unixMilliseconds: 0) }

    /// Entry N is applied at second N, of cluster time and since 1970.
    private mutating func add(_ commands: Command...) {
        for command in commands {
            let now = (state.appliedIndex + 1) * 1_000_000_000
            _ = state.apply(index: state.appliedIndex + 1, term: 1, stamp: now, payload: command.encode()[...])
            times.record(state.revision, unixMilliseconds: now / 1_000_000)
        }
    }

    private mutating func put(_ keys: [String], lease: Int64 = 0) {
        for key in keys { add(.put(PutOperation(key: bytes(key), value: [1], lease: LeaseID(lease)))) }
    }

    private mutating func grant(_ leases: ClosedRange<Int64>) {
        for lease in leases { add(.grantLease(LeaseID(lease), TimeToLive(seconds: 9_000))) }
    }

    private mutating func acquire(_ name: String, lease: Int64, delay: UInt64 = 0) throws {
        let queue = try #require(FencedLockQueue(bytes(name)))
        let request = FencedLockRequest(
            queue, .exclusive, lease: LeaseID(lease), mayWait: true, delayMilliseconds: delay, label: [])
        add(.registry(.hold(.acquire(request)), nil))
    }

    private mutating func logIn(reading ranges: [KeyRange]) {
        let (ann, role) = (UserName("ann"), RoleName("reader"))
        add(.auth(.addUser(.root, .password(hash: [1]))), .auth(.grantRole(.root, to: .root)))
        add(.auth(.addUser(ann, .password(hash: [1]))), .auth(.addRole(role)), .auth(.grantRole(role, to: ann)))
        for range in ranges { add(.auth(.grantPermission(KeyPermission(.read, range), to: role))) }
        add(.auth(.enable))
        principal = Principal(ann, at: state.auth.revision)
    }

    /// All rows of a list, from as many pages as it has.
    private func all<Row>(
        _ name: String = "", from start: [UInt8] = [], _ page: (Listings, InspectRequest) -> ([Row], [UInt8])
    ) throws -> [Row] {
        let listings = try Listings(state, for: principal, times, at: state.time, ResponseHeader())
        var (request, rows) = (InspectRequest(), [Row]())
        (request.name, request.from) = (bytes(name), start)
        repeat {
            let (found, next) = page(listings, request)
            #expect(found.count <= 2 * Listings.rowsMax)
            (rows, request.from) = (rows + found, next)
        } while !request.from.isEmpty
        return rows
    }

    private func keys(_ prefix: String = "", from start: [UInt8] = []) throws -> [String] {
        try all(prefix, from: start) { ($0.keys($1).entries, $0.keys($1).next) }
            .map { String(decoding: $0.key, as: UTF8.self) + ($0.count > 0 ? " \($0.count)" : "") }
    }

    private func locks() throws -> [ListedLock] { try all { ($0.locks($1).locks, $0.locks($1).next) } }

    private func history(_ key: String) throws -> [Int64] {
        try all(key) { ($0.history($1).versions, $0.history($1).next) }.map {
            $0.version == 0 ? -$0.revision : $0.revision
        }
    }

    @Test mutating func `keys are listed by folder and in pages`() throws {
        let many = (100..<350).map { "m/\($0)" }
        put(["a", "a/", "a/b", "a/c/d", "a0", "/x"] + many)
        try expectEqual(keys(), ["/ 1", "a", "a/ 3", "a0", "m/ 250"])
        expectTrue(try keys("a/") == ["a/", "a/b", "a/c/ 1"] && keys("m/") == many && keys("z").isEmpty)
    }

    @Test mutating func `a user sees only what the user may read, and no key of a registry`() throws {
        grant(1...3)
        put(["a/1", "a/2", "b/1", "c"])
        put(["a/lock/1"], lease: 1)
        put(["b/lock/2"], lease: 2)
        try acquire("secret", lease: 3)
        expectTrue(
            try keys("\0holdfast/").isEmpty && keys(from: SystemKeyspace.prefix).count == 3 && locks().count == 3)
        logIn(reading: [KeyRange(key: bytes("a/2"), end: bytes("b")), KeyRange(key: bytes("c"))])
        expectTrue(try keys() == ["a/ 2", "c"] && keys("b/").isEmpty && locks().map(\.name) == [bytes("a/lock")])
        try expectEqual(all { ($0.leases($1).leases, $0.leases($1).next) }.map(\.id), [1])
    }

    @Test mutating func `a lock that only a delay keeps taken is listed once, until the delay ends`() throws {
        grant(1...2)
        let names = (100..<350).map { "job/\($0)" }
        for (index, name) in names.enumerated() { try acquire(name, lease: index % 3 == 0 ? 1 : 2, delay: 5_000) }
        add(.revokeLease(LeaseID(2)))
        try expectEqual(locks().map(\.name), names.map(bytes))
        expectTrue(try locks().allSatisfy { ($0.length == 0) == ($0.delayedMilliseconds == 5_000) })
        put(["a", "b", "c", "d", "e"])
        try expectEqual(locks().count, 84)
    }

    @Test mutating func `Holdfast's own locks are listed only by their prefix, and fill no page`() throws {
        grant(1...2)
        for number in 100..<350 { try acquire("holdfast/queues/q\(number)", lease: 1) }
        try acquire("holdfast/feeds/delayed", lease: 2, delay: 60_000)
        for name in ["holdfast", "job"] { try acquire(name, lease: 1) }
        add(.revokeLease(LeaseID(2)))
        let first = try Listings(state, for: nil, times, at: state.time, ResponseHeader()).locks(InspectRequest())
        expectTrue(first.locks.map(\.name) == ["holdfast", "job"].map(bytes) && first.next.isEmpty)
        try expectEqual(all("holdfast/") { ($0.locks($1).locks, $0.locks($1).next) }.count, 251)
    }

    private func queues() throws -> [String] {
        try all { ($0.queues($1).queues, $0.queues($1).next) }.map {
            "\(String(decoding: $0.name, as: UTF8.self)) \($0.waiting) \($0.taken) \($0.failed) \($0.idleWorkers)"
        }.sorted()
    }

    @Test mutating func `each queue is listed once, also among many other keys`() throws {
        func id(_ number: Int) -> String { "t1900000000000000000000000000\(1_000 + number)" }
        put((0..<300).map { "mail/\(id($0))" } + (0..<6_000).map { "many/\($0)" })
        put(["mail.taken/", "mail.attempts/", "mail/urgent/", "mail/t1/", "old.failed/"].map { $0 + id(1) })
        put(["mail.failed/\(id(400))", "mail.taken/\(id(2))", "mail.attempts/failed/\(id(2))", "jobs.failed/x"])
        grant(1...2)
        try acquire("holdfast/queues/idle", lease: 1)
        try acquire("holdfast/queues/old", lease: 2)
        try expectEqual(
            queues(), ["idle 0 0 0 1", "mail 298 1 2 0", "mail/t1 1 0 0 0", "mail/urgent 1 0 0 0", "old 0 0 1 1"])
        logIn(reading: [.prefix(bytes("mail/urgent/")), .prefix(bytes("old"))])
        try expectEqual(queues(), ["mail/urgent 1 0 0 0", "old 0 0 1 0"])
    }

    @Test mutating func `empty queues with idle workers are listed in pages`() throws {
        grant(1...1)
        put(["a/t19000000000000000000000000000000"])
        for number in 100..<350 { try acquire("holdfast/queues/q\(number)", lease: 1) }
        try expectEqual(queues(), ["a 1 0 0 0"] + (100..<350).map { "q\($0) 0 0 0 1" })
    }

    @Test mutating func `the messages of a topic are listed from the newest`() throws {
        let topic = try #require(Topic(bytes("events")))
        add(.registry(.topic(.configure(topic, TopicRetention(messages: 230))), nil))
        for number in 1...250 { add(.registry(.topic(.publish(topic, [bytes("m\(number)")])), nil)) }
        let listed = try all { ($0.messages(of: topic, $1).messages, $0.messages(of: topic, $1).next) }
        let first = try #require(TopicStatus(of: topic, in: state.view)).first
        expectTrue(first > 1 && listed.map(\.offset) == (first...250).reversed())
        expectTrue(listed.allSatisfy { $0.payload?.valueStart == bytes("m\($0.offset)") })
    }

    @Test mutating func `the history has every version and deletion that is not compacted`() throws {
        put(["j", "k"] + Array(repeating: "k", count: 248) + ["l"])
        add(.deleteRange(DeleteRangeOperation(.all)))
        put(["k"])
        try expectEqual(history("k"), [254, -253] + (3...251).reversed())
        add(.compact(Compaction(revision: Revision(151))))
        expectTrue(try history("k") == [254, -253] + (151...251).reversed() && history("j") == [-253, 2])
    }

    @Test mutating func `deletions and changes are listed in pages, until they are compacted`() throws {
        let keys = (10_000..<20_100).map { "a/\($0)" }
        add(.transaction(Transaction(success: keys.map { .put(PutOperation(key: bytes($0), value: [])) })))
        put(["b"])
        add(.deleteRange(DeleteRangeOperation(.all)))
        func deleted() throws -> [[UInt8]] {
            try all("a/100") { ($0.deletedKeys($1).entries, $0.deletedKeys($1).next) }.map(\.key)
        }
        func changes(_ prefix: String) throws -> [ListedRevision] {
            try all(prefix) { ($0.changes($1).revisions, $0.changes($1).next) }
        }
        let rows = try changes("a/")
        expectTrue(rows.map(\.revision) == [4, 4, 2, 2] && rows.map(\.unixSeconds) == [3, 3, 1, 1])
        expectTrue(rows.reduce(0) { $0 + $1.puts } == 10_100 && rows.reduce(0) { $0 + $1.deletions } == 10_100)
        expectTrue(try deleted() == keys.prefix(100).map(bytes) && rows[0].deletedKeys == keys.prefix(5).map(bytes))
        let uncompacted = state
        add(.compact(Compaction(revision: Revision(4))))
        expectTrue(try changes("").isEmpty && all { ($0.deletedKeys($1).entries, []) }.isEmpty)
        state = uncompacted
        logIn(reading: [KeyRange(key: bytes("b"))])
        expectTrue(try deleted().isEmpty && changes("").map { $0.puts + $0.deletions } == [1, 1])
    }

    @Test mutating func `a holder holds since the one before it left`() throws {
        grant(1...3)
        for lease: Int64 in 1...3 {
            try acquire("fenced", lease: lease)
            put(["plain/\(lease)"], lease: lease)
        }
        add(.revokeLease(LeaseID(1)))
        let found = try locks()
        expectTrue(found.map(\.etcd) == [false, true] && found.map { $0.entries.map(\.lease) } == [[2, 3], [2, 3]])
        expectEqual(found.map { $0.entries.map(\.sinceUnixSeconds) }, [[10, 8], [10, 9]])
        expectTrue(found.allSatisfy { $0.entries.map(\.held) == [true, false] })
    }

    @Test mutating func `pages of locks and leases have each of them once`() throws {
        grant(1...260)
        for lease: Int64 in 1...260 {
            if lease % 3 > 0 { try acquire("n\(lease)", lease: lease) }
            if lease % 2 > 0 { put(["n\(lease)/\(String(lease, radix: 16))"], lease: lease) }
        }
        let found = try locks()
        expectTrue(found.count == 174 + 130 && Set(found.map { $0.name + [$0.etcd ? 1 : 0] }).count == found.count)
        try expectEqual(all { ($0.leases($1).leases, $0.leases($1).next) }.map(\.id).sorted(), Array(1...260))
    }
}
