internal import Holdfast

/// Keeps short sessions through one member, so that the client cannot turn to another one when a renewal is slow.
package final class SessionWorkload: Workload {
    private let host: WorkloadHost

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        var configuration = try HoldfastClient.Configuration(endpoints: [
            worker.pick(worker.client.configuration.endpoints)
        ])
        configuration.user = worker.client.configuration.user
        try await HoldfastClient.connected(with: configuration) { client in
            try await worker.takeTurns(every: .milliseconds(100)) { try await keepSession(client) }
        }
    }

    private func keepSession(_ client: HoldfastClient) async throws {
        let (began, pauses, hasBegun) = (host.now, host.pausesOfCaller, Guarded(false))
        do {
            try await client.withSession(timeToLive: .seconds(3)) { _ in
                hasBegun.change { $0 = true }
                try await client.clock.sleep(for: .seconds(4))
                hasBegun.change { $0 = false }
            }
        } catch {
            guard hasBegun.value, host.calmSince.map({ $0 + .seconds(2) < began }) == true,
                host.pausesOfCaller == pauses,
                !host.hasTinyStore, !Task.isCancelled, !host.isCallerDead
            else { throw error }
            host.violate(.leaseLasts, "a session has ended without a fault: \(error)")
        }
    }
}
