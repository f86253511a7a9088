import Coordination
import Determinism
import MVCC
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct RenewalQueueTests {
    private typealias Queue = RenewalQueue<Int, String>

    /// Adds a keepalive, and returns the batch that begins at that time.
    private func renew(_ queue: inout Queue, atMilliseconds time: Int) -> Queue.Batch? {
        let now = Instant(nanoseconds: 0) + .milliseconds(1_000 + time)
        _ = queue.append(Queue.Renewal(requester: time, lease: LeaseID(1)), timeToLive: nil, now: now)
        return queue.begin(now: now, timeLimit: .seconds(7))
    }

    @Test func `a slow batch holds up the next one only briefly, and responses keep their order`() throws {
        var queue = Queue()
        let first = try #require(renew(&queue, atMilliseconds: 0))
        expectNil(renew(&queue, atMilliseconds: 199))
        let second = try #require(renew(&queue, atMilliseconds: 200))
        expectEqual(second.results.map(\.requester), [199, 200])
        expectEqual(queue.finish(second, with: "second").map(\.ending), [])
        expectEqual(queue.finish(first, with: "first").map(\.ending), ["first", "second"])
    }

    @Test func `the number of batches in progress is limited`() {
        var queue = Queue()
        let batches = (0..<20).compactMap { renew(&queue, atMilliseconds: $0 * 200) }
        expectEqual(batches.count, Queue.underwayMax)
        expectNil(queue.nextDue)
        _ = queue.finish(batches[0], with: "done")
        expectEqual(renew(&queue, atMilliseconds: 4_000)?.results.count, 21 - Queue.underwayMax)
    }
}
