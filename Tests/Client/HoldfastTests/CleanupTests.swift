import ClientCore
import EtcdAPI
import HoldfastAPI
import HoldfastTestKit
import TestKit
import Testing
import TimeTestKit

@testable import Holdfast
@testable import ClientEngine

/// What a call leaves when its session goes on.
@Suite(.ownThread, .ownTime(.seconds(600))) struct CleanupTests {
    private func inSession(_ body: @escaping (Session, HoldfastClient) async throws -> Void) async throws {
        try await withTestServer { client in
            try await client.withSession(timeToLive: .seconds(600)) { try await body($0, client) }
        }
    }

    @Test(arguments: [false, true]) func `a late renewal does not revive a session`(isStopped: Bool) {
        let time = SessionTime()
        let clock = SessionClock(time)
        clock.begin(sentAt: time.now, timeToLive: .seconds(6_000))
        expectTrue(clock.isAlive)
        if isStopped {
            clock.stop(HoldfastError(.sessionExpired, .notApplied, ""))
        } else {
            time.advance(by: .seconds(6_000))
        }
        expectTrue(!clock.isAlive)
        clock.renewed(sentAt: time.now, timeToLive: .seconds(6_000))
        expectTrue(!clock.isAlive)
    }

    /// For cleanups that go on in the background. In real time they would wait for a thread that other tests occupy.
    private func inSimulatedSession(
        usesIDs: Bool = true, _ body: @escaping @Sendable (Session, HoldfastClient) async throws -> Void
    ) async throws {
        try await simulate(members: 1, seeds: 0..<1) { world in
            var configuration = try await world.afterFaults { $0.configuration }
            configuration.usesIdempotentWrites = usesIDs
            try await HoldfastClient.connected(with: configuration) { client in
                try await client.withSession { try await body($0, client) }
            }
        }
    }

    @Test func `a late resignation or announcement changes no later leadership`() async throws {
        try await inSession { session, client in
            let first = try await session.withLeadership(of: "boss", announcing: "first") { $0 }
            try await expectEqual(failure { try await first.announce("late") }?.code, .staleToken)
            try await session.withLeadership(of: "boss", announcing: "second") { second in
                try await session.writeInCleanup(
                    .kvTxn, session.deletion(of: first.key, created: Revision(first.token.number)))
                let late = try await failure { try await first.announce("late") }
                let found = try await client.get(second.key).content
                expectTrue(late?.code == .staleToken && found?.value == "second")
            }
        }
    }

    @Test func `a key that is left is not adopted, and a lock cannot share the key of an election`() async throws {
        try await inSession { session, client in
            let left = try await client.put("boss/\(session.lease)", "old", lease: session.lease)
            let error = try await failure { try await session.withLeadership(of: "boss", announcing: "") { _ in } }
            let token = try await session.withKeyLock("boss") { lock, _ in lock.token }
            expectTrue(error?.code == .exists && token.number > left.number)
            let value = Value([UInt8](repeating: 97, count: 800_000))
            try await session.withLeadership(of: "boss", announcing: value) { leadership in
                let shared = try await FencingContext.$current.withValue(FencingContext()) {
                    try await failure { try await session.withKeyLock("boss") { _, _ in } }
                }
                let isAnnounced = try await client.get(leadership.key).content?.value == value
                expectTrue(isAnnounced && shared?.code == .failedPrecondition)
            }
        }
    }

    @Test func `without request IDs, the key of a lock that arrives after its cleanup is removed`() async throws {
        try await inSimulatedSession(usesIDs: false) { session, client in
            let error = try await withThrowingTaskGroup(of: HoldfastError?.self) { group in
                group.addTask {
                    try await failure { try await session.withKeyLock("boss") { _, _ in } }
                }
                try await client.clock.sleep(for: .microseconds(50))
                group.cancelAll()
                return try await group.next() ?? nil
            }
            try await client.put("boss/\(session.lease)", "late", lease: session.lease)
            try await client.clock.sleep(for: .seconds(2))
            let left = try await client.count(.prefix("boss/")).content
            expectTrue(error?.outcome == .unknown && error?.request == nil && left == 0)
        }
    }

    @Test(arguments: [HoldfastError.Code.permissionDenied, .invalidArgument])
    func `a release that keeps failing delays only its own lock, and is named`(code: HoldfastError.Code) async throws {
        try await inSimulatedSession { session, _ in
            let isPermitted = Record<Bool>()
            await session.cleanUp("lock a") { () throws(HoldfastError) in
                if isPermitted.all.isEmpty { throw HoldfastError(code, .notApplied, "denied") }
            }
            for _ in 0..<2 { try await session.withLock("b") { _ in } }
            let error = try await failure { try await session.withLock("a") { _ in } }
            expectEqual(error?.code, code)
            expectEqual(error?.message, "an earlier call of this session has not yet released lock a: denied")
            isPermitted.add(true)
            try await session.withLock("a") { _ in }
        }
    }

    @Test func `a cancelled acquisition is withdrawn although the store is full`() async throws {
        try await TestServer.run { server in
            let line = try Line(to: server.endpoint)
            try await server.withClient { other in
                try await HoldfastClient.connected(with: .forTests(line.endpoint)) { client in
                    try await client.withSession(timeToLive: .seconds(600)) { session in
                        let entries = KeyRange.prefix("\0holdfast/lock/a\0")
                        try await client.put("k", "")
                        line.delayResponses(by: .forever)
                        _ = await line.countCalls()
                        let waiter = Task.onOwnThread { try await session.withLock("a") { _ in } }
                        try await eventually { try await other.count(entries).content == 1 }
                        let alarm = AlarmRequest(
                            action: .activate, memberID: try await other.status().id.number, alarm: .noSpace)
                        let _: AlarmResponse = try await other.changeWithoutID(.alarm, alarm)
                        waiter.cancel()
                        line.delayResponses(by: .zero)
                        line.cut()
                        try await eventually { try await other.count(entries).content == 0 }
                        await #expect(throws: (any Error).self) { try await waiter.value }
                    }
                }
            }
        }
    }

    @Test func `a session has a name in a group once, and notices when its member is removed`() async throws {
        try await inSession { session, client in
            let (group, started) = (client.partitions(of: "g"), Record<Int>())
            try await group.configure(partitions: 1)
            let first = Task.onOwnThread {
                try await session.withPartitions(of: group, as: PartitionMember("a")) { started.add($0.number) }
            }
            try await eventually { started.all == [0] }
            let second = try await failure {
                try await session.withPartitions(of: group, as: PartitionMember("a")) { _ in }
            }
            expectEqual(second?.code, .failedPrecondition)
            var removal = ReleasePartitionsRequest()
            (removal.group, removal.member, removal.leave) = ("g", try await group.table().routes[0].owner, true)
            let _: PartitionsResponse = try await client.change(.partitionsRelease, removal)
            try await expectEqual(failure { try await first.value }?.code, .sessionExpired)
        }
    }
}
