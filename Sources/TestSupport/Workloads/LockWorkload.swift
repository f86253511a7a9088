internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// Takes two locks in turn, of which an operator releases some, and a third one at the same instants as other clients.
package final class LockWorkload: Workload {
    package static let survivesRecovery = true
    private let holders: Holders
    /// How many clients ask for the third lock or have it, how many bodies run, and when one last began or ended.
    private let third = Guarded((clients: 0, bodies: 0, lastUse: Duration.zero))
    private static let handOverMax = Duration.seconds(3)

    package init(_ host: any WorkloadHost) { holders = Holders(host) }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await self.lock(worker) }, { try await self.release(worker) }, { try await self.lockOnBeat(worker) },
        ])
    }

    private func lockOnBeat(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(1)) {
            try await worker.withSession { [self] session in
                // A further request would wake a waiter that was overlooked.
                repeat { try await worker.waitForBeat() } while isHandOverLate(at: worker.host.now)
                let askedAt = worker.host.now
                third.change { $0.clients += 1 }
                defer { third.change { $0.clients -= 1 } }
                try await session.withLock("lock-2") { _ in
                    checkHandedOn(freeSince: max(askedAt, third.value.lastUse), worker)
                    third.change { ($0.bodies, $0.lastUse) = ($0.bodies + 1, worker.host.now) }
                    defer { third.change { ($0.bodies, $0.lastUse) = ($0.bodies - 1, worker.host.now) } }
                    try await worker.waitForBeat()
                }
            }
        }
    }

    private func isHandOverLate(at now: Duration) -> Bool {
        let (clients, bodies, lastUse) = third.value
        return clients > 0 && bodies == 0
            && (Duration.milliseconds(250)...Self.handOverMax + .seconds(1)).contains(now - lastUse)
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
                let _: PlaceResponse = try await worker.client.change(.locksRelease, request)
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
