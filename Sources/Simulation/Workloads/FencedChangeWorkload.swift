internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// Changes roles, users, quotas and namespaces under a lock, and again with its token after the release, beside valid ones.
package final class FencedChangeWorkload: Workload {
    package static let needsRoot = true
    private let host: WorkloadHost
    private let lastName = Guarded(0)

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(1)) {
            let (kind, name) = (worker.draw(below: 4), "fenced-\(lastName.next())")
            try await worker.withSession { [self] session in
                let token = try await session.withLock(name) { lock in
                    try await change(kind, named: name, worker.client)
                    return lock.token
                }
                // The release may have failed, and then the lock lasts as long as the session.
                guard try await worker.client.lockStatus(name).holders.isEmpty else { return }
                do {
                    try await session.withLock("\(name)-other") { other in
                        try await withFencingTokens(worker.pick([[token], [token, other.token]])) {
                            try await change(kind, named: "\(name)-late", worker.client)
                        }
                    }
                    host.violate(.fencing, "change \(kind) was applied with \(token), after its release")
                } catch let error as HoldfastError where error.code == .staleToken {
                    host.log("rejected: \(error)")
                }
            }
        }
    }

    private func change(_ kind: Int, named name: String, _ client: HoldfastClient) async throws {
        switch kind {
        case 0: try await client.users.addRole(name)
        case 1: try await client.users.add(name, password: "secret")
        case 2: try await client.uniqueNames(in: name).define()
        default:
            var quota = TenantQuota()
            (quota.prefix, quota.keys) = (Array("fenced/".utf8), 1_000)
            _ = try await client.change(.quotasSet, quota)
        }
    }
}
