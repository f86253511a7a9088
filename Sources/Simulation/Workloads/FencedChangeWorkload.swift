internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// Changes roles, users, quotas, namespaces and members under a lock, and again with its token during the release and after it.
package final class FencedChangeWorkload: Workload {
    package static let needsRoot = true
    private let host: WorkloadHost
    private let lastName = Guarded(0)

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(1)) {
            let (kind, name) = (worker.draw(below: 5), "fenced-\(lastName.next())")
            try await worker.withSession { [self] session in
                let (tokens, releasing) = AsyncStream.makeStream(of: FencingToken.self)
                async let _ = race(kind, named: "\(name)-racing", with: tokens, worker.client)
                let token = try await session.withLock(name) { lock in
                    try await change(kind, named: name, worker.client)
                    releasing.yield(lock.token)
                    try await worker.client.clock.sleep(for: .microseconds(worker.draw(below: 5_000)))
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

    /// Sends a change while its lock is being released. The model checks the change's entry.
    private func race(_ kind: Int, named name: String, with tokens: AsyncStream<FencingToken>, _ client: HoldfastClient)
        async
    {
        for await token in tokens {
            try? await withFencingTokens([token]) { try await change(kind, named: name, client) }
        }
    }

    private func change(_ kind: Int, named name: String, _ client: HoldfastClient) async throws {
        switch kind {
        case 0: try await client.users.addRole(name)
        case 1: try await client.users.add(name, password: "secret")
        case 2: try await client.uniqueNames(in: name).define()
        case 3:
            guard let member = try await client.ask(.memberList, MemberListRequest(linearizable: true)).members.first
            else { throw CancellationError() }
            _ = try await client.change(.memberUpdate, MemberUpdateRequest(id: member.id, peerURLs: member.peerURLs))
        default:
            var quota = TenantQuota()
            (quota.prefix, quota.keys) = (Array("fenced/".utf8), 1_000)
            _ = try await client.change(.quotasSet, quota)
        }
    }
}
