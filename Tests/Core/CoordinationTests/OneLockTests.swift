import Bytes
import MVCC
import MVCCTestKit
import TestKit
import Testing

@testable import Coordination
@testable import Registries

@Suite struct OneLockTests {
    private struct Cluster {
        var log = LeaseTests.Log()

        init() throws { try log.add(.raiseFeatureLevel(Command.featureLevel)) }

        var state: CoordinationState { log.state }

        static func lock(_ name: String) -> LockName { .lock(FencedLockQueue(unchecked: Array(name.utf8))) }
        static func election(_ name: String) -> LockName { .election(EtcdLockQueue(Array(name.utf8))) }

        static func taking(
            _ names: [LockName], _ lease: Int64, _ mode: FencedLockEntry.Mode = .exclusive, delay: UInt64 = 0
        )
            -> Command
        {
            var take = LockTake(names, mode, lease: LeaseID(lease))
            (take.timeToLive, take.delayMilliseconds) = (TimeToLive(seconds: 45), delay * 1_000)
            guard case .election(let queue) = names[0] else { return .registry(.hold(.take(take)), nil) }
            let put = PutOperation(key: queue.key(of: take.lease), value: [], lease: take.lease)
            return .registry(.hold(.take(take)), Transaction(success: [.put(put)]))
        }

        @discardableResult
        mutating func take(
            _ names: LockName..., by lease: Int64, _ mode: FencedLockEntry.Mode = .exclusive, delay: UInt64 = 0,
            under fences: [Fence] = []
        ) throws -> Int64 {
            let command = Self.taking(names, lease, mode, delay: delay)
            return try log.add(fences.isEmpty ? command : .conditional(Conditions(fences: fences), command)).revision
                .number
        }

        @discardableResult
        mutating func leave(_ name: LockName, _ token: Int64, writing: Transaction? = nil) throws -> Outcome {
            var leave = LockLeave([name], token: token)
            (leave.beginsDelay, leave.endsLease) = (true, true)
            return try log.add(.registry(.hold(.leave(leave)), writing))
        }

        /// As Go's package `concurrency` does.
        @discardableResult
        mutating func enter(_ name: String, by lease: Int64) throws -> Int64 {
            _ = try log.grant(lease)
            let entry = EtcdLockAcquisition(.lock, of: EtcdLockQueue(Array(name.utf8)), lease: LeaseID(lease))
            return try log.add(.transaction(entry.transaction)).revision.number
        }

        mutating func pass(to second: UInt64) throws {
            log.seconds = second
            try log.add(.stamp)
            for deadline in log.state.deadlinesDue(by: state.time) {
                try log.add(.registry(.deadline(.due(deadline)), nil))
            }
        }

        func holds(_ token: Int64, _ name: LockName) -> Bool { state.locks.standing(of: token, in: name) == .holds }

        func keys(below name: String) throws -> [KeyValue] {
            try state.range(RangeQuery(.prefix(Array("\(name)/".utf8)), order: .ascending, target: .created)).keyValues
        }
    }

    private let a = Cluster.lock("a")
    private let b = Cluster.lock("b")
    private let election = Cluster.election("a")

    @Test func `our clients and those of etcd get a name in the order in which they asked`() throws {
        var cluster = try Cluster()
        let first = try cluster.take(a, by: 1, delay: 5)
        expectTrue(try cluster.keys(below: "a").isEmpty)
        let (second, third) = (try cluster.enter("a", by: 2), try cluster.take(a, by: 3))
        try expectEqual(cluster.keys(below: "a").map(\.created.number), [second - 1, second])
        try cluster.leave(a, first)
        try cluster.pass(to: 4)
        expectTrue(try cluster.keys(below: "a").count == 2 && !cluster.holds(second, election))
        try cluster.pass(to: 5)
        expectTrue(
            try cluster.keys(below: "a").count == 1 && cluster.holds(second, election) && !cluster.holds(third, a))
        try cluster.log.add(.revokeLease(LeaseID(2)))
        expectTrue(try cluster.holds(third, a) && cluster.keys(below: "a").isEmpty)
    }

    @Test func `a lock and an election of our clients stay separate`() throws {
        var cluster = try Cluster()
        try cluster.log.add(.put(PutOperation(key: Array("a/data".utf8), value: [])))
        let (leader, holder) = (try cluster.take(election, by: 1), try cluster.take(a, by: 2))
        try cluster.take(election, by: 3)
        expectTrue(
            try cluster.holds(leader, election) && cluster.holds(holder, a) && cluster.keys(below: "a").count == 3)
    }

    @Test(arguments: [false, true])
    func `a key stays in the lock after a put, and its mark ends with it`(isRestored: Bool) throws {
        var cluster = try Cluster()
        try cluster.enter("a", by: 1)
        let (key, marks) = (EtcdLockQueue([97]).key(of: LeaseID(1)), KeyRange.prefix(LockKeyMark.prefix))
        for value: UInt8 in 1...2 {
            try cluster.log.add(.put(PutOperation(key: key, value: [value], lease: LeaseID(1))))
        }
        let next = try cluster.take(a, by: 2)
        #expect(!cluster.holds(next, a))
        cluster.log.state.buildIndexes()
        expectTrue(!cluster.holds(next, a) && cluster.state.view.count(marks) == 1)
        if isRestored {
            cluster.log.state = try cluster.state.restored(from: SHA256.of([UInt8]()), raisedBy: 0)
            try cluster.log.add(.stamp)
        } else {
            try cluster.log.add(.revokeLease(LeaseID(1)))
            #expect(cluster.holds(next, a))
        }
        expectEqual(cluster.state.view.count(marks), 0)
    }

    @Test func `the deletion of a stand-in breaks the holder`() throws {
        var cluster = try Cluster()
        let holder = try cluster.take(a, by: 1)
        try cluster.enter("a", by: 2)
        try cluster.log.add(.deleteRange(DeleteRangeOperation(.prefix(Array("a/".utf8)))))
        let next = try cluster.take(a, by: 3)
        expectTrue(
            cluster.state.rejection(of: [a.fence(holder)], at: 0)?.code == .staleToken && !cluster.holds(next, a))
        try expectEqual(cluster.log.add(.renewLeases([LeaseID(1)])).result, .success(.renewLeases([nil])))
        try cluster.log.add(.revokeLease(LeaseID(1)))
        #expect(cluster.holds(next, a))
    }

    @Test(arguments: [1, 2, 1_000], [false, true])
    func `a stand-in that is deleted stays until the broken holder has left`(budget: Int, isInTransaction: Bool) throws
    {
        var cluster = try Cluster()
        let holder = try cluster.take(a, by: 1)
        try cluster.enter("a", by: 2)
        for key in ["a/h", "a/h0", "a/hy", "a/hz"] {
            try cluster.log.add(.put(PutOperation(key: Array(key.utf8), value: [])))
        }
        let deletion = DeleteRangeOperation(.prefix(Array("a/h".utf8)))
        try cluster.log.add(.transaction(Transaction(failure: [.deleteRange(deletion)])))
        #expect(cluster.holds(holder, a))
        try cluster.log.add(
            isInTransaction ? .transaction(Transaction(success: [.deleteRange(deletion)])) : .deleteRange(deletion),
            budget: budget)
        expectEqual(cluster.state.rejection(of: [a.fence(holder)], at: 0)?.code, .staleToken)
        expectEqual(cluster.state.view.count(deletion.range), 1)
        try cluster.log.add(.revokeLease(LeaseID(1)))
        expectEqual(cluster.state.view.count(deletion.range), 0)
    }

    @Test func `a second request with a TTL gets the same entry, and renews the lease`() throws {
        var cluster = try Cluster()
        let token = try cluster.take(election, by: 1)
        cluster.log.seconds = 40
        try cluster.take(election, by: 1)
        expectTrue(cluster.holds(token, election) && cluster.state.leases[LeaseID(1)]?.deadline == 85_000_000_000)
    }

    @Test func `the lease of a request appears together with its entry`() throws {
        var (state, budget) = (try Cluster().state, 1)
        let command = Cluster.taking([election], 1).encode()
        var progress = state.apply(index: 2, term: state.appliedTerm, stamp: 0, payload: command[...], budget: &budget)
        try #require(state.isApplying)
        while case .unfinished = progress {
            expectEqual(state.leases.count, 0)
            budget = 1
            progress = state.continueApply(budget: &budget)
        }
        expectEqual(state.leases.attached.count(of: LeaseID(1)), 2)
    }

    @Test func `a stand-in takes no lease`() throws {
        var cluster = try Cluster()
        try cluster.take(a, by: 1)
        let standIn = StandIn([97], token: try cluster.enter("a", by: 2) - 1)
        let outcome = try cluster.log.add(.put(PutOperation(key: standIn.key, value: [], lease: LeaseID(2))))
        expectEqual(outcome.result, .success(.rejected(StandIn.takesNoLease)))
    }

    @Test func `a minimum time ends by the time of day, also for an entry that waits already`() throws {
        var cluster = try Cluster()
        try cluster.log.add(.timeOfDay(TimeOfDay(epoch: 1 << 60, random: 1)))
        let (holder, queue) = (try cluster.take(a, by: 1), FencedLockQueue(unchecked: a.bytes))
        try cluster.log.add(.registry(.hold(.keep(queue, token: holder, milliseconds: 30_000)), nil))
        try cluster.leave(a, holder)
        let next = try cluster.take(a, by: 2)
        try cluster.pass(to: 2)
        try cluster.log.add(.timeOfDay(TimeOfDay(epoch: 1 << 60 + 25_000_000_000, random: 1)))
        try cluster.pass(to: 4)
        #expect(!cluster.holds(next, a))
        try cluster.pass(to: 6)
        #expect(cluster.holds(next, a))
    }

    @Test func `only a user that may break the holder deletes its stand-in`() {
        let below = KeyRange.prefix(Array("a/".utf8))
        var story = AuthStory.with("app", [KeyPermission(.readWrite, below)])
        story.apply(.raiseFeatureLevel(Command.featureLevel))
        story.send(Cluster.taking([a], 1), as: "root")
        story.send(.grantLease(LeaseID(2), TimeToLive(seconds: 9)), as: "app")
        let entry = EtcdLockAcquisition(.lock, of: EtcdLockQueue([97]), lease: LeaseID(2))
        story.send(.transaction(entry.transaction), as: "app")
        let deletion = DeleteRangeOperation(below)
        for command in [Command.deleteRange(deletion), .transaction(Transaction(success: [.deleteRange(deletion)]))] {
            expectEqual(story.send(command, as: "app"), .denied(.permissionDenied))
        }
        expectEqual(story.state.leases[LeaseID(1)]?.isBroken, false)
        story.send(.deleteRange(deletion), as: "root")
        expectEqual(story.state.leases[LeaseID(1)]?.isBroken, true)
    }

    @Test func `a request that still waits for one of its locks leaves no delay`() throws {
        var cluster = try Cluster()
        try cluster.take(b, by: 1)
        try cluster.take(a, b, by: 2, delay: 300)
        try cluster.log.add(.revokeLease(LeaseID(2)))
        let next = try cluster.take(a, by: 3)
        #expect(cluster.holds(next, a))
    }

    @Test func `a release writes and ends its lease, unless the lease is broken or has other keys`() throws {
        var cluster = try Cluster()
        func writing(lease: Int64) -> Transaction {
            Transaction(success: [.put(PutOperation(key: [1], value: [], lease: LeaseID(lease)))])
        }
        let tokens = try (1...3).map { try cluster.take(a, by: $0) }
        try cluster.leave(a, tokens[0], writing: writing(lease: 0))
        try cluster.leave(a, tokens[1], writing: writing(lease: 2))
        expectEqual([1, 2].map { cluster.state.leases[LeaseID($0)] != nil }, [false, true])
        try expectEqual(cluster.log.add(.breakLease(LeaseID(2))).result, .success(.revokeLease))
        try expectEqual(cluster.log.add(.breakLease(LeaseID(3))).result, .success(.breakLease))
        try cluster.leave(a, tokens[2], writing: writing(lease: 0))
        expectTrue(try !cluster.log.has(1))
    }

    @Test func `a restored cluster waits for the longest hold, also one that had ended`() throws {
        var cluster = try Cluster()
        try cluster.leave(b, cluster.take(b, by: 1, delay: 15))
        cluster.log.state = try cluster.state.restored(from: SHA256.of([UInt8]()), raisedBy: 0)
        let token = try cluster.take(a, by: 2)
        try cluster.pass(to: 59)
        #expect(!cluster.holds(token, a))
        try cluster.pass(to: 60)
        expectTrue(cluster.holds(token, a) && cluster.state.history.longestHoldMilliseconds == 45_000)
    }

    @Test func `a cycle is a deadlock, unless another holder of a semaphore can end it`() throws {
        var cluster = try Cluster()
        let (first, second) = (try cluster.take(a, by: 1), try cluster.take(b, by: 2, .permit(of: 2)))
        let third = try cluster.take(b, by: 3, .permit(of: 2))
        try cluster.take(b, by: 4, .permit(of: 2), under: [a.fence(first)])
        try cluster.take(a, by: 5, under: [b.fence(second)])
        expectTrue(cluster.state.locks.deadlocks.isEmpty)
        try cluster.take(a, by: 6, under: [b.fence(third)])
        expectEqual(cluster.state.locks.deadlocks.map { Set($0.holders.map(\.token)) }, [[first, second]])
        try cluster.log.add(.breakLease(LeaseID(1)))
        expectTrue(cluster.state.locks.deadlocks.isEmpty)
    }

    @Test func `old messages are deleted without a publish`() throws {
        var cluster = try Cluster()
        let topic = try #require(Topic([1]))
        try cluster.log.add(.registry(.topic(.configure(topic, TopicRetention(milliseconds: 5_000))), nil))
        try cluster.log.add(.registry(.topic(.publish(topic, [[1], [2], [3]])), nil))
        try cluster.pass(to: 5)
        expectEqual(cluster.state.view.count(topic.messages), 3)
        try cluster.pass(to: 7)
        expectEqual(cluster.state.view.count(topic.messages), 1)
    }

    @Test(arguments: 0..<8 as Range<UInt64>)
    func `a member that builds its records from the keys goes on like one that has moved them`(seed: UInt64) throws {
        var (random, cluster) = (Seeded(seed), try Cluster())
        for step in 0..<300 {
            let lease = Int64.random(in: 1...8, using: &random)
            let key = EtcdLockQueue([97]).key(of: LeaseID(lease))
            let commands: [Command] = [
                Cluster.taking([a], lease, delay: 2), Cluster.taking([a, b], lease, .shared),
                Cluster.taking([election], lease, delay: 2), .grantLease(LeaseID(lease), TimeToLive(seconds: 9)),
                .put(PutOperation(key: key, value: [], lease: LeaseID(lease))),
                .put(PutOperation(key: key, value: [1])),
                .revokeLease(LeaseID(lease)), .revokeLease(LeaseID(lease)), .breakLease(LeaseID(lease)),
                .deleteRange(DeleteRangeOperation(step % 5 == 0 ? .prefix(Array("a/h".utf8)) : KeyRange(key: key))),
            ]
            let command = try #require(commands.randomElement(using: &random))
            var rebuilt = cluster
            rebuilt.log.state.buildIndexes()
            try expectEqual(cluster.log.add(command), rebuilt.log.add(command, budget: 1))
            try #require(cluster.state.hash == rebuilt.state.hash)
            for name in [a, b, election] {
                expectEqual(cluster.state.locks.holders(of: name), rebuilt.state.locks.holders(of: name))
            }
            try cluster.pass(to: UInt64(step / 4))
        }
    }

    @Test func `a line of tickets stays in order`() {
        var (random, line, plain) = (Seeded(1), TicketLine(), Set<Ticket>())
        for _ in 0..<3_000 {
            let ticket = Ticket(
                token: .random(in: 1...12, using: &random), lease: LeaseID(.random(in: 1...2, using: &random)))
            let isPresent = Int.random(in: 0..<5, using: &random) < 2
            line.set(ticket, isPresent)
            if isPresent { plain.insert(ticket) } else { plain.remove(ticket) }
            expectTrue(Array(line.tickets()) == plain.sorted() && line.count == plain.count)
            expectTrue(line.first == plain.min() && line.last == plain.max())
            expectEqual(line[ticket.token], plain.filter { $0.token == ticket.token }.min())
        }
    }
}
