internal import Holdfast

/// Renews a lease by hand, as etcd's clients do, and goes on trying through an outage. Under stress it also lets short leases expire.
package final class LeaseWorkload: Workload {
    /// How long a key may outlast its lease in a healthy cluster.
    private static let latenessMax = Duration.seconds(2)
    private let host: WorkloadHost

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        let short: @Sendable () async throws -> Void = {
            try await worker.takeTurns(every: .milliseconds(100)) { try await self.letExpire(worker) }
        }
        try await together(
            [{ try await self.keepLeases(worker) }] + Array(repeating: short, count: host.stress == nil ? 0 : 8))
    }

    /// Renews a lease a few times, some of them close to its end. Then checks when its key is deleted.
    private func letExpire(_ worker: Worker) async throws {
        var (client, renewed) = (worker.client, host.now)
        let lease = try await client.grantLease(timeToLive: .seconds(1 + worker.draw(below: 3)))
        let key = Key("leased/\(lease.id)")
        do {
            try await client.put(key, "", lease: lease.id)
            for _ in 0..<worker.draw(below: 4) {
                try await worker.pause(upTo: lease.timeToLive * 0.95)
                let sent = host.now
                if host.stress?.bug != .skipsRenewals { _ = try await client.renew(lease.id) }
                renewed = sent
            }
            guard try await waitForEnd(of: lease, key, worker) else { return }
        } catch let error as HoldfastError where error.code == .notFound {
            host.logFailure(error)
        }
        let lasted = host.now - renewed
        if lasted < lease.timeToLive {
            host.violate(.leaseLasts, "a lease of \(lease.timeToLive) ended after \(lasted)")
        }
    }

    /// Returns whether the key was deleted.
    private func waitForEnd(of lease: Lease, _ key: Key, _ worker: Worker) async throws -> Bool {
        // A new leader may give a lease its whole TTL again, so the time counts from the last fault or pause of the cluster.
        var (responsiveSince, responded) = (host.now, host.now)
        while !host.isStopping {
            let sent = host.now
            guard try await worker.client.get(key).content != nil else { return true }
            if host.now - responded > .milliseconds(500) { responsiveSince = host.now }
            responded = host.now
            if let healthy = host.healthyPhase(at: sent),
                sent > max(healthy.lowerBound, responsiveSince) + lease.timeToLive + Self.latenessMax
            {
                host.violate(.leaseEnds, "\(key) still exists long after the end of its lease of \(lease.timeToLive)")
                break
            }
            try await worker.client.clock.sleep(for: .milliseconds(100))
        }
        return false
    }

    private func keepLeases(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .milliseconds(500)) {
            let (timeToLive, sent) = (Duration.seconds([4, 8, 10][worker.draw(below: 3)]), host.now)
            try await keep(try await worker.client.grantLease(timeToLive: timeToLive), sentAt: sent, worker)
        }
    }

    /// Renews the lease, and gives up after half a second, as most clients give up soon. Returns whether it was
    /// renewed.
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
        // Other clients keep trying, and a member holds their renewals until it has a leader.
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
