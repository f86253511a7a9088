package import Holdfast

/// Compacts all but a few revisions, so that the other workloads run into compactions. It also waits at a barrier,
/// because a compaction ends the watch of such a wait.
package final class CompactionWorkload: Workload {
    package static let survivesRecovery = true
    private let host: WorkloadHost
    private let waiting = Guarded(0)

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await together([{ try await self.compact(worker) }, { try await self.wait(worker) }])
    }

    private func compact(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(3)) {
            let revision = try await worker.client.put("compacted", "")
            do throws(HoldfastError) {
                try await worker.root.compact(to: Revision(max(revision.number - Int64(worker.draw(below: 16)), 1)))
            } catch {
                // A restored cluster may not have reached the revision.
                guard error.code == .invalidArgument else { throw error }
            }
            guard worker.draw(below: 4) == 0 else { return }
            let lease = try await worker.client.grantLease(timeToLive: .seconds(4)).id
            try? await worker.client.barrier("barrier").close(lease: lease)
        }
    }

    private func wait(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(1)) {
            waiting.change { $0 += 1 }
            defer { waiting.change { $0 -= 1 } }
            do {
                try await worker.client.barrier("barrier").waitUntilOpen()
            } catch let error as HoldfastError where error.kind == .historyGone {
                host.violate(.goesOn, "a wait at a barrier ended: \(error)")
            }
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        waiting.value == 0 ? nil : (.goesOn, "a client still waits at the barrier")
    }
}
