internal import Holdfast

/// Renews a lease by hand, as etcd's clients do, and goes on trying through an outage.
package final class LeaseWorkload: Workload {
    private let host: WorkloadHost

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .milliseconds(500)) {
            let (timeToLive, sent) = (Duration.seconds([4, 8, 10][worker.draw(below: 3)]), host.now)
            try await keep(try await worker.client.grantLease(timeToLive: timeToLive), sentAt: sent, worker)
        }
    }

    /// Gives up soon, as most clients do. Returns whether the lease was renewed.
    private func renew(_ lease: Lease, _ worker: Worker) async throws -> Bool {
        try await withThrowingTaskGroup(of: Bool.self) { race in
            race.addTask { try await worker.client.renew(lease.id) > .zero }
            race.addTask {
                try await worker.client.clock.sleep(for: .milliseconds(500))
                return false
            }
            defer { race.cancelAll() }
            return try await race.next() == true
        }
    }

    private func keep(_ lease: Lease, sentAt: Duration, _ worker: Worker) async throws {
        var renewed = (sentAt: sentAt, withoutQuorum: host.timeWithoutQuorum)
        // The others keep trying, and a member holds their renewals until it has a leader.
        let waitsForCluster = worker.draw(below: 2) == 0
        while !host.isStopping {
            try await worker.pause(upTo: lease.timeToLive / 4)
            let sent = host.now
            do {
                guard try await renew(lease, worker) else {
                    while waitsForCluster, (try? await worker.client.get("any")) == nil {
                        try await worker.pause(upTo: .milliseconds(200))
                    }
                    continue
                }
                renewed = (sent, host.timeWithoutQuorum)
                host.log("renewed lease \(lease.id)")
            } catch let error as HoldfastError {
                guard error.code == .notFound else { if error.isExplainedByFaults { continue } else { throw error } }
                let (lasted, outage) = (host.now - renewed.sentAt, host.timeWithoutQuorum - renewed.withoutQuorum)
                // Clocks may be a percent fast.
                guard lasted - outage < lease.timeToLive * 0.98 else { return }
                return host.violate(
                    lasted < lease.timeToLive * 0.98 ? .leaseLasts : .outageDoesNotCount,
                    "a lease of \(lease.timeToLive) ended after \(lasted), of which \(outage) had no quorum")
            }
        }
    }
}
