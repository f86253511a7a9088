internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// V13: one session makes many calls that return, throw, time out or are cancelled. After each, its lease has no key, and the client no stream.
final class LeftoverWorkload: ModelWorkload {
    private struct BodyFailure: Error {}

    /// How long without faults the client gets to clean up: it retries a release, whose entry may be in flight.
    private static let cleaningTime = Duration.seconds(5)
    private let host: WorkloadHost
    private let lastName = Guarded(0)

    init(_ host: WorkloadHost) { self.host = host }

    func prepare(_ client: HoldfastClient) async throws {
        try await client.partitions(of: "leftovers").configure(partitions: 2)
    }

    func work(_ worker: Worker) async throws {
        // With a short timeout, cleanups fail in outages that the session survives.
        var configuration = worker.client.configuration
        configuration.requestTimeout = worker.pick([.milliseconds(300), .seconds(1), configuration.requestTimeout])
        try await HoldfastClient.connected(with: configuration) { client in
            try await worker.makeCalls(every: .milliseconds(200)) {
                var lease: Int64 = 0
                do {
                    try await client.withSession(timeToLive: worker.pick([.seconds(7), .seconds(7), .seconds(20)])) {
                        [self] session in
                        lease = session.lease.number
                        try await makeCalls(in: session, worker)
                    }
                } catch let error as HoldfastError where error.code == .sessionExpired {
                    try await checkRevoked(MVCC.LeaseID(lease), worker)
                }
            }
        }
    }

    private func makeCalls(in session: Session, _ worker: Worker) async throws {
        while !host.isStopping {
            let (name, kind) = ("leftover-\(lastName.next())-", worker.draw(below: 12))
            do {
                try await worker.runShift(upTo: worker.pick([.milliseconds(3), .milliseconds(30), .seconds(1)])) {
                    try await self.call(kind, named: name, in: session, worker)
                }
            } catch {
                host.logFailure(error)
            }
            try await check(after: "call \(kind)", named: name, session, worker)
            try await worker.pause(upTo: .milliseconds(600))
        }
    }

    /// No lease expires during an outage. So the client must revoke the lease of a lost session as soon as it can write
    /// again.
    private func checkRevoked(_ lease: MVCC.LeaseID, _ worker: Worker) async throws {
        while (try? await worker.client.put("leftover", "")) == nil {
            try await worker.client.clock.sleep(for: .milliseconds(200))
        }
        let (began, window) = (host.now, worker.beginWindow())
        try await worker.client.clock.sleep(for: .seconds(3))
        guard let calm = host.calmSince, calm <= began else { return }
        worker.expect(.leftBehind, in: window, "the lease of a lost session of \(worker.name) is not revoked") { _ in
            window.lacks(lease)
        }
    }

    /// Makes one call. All clients compete for the same locks and elections; streams use separate names.
    private func call(_ kind: Int, named name: String, in session: Session, _ worker: Worker) async throws {
        let (client, limit) = (worker.client, worker.pick([Duration.zero, .milliseconds(20), .milliseconds(300)]))
        let body: @Sendable () async throws -> Void = {
            try await worker.pause(upTo: .milliseconds(400))
            if worker.happens(oneIn: 3) { throw BodyFailure() }
        }
        switch kind {
        case 0: try await session.withLock("leftover", worker.pick([.exclusive, .shared])) { _ in try await body() }
        case 1: try await session.withLock("leftover", timeout: limit) { _ in try await body() }
        case 2: _ = try await session.tryLock("leftover") { _ in try await body() }
        case 3: try await session.withLocks(["leftover", "leftover-b"], timeout: limit) { _ in try await body() }
        case 4:
            try await session.withKeyLock("leftover-key", waitAtMost: worker.pick([nil, limit])) { _, _ in
                try await body()
            }
        case 5: try await session.withLeadership(of: "leftover-election", announcing: "") { _ in try await body() }
        case 6: try await client.withWatch(of: .key(Key(name))) { _ in try await body() }
        case 7: try await session.withDoubleBarrier(count: worker.pick([1, 2]), at: Key(name), body)
        case 8:
            try await session.withPartitions(of: client.partitions(of: "leftovers"), as: PartitionMember(worker.name)) {
                _ in try await body()
            }
        case 9:
            try await client.queue("leftover-queue").put("")
            _ = try await client.queue("leftover-queue").workOnce(in: session) { _ in try await body() }
        case 10: try await client.withCache(of: .prefix(Key(name))) { _ in try await body() }
        default:
            try await client.topic("leftovers").createIfMissing()
            try await client.topic("leftovers").withMessages(from: .consumer(name)) { _ in try await body() }
        }
    }

    private func check(after call: String, named name: String, _ session: Session, _ worker: Worker) async throws {
        let ended = host.now
        while true {
            try Task.checkCancellation()
            guard let keys = worker.beginWindow().history?.keys else { return }
            let left = keys.everything(at: keys.last).filter { $0.lease.rawValue == session.lease.number }.map(
                \.key.text)
            let streams = ResponseChecker.current.count([.watch, .topicsSubscribe], mentioning: name)
            if left.isEmpty, streams == 0 { return host.log("\(call) has left nothing") }
            if let calm = host.calmSince, max(calm, ended) + Self.cleaningTime < host.now,
                session.remaining > session.timeToLive / 2
            {
                return host.violate(
                    .leftBehind,
                    "\(call) of \(worker.name), which ended at \(ended), has left \(left) and \(streams) streams")
            }
            try await worker.client.clock.sleep(for: .milliseconds(100))
        }
    }
}
