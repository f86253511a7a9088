internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// Holds locks that have a delay, and names that have a quarantine, until the session ends.
package final class DelayWorkload: Workload {
    private struct Hold {
        var history: Int
        var token: Int64
        /// The last time at which the holder was certain to have the resource.
        var sureAt: Duration
    }

    package static let survivesRecovery = true
    private static let delay = Duration.seconds(30)
    /// A mirror compares the clocks of both sites about once a second.
    private static let tolerance = Duration.seconds(2)

    private let host: WorkloadHost
    private let holds = Guarded<[String: [Hold]]>([:])
    private let (history, lastOwner) = (Guarded(0), Guarded(0))
    /// For each history after a restore or takeover: the history that it was copied from, and up to which revision.
    private let origins = Guarded<[Int: (history: Int, revision: Int64)]>([:])

    package init(_ host: WorkloadHost) { self.host = host }

    package func prepare(_ client: HoldfastClient) async throws {
        var policy = NamePolicy()
        policy.quarantine = Self.delay
        try await retryPreparation { try await client.uniqueNames(in: "robots").define(policy) }
    }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(1)) {
            let name = "\(worker.draw(below: 2) == 0 ? "lock" : "name")-\(worker.draw(below: 12))"
            do {
                try await worker.withSession { [self] session in
                    guard !host.isRecovering, let token = try await take(name, session.lease, worker.client) else {
                        return
                    }
                    try await hold(name, token, session, worker)
                }
            } catch let error as HoldfastError where error.kind == .conflict || error.kind == .notFound {
                host.log("rejected: \(error)")
            }
        }
    }

    private func take(_ name: String, _ lease: LeaseID, _ client: HoldfastClient) async throws -> Int64? {
        guard name.hasPrefix("lock") else {
            let outcome = try await client.uniqueNames(in: "robots").claim(
                name, for: "\(lastOwner.next())", lease: lease)
            return if case .granted(let claim) = outcome { claim.token.number } else { nil }
        }
        var request = AcquireRequest()
        (request.name, request.lease, request.tryOnly) = ("delayed-\(name)", lease.number, true)
        request.delayMilliseconds = UInt64(Self.delay / .milliseconds(1))
        let response: AcquireResponse = try await client.changeWithoutID(.locksAcquire, request)
        return response.token
    }

    private func hold(_ name: String, _ token: Int64, _ session: Session, _ worker: Worker) async throws {
        for earlier in holds.value[name] ?? [] where earlier.token < token && isKept(earlier) {
            guard host.now - earlier.sureAt < Self.delay - Self.tolerance else { continue }
            host.violate(
                .delay, "\(name) was handed on \(host.now - earlier.sureAt) after token \(earlier.token) held it")
        }
        host.log("holds \(name) with token \(token)")
        let history = history.value
        for _ in 0...worker.draw(below: 30) where session.remaining > .zero && !host.isCallerDead && !host.isRecovering
        {
            holds.change { holds in
                holds[name]?.removeAll { $0.token == token && $0.history == history }
                holds[name, default: []].append(Hold(history: history, token: token, sureAt: host.now))
            }
            try await worker.pause(upTo: .milliseconds(500))
        }
    }

    /// Whether the current history contains the hold.
    private func isKept(_ hold: Hold) -> Bool {
        var known = (history: history.value, revision: Int64.max)
        while known.history > hold.history, let origin = origins.value[known.history] { known = origin }
        return known.history == hold.history && hold.token <= known.revision
    }

    package func goOn(with copy: RecoveredCopy?) {
        let next = history.next()
        if let copy, let origin = copy.history { origins.change { $0[next] = (origin, copy.revision.number) } }
    }
}
