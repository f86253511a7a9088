internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// Workloads that run beside each other in all client processes.
package struct WorkloadMix: Sendable {
    /// The name of the workload to which the task belongs; empty for none.
    @TaskLocal package static var current = ""

    private let site: any WorkloadSite
    private let names: [String]
    private let hosts: [WorkloadHost]
    private let workloads: [any Workload]

    package init(of kinds: [WorkloadKind], _ site: any WorkloadSite) {
        (self.site, names) = (site, kinds.map(\.name))
        hosts = kinds.map { WorkloadHost(site, for: $0) }
        workloads = zip(kinds, hosts).map { $0.type.init($1) }
    }

    /// - Parameter names: none for all workloads that can run against real processes.
    package init(named names: [String], forRealProcesses site: any WorkloadSite) {
        let kinds = WorkloadKind.all.filter { !$0.isSimulatedOnly && !$0.type.needsAuthentication }
        self.init(of: kinds.filter { names.isEmpty || names.contains($0.name) }, site)
    }

    package func prepare(_ client: HoldfastClient) async throws {
        for (workload, host) in zip(workloads, hosts) {
            do { try await workload.prepare(client) } catch  where !host.isChecked { host.logFailure(error) }
        }
    }

    /// The program of one client process. It runs until it is cancelled.
    package func work(as name: String, _ client: HoldfastClient) async throws {
        guard let user = site.restrictedUser else { return try await work(as: name, client, root: client) }
        var configuration = client.configuration
        configuration.user = user
        try await HoldfastClient.connected(with: configuration) { try await work(as: name, $0, root: client) }
    }

    private func work(as name: String, _ client: HoldfastClient, root: HoldfastClient) async throws {
        try await together(
            workloads.indices.map { place in
                let (workload, host, kind) = (workloads[place], hosts[place], names[place])
                let own = type(of: workload).needsRoot ? root : client
                let worker = Worker(name, own, root: root, seed: UInt64(host.choose(below: .max)), host: host)
                return { try await Self.$current.withValue(kind) { try await Self.keepRunning(workload, worker) } }
            })
    }

    /// Runs a workload. One whose guarantees no longer apply may fail with any error, and is then restarted.
    private static func keepRunning(_ workload: any Workload, _ worker: Worker) async throws {
        while true {
            do {
                return try await workload.work(worker)
            } catch  where !worker.host.isChecked && !Task.isCancelled {
                worker.host.logFailure(error)
                try await worker.client.clock.sleep(for: .seconds(1))
            }
        }
    }

    /// Waits until the clients have finished their work. It is a violation if they take longer than this.
    package func finish(within time: Duration, _ client: HoldfastClient) async throws {
        let (end, stopped) = (site.now + time, site.now + .seconds(12))
        for (workload, host) in zip(workloads, hosts) where host.isChecked {
            while try await isWaiting(for: workload, by: end, time, client) {
                if site.now > stopped { await finishRecovery(client) }
                try await client.clock.sleep(for: .milliseconds(500))
            }
        }
    }

    /// One lease with a TTL of minutes makes the wait after a restore last that long. So an operator ends the wait once
    /// all workers must have stopped.
    private func finishRecovery(_ client: HoldfastClient) async {
        guard let listing: LockListing = try? await client.ask(.inspectLocks, InspectRequest()),
            listing.recoveryMilliseconds > 0
        else { return }
        _ = try? await client.change(.locksFinishRecovery, FinishRecoveryRequest())
    }

    private func isWaiting(for workload: any Workload, by end: Duration, _ time: Duration, _ client: HoldfastClient)
        async throws -> Bool
    {
        var isLate: Bool { site.now > workload.settlesSince.map { $0 + time } ?? end }
        do {
            guard let (promise, finding) = try await workload.unfinished(client) else { return false }
            guard isLate else { return true }
            site.violate(promise, "\(time) after the faults: \(finding)")
            return false
        } catch let error as HoldfastError where error.isExplainedByFaults && !isLate {
            site.logFailure(error)
            return true
        }
    }

    package func check(_ copy: RecoveredCopy) { for workload in workloads { workload.check(copy) } }

    package func goOn(with copy: RecoveredCopy?) { for workload in workloads { workload.goOn(with: copy) } }
}
