internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// Takes two locks in turn, of which an operator releases some, and a third one at the same instants as other clients.
package final class LockWorkload: Workload {
    package static let survivesRecovery = true
    private let holders: Holders
    /// When a holder of the third lock last began or ended.
    private let lastUse = Guarded(Duration.zero)
    private static let handOverMax = Duration.seconds(3)

    package init(_ host: WorkloadHost) { holders = Holders(host) }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await self.lock(worker) }, { try await self.release(worker) }, { try await self.lockOnBeat(worker) },
        ])
    }

    private func lockOnBeat(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(1)) {
            try await worker.withSession { [self] session in
                try await worker.waitForBeat()
                let askedAt = worker.host.now
                try await hold("lock-2", in: session, worker) {
                    checkHandedOn(freeSince: max(askedAt, lastUse.value), worker)
                    lastUse.change { $0 = worker.host.now }
                    defer { lastUse.change { $0 = worker.host.now } }
                    try await worker.waitForBeat()
                    // Some holders write once more, so that others begin to wait one log entry before the release.
                    if worker.draw(below: 2) == 0 { try await worker.client.put("beat", "") }
                }
            }
        }
    }

    /// The call succeeds exactly if the session is valid when `body` returns, whatever happens to the release.
    private func hold(_ name: String, in session: Session, _ worker: Worker, _ body: () async throws -> Void)
        async throws
    {
        var (left, pauses) = (Duration.zero, worker.host.pausesOfCaller)
        do {
            try await session.withLock(name) { _ in
                try await body()
                (left, pauses) = (session.remaining, worker.host.pausesOfCaller)
                // The lock's entry may be gone, as after a restore.
                try Task.checkCancellation()
            }
        } catch let error as HoldfastError {
            guard left > .milliseconds(500), pauses == worker.host.pausesOfCaller, !worker.host.isCallerDead,
                error.cause == .unconfirmedLease
            else { throw error }
            return worker.host.violate(.goesOn, "the release of \(name) has failed finished work: \(error)")
        }
        if left == .zero { worker.host.violate(.oneHolder, "work under \(name) has succeeded without its session") }
    }

    /// Without faults, a waiter gets a free lock at once. The sessions of dead clients have ended after eight seconds.
    private func checkHandedOn(freeSince: Duration, _ worker: Worker) {
        let waited = worker.host.now - freeSince
        guard waited > Self.handOverMax, let calm = worker.host.calmSince, calm + .seconds(8) < freeSince else {
            return
        }
        worker.host.violate(.goesOn, "\(worker.name) waited \(waited) for a lock that was free")
    }

    private func release(_ worker: Worker) async throws {
        try await holders.evictNowAndThen(worker) {
            var request = PlaceRequest()
            request.name = "lock-\(worker.draw(below: 2))"
            guard let holder = try await worker.client.lockStatus(request.name).holders.first else { return }
            request.token = holder.token
            try await holders.evict(holder.token) {
                _ = try await worker.client.changeWithoutID(.locksRelease, request)
            }
        }
    }

    private func lock(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .milliseconds(500)) {
            let name = "lock-\(worker.draw(below: 2))"
            let limit: Duration? = worker.draw(below: 2) == 0 ? nil : .seconds(1)
            try await worker.withSession { [holders] session in
                try await session.withLock(name, waitAtMost: limit) { lock in
                    try await holders.hold(name, lock.token, in: session, steps: worker.draw(below: 3), worker)
                }
            }
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        for name in ["lock-0", "lock-1", "lock-2"] where try await !client.lockStatus(name).holders.isEmpty {
            return (.goesOn, "\(name) is still held")
        }
        return holders.unfinished
    }
}
