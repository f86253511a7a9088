import Coordination
import EtcdAPI
import HoldfastAPI
import MVCC
import TestKit
import Testing

@testable import Services
@testable import OperatorServices

private func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }

/// What the simulator's scenario `stuck-work` does not reach: limits, rare holders and unusual names.
@Suite struct StallTests {
    private static let second: UInt64 = 1_000_000_000

    private var state = CoordinationState()
    private var tracker = StallTracker(after: 60_000)
    private var times = RevisionTimes()
    private var now: UInt64 = 0

    init() {
        add(.raiseFeatureLevel(Feature.oneLock.level))
        for lease: Int64 in 1...3 { add(.grantLease(LeaseID(lease), TimeToLive(seconds: 9_000))) }
        times.record(state.revision, unixMilliseconds: 0)
    }

    private mutating func add(_ commands: Command...) {
        for command in commands {
            _ = state.apply(index: state.appliedIndex + 1, term: 1, stamp: now, payload: command.encode()[...])
        }
    }

    @discardableResult
    private mutating func acquire(
        _ name: String, _ mode: FencedLockEntry.Mode = .exclusive, lease: Int64, under fences: [Fence] = []
    ) throws -> Fence {
        let queue = try #require(FencedLockQueue(bytes(name)))
        let request = FencedLockRequest(queue, mode, lease: LeaseID(lease), label: bytes("host pid \(lease)"))
        let command = Command.registry(.hold(.acquire(request)), nil)
        add(fences.isEmpty ? command : .conditional(Conditions(fences: fences), command))
        return LockName.lock(queue).fence(state.revision.number)
    }

    private mutating func addConsumer(_ name: String, of topic: String = "t") throws {
        let topic = try #require(Topic(bytes(topic)))
        add(.registry(.topic(.configure(topic, TopicRetention(messages: 100))), nil))
        add(.registry(.topic(.publish(topic, [[1]])), nil))
        add(.registry(.topic(.commit(try #require(TopicCommit(topic, bytes(name), offset: 1)))), nil))
    }

    private mutating func wait(seconds: Int, steps: Int = StallTracker.stepsMax) {
        for _ in 0..<seconds {
            times.record(state.revision, unixMilliseconds: now / 1_000_000)
            tracker.advance(on: state, at: now, steps: steps)
            now += Self.second
        }
    }

    /// Each is its severity, its text and its commands.
    private func findings() throws -> [String] {
        try Listings(state, for: nil, times, at: now, ResponseHeader())
            .findings(of: state.locks.deadlocks, tracker.stalls, unixNanoseconds: now)
            .map { (["\($0.severity.rawValue) \($0.text)"] + $0.remedies.map(\.command)).joined(separator: " | ") }
    }

    @Test mutating func `a search in single steps finds all, and a report has limits`() throws {
        for number in 10..<40 {
            try addConsumer("c", of: "t\(number)")
            try acquire("holdfast/consumers/t\(number)/c", lease: 1)
            for lease: Int64 in 2...3 { try acquire("job\(number)", lease: lease) }
        }
        wait(seconds: 60, steps: 1)
        expectTrue(try findings().isEmpty)
        wait(seconds: 200, steps: 1)
        expectEqual(
            tracker.stalls.map(\.kind),
            Array(repeating: "consumer", count: 30)
                + Array(repeating: "holder", count: 30))
        let found = try findings()
        expectTrue(found.count == 27 && found[20] == "1 more work waits than the 20 warnings above show")
        expectEqual(found.last, "0 more work waits than the 5 notes above show")
    }

    @Test mutating func `holders that share a lock block nobody until one more asks`() throws {
        for lease: Int64 in 1...2 {
            try acquire("readers", .shared, lease: lease)
            try acquire("pool", .permit(of: 2), lease: lease)
        }
        wait(seconds: 100)
        expectTrue(try findings().isEmpty)
        try acquire("readers", lease: 3)
        try acquire("pool", .permit(of: 2), lease: 3)
        wait(seconds: 61)
        try expectEqual(
            findings(),
            ["pool", "readers"].map {
                "0 lock \($0) has been held by process \"host pid 1\" for at least 61 s, with 1 request waiting. That is normal for a long job. | holdfast lease revoke 1"
            })
    }

    @Test mutating func `a taken item is a note while others wait, and a warning once its lease is broken`() throws {
        let ids = [1, 2].map { "t1900000000000000000000000000000\($0)" }
        add(.put(PutOperation(key: bytes("mail/\(ids[0])"), value: [])))
        add(.put(PutOperation(key: bytes("mail.taken/\(ids[0])"), value: bytes("3f host pid 2"), lease: LeaseID(2))))
        wait(seconds: 100)
        expectTrue(try findings().isEmpty)
        add(.put(PutOperation(key: bytes("mail/\(ids[1])"), value: [])))
        wait(seconds: 61)
        try expectEqual(
            findings().first?.hasPrefix("0 item \(ids[0]) of queue mail has been held by process \"host pid 2\""), true)
        add(.breakLease(LeaseID(2)))
        expectTrue(try findings().isEmpty)
        wait(seconds: 61, steps: 1)
        wait(seconds: 10, steps: 1)
        let found = try #require(try findings().first)
        expectTrue(
            found.hasPrefix("1 process \"host pid 2\" has blocked item \(ids[0])") && found.hasSuffix("revoke 2 --now"))
    }

    @Test mutating func `a deadlock has the time of its last request, and is reported once`() throws {
        let (a, b) = (try acquire("a", lease: 1), try acquire("-b", lease: 2))
        try acquire("-b", lease: 1, under: [a])
        wait(seconds: 30)
        try acquire("a", lease: 2, under: [b])
        wait(seconds: 100)
        let found = try findings()
        expectTrue(
            found.count == 1 && found[0].hasSuffix("They have waited for 100 s. | holdfast lease revoke 2"), "\(found)")
    }

    @Test mutating func `a consumer without a process is a note, also when it was overtaken`() throws {
        try addConsumer("-it's\n")
        let topic = try #require(Topic(bytes("t")))
        add(.registry(.topic(.publish(topic, [[2]])), nil))
        add(.registry(.topic(.configure(topic, TopicRetention(messages: 1))), nil))
        wait(seconds: 61)
        let name = #"$'-it\x27s\x0a'"#
        try expectEqual(
            findings(),
            [
                "0 consumer \"-it's\\n\" of topic t has not advanced for 61 s, with 1 message waiting. No process is known to run it, and its next message was deleted. | holdfast topic reset -- t \(name) | holdfast topic reset --forget -- t \(name)"
            ])
    }

    @Test mutating func `a limit of 0 reports nothing`() throws {
        tracker = StallTracker(after: 0)
        try addConsumer("c")
        wait(seconds: 100)
        expectTrue(try findings().isEmpty)
    }

    @Test func `a join has the same request ID with and without its process`() throws {
        func join(from process: String) throws -> Command {
            var member = PartitionMember(name: bytes("worker"))
            member.process = bytes(process)
            return .registry(.partitions(try #require(PartitionCommand(bytes("g"), .join(member, LeaseID(1))))), nil)
        }
        let (new, old) = (try join(from: "host pid 1"), try join(from: ""))
        expectTrue(new.encode() != old.encode() && new.joinWithoutProcess?.encode() == old.encode())
    }
}
