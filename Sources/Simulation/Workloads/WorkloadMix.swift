package import Holdfast

/// Workloads that run beside each other in all client processes.
package struct WorkloadMix: Sendable {
    /// All but the journal and the sequences, which are for runs that lose their cluster, and those for unequal limits, listings and fenced changes.
    package static let kinds: [any Workload.Type] = [
        RegisterWorkload.self, LockWorkload.self, ElectionWorkload.self, PartitionWorkload.self, QueueWorkload.self,
        BankWorkload.self, TopicWorkload.self, NameWorkload.self, RequestIDWorkload.self, PermissionWorkload.self,
        LeaseWorkload.self, DelayWorkload.self, FeedWorkload.self, AuditWorkload.self, CompactionWorkload.self,
        ProgramWorkload.self, SharedLockWorkload.self, CacheWorkload.self, RecipeWorkload.self,
        ConsumerGroupWorkload.self, RenameWorkload.self, RevocationWorkload.self, TableWorkload.self,
    ]

    /// These make few requests, and can run beside any number of others.
    package static let lightKinds: [any Workload.Type] = [
        ComparisonWorkload.self, RemovalWorkload.self, InspectionWorkload.self,
    ]

    /// These change their settings while they run, and so wait for their feature level.
    package static let registryKinds: [any Workload.Type] = [SpellingWorkload.self, LoadWorkload.self]

    private let host: any WorkloadHost
    private let workloads: [any Workload]

    package init(of kinds: [any Workload.Type], _ host: any WorkloadHost) {
        (self.host, workloads) = (host, kinds.map { $0.init(host) })
    }

    /// Those that leave the data readable for a checker from outside, and need no simulated program.
    package init(forRealProcesses host: any WorkloadHost) {
        self.init(
            of: (Self.kinds + Self.lightKinds).filter {
                !$0.needsAuthentication && $0 != CompactionWorkload.self && $0 != ProgramWorkload.self
            }, host)
    }

    package func prepare(_ client: HoldfastClient) async throws {
        for workload in workloads { try await workload.prepare(client) }
    }

    /// The program of one client process. It runs until it is cancelled.
    package func work(as name: String, _ client: HoldfastClient) async throws {
        try await together(
            workloads.map { workload in
                let worker = Worker(name, client, seed: UInt64(host.choose(below: .max)), host: host)
                return { try await workload.work(worker) }
            })
    }

    /// Waits until the clients have finished their work. It is a violation if they take longer than this.
    package func finish(within time: Duration, _ client: HoldfastClient) async throws {
        let end = host.now + time
        for workload in workloads {
            while try await isWaiting(for: workload, by: end, time, client) {
                try await client.clock.sleep(for: .milliseconds(500))
            }
        }
    }

    private func isWaiting(for workload: any Workload, by end: Duration, _ time: Duration, _ client: HoldfastClient)
        async throws -> Bool
    {
        do {
            guard let (promise, finding) = try await workload.unfinished(client) else { return false }
            guard host.now > end else { return true }
            host.violate(promise, "\(time) after the faults: \(finding)")
            return false
        } catch let error as HoldfastError where error.isExplainedByFaults && host.now < end {
            host.logFailure(error)
            return true
        }
    }

    package func check(_ copy: RecoveredCopy) { for workload in workloads { workload.check(copy) } }

    package func goOn(with copy: RecoveredCopy?) { for workload in workloads { workload.goOn(with: copy) } }
}
