import Coordination
import Credentials
import Determinism
import GRPC
import LinuxSystem
import Replica
import TestKit
import Testing

@testable import Services
@testable import UserServices

@Suite struct PasswordQueueTests {
    private func job(_ session: UInt32, _ number: UInt64) -> PasswordQueue.Job {
        let task = PasswordTask(.login(UserName("u"), attempts: 0), password: "secret")
        return PasswordQueue.Job(
            id: RequestID(UInt64(session) << 32 | number), session: session, task: task,
            work: .check(nil, else: .standard, at: .initial))
    }

    @Test("one job at a time, connections take turns, and each keeps its own order")
    func turns() {
        var queue = PasswordQueue()
        for number in 1...3 { _ = queue.append(job(1, UInt64(number))) }
        _ = queue.append(job(2, 1))
        var order: [RequestID] = []
        while let next = queue.begin() {
            let second = queue.begin()
            expectNil(second)
            order.append(next.id)
            let done = queue.finish()
            expectEqual(done?.id, next.id)
        }
        expectEqual(order, [job(1, 1), job(2, 1), job(1, 2), job(1, 3)].map(\.id))
    }

    @Test("bounds are for each connection and for all, and the error names them")
    func bounds() {
        var queue = PasswordQueue()
        for number in 0..<PasswordQueue.jobsPerSessionMax { expectNil(queue.append(job(1, UInt64(number)))) }
        let rejection = queue.append(job(1, 99))
        expectTrue(rejection?.code == .resourceExhausted && rejection?.message.contains("more than 8 ") == true)
        _ = queue.begin()
        #expect(queue.append(job(1, 99)) != nil, "the one that is being worked on counts")
        for session in 2...8 {
            for number in 0..<8 { expectNil(queue.append(job(UInt32(session), UInt64(number)))) }
        }
        expectEqual(queue.count, PasswordQueue.jobsMax)
        expectEqual(queue.append(job(9, 1))?.message.contains("more than 64 "), true)
        _ = queue.finish()
        expectNil(queue.append(job(9, 1)))
    }

    @Test("a cancelled job is not started, and a running one keeps its slot until it ends")
    func cancelling() {
        var queue = PasswordQueue()
        for number in 1...3 { _ = queue.append(job(1, UInt64(number))) }
        _ = queue.begin()
        queue.cancel(job(1, 1).id)
        queue.cancel(job(1, 2).id)
        expectEqual(queue.count, 2)
        let (second, done) = (queue.begin(), queue.finish())
        expectTrue(second == nil && done == nil)
        let next = queue.begin()
        expectEqual(next?.id, job(1, 3).id)
    }

    @Test("wrong passwords slow down only their own address, and the delay decays")
    func failures() throws {
        var failures = LoginFailures()
        let (one, other) = (SocketAddress.Host.v4(1), SocketAddress.Host.v4(2))
        var now = Instant(nanoseconds: 0)
        for _ in 0..<LoginFailures.freeCount {
            let may = failures.mayTry(one, now: now)
            expectTrue(may)
            failures.note(one, now: now)
        }
        func may(_ host: SocketAddress.Host) -> Bool { failures.mayTry(host, now: now) }
        var (mine, others) = (may(one), may(other))
        expectTrue(!mine && others)
        now = now + LoginFailures.forgivenEvery
        mine = may(one)
        expectTrue(mine)
        failures.note(one, now: now)
        mine = may(one)
        expectTrue(!mine)
        now = now + .seconds(60)
        others = may(other)
        mine = may(one)
        expectTrue(mine && others)
    }
}
