package import Holdfast
internal import HoldfastAPI

/// A tenant with a quota of two keys replaces the items of a queue, and leaves their marks behind. Marks are exempt
/// from quotas, but must not grow without limit.
///
/// A second tenant uses all registries, while its quota changes. The model of the history checks what that quota counts
/// and rejects.
package final class TenantWorkload: Workload {
    private static let keysMax = 2
    /// An item and its marks.
    private static let keysPerItem = 3
    package static let needsRoot = true
    private let host: WorkloadHost
    private let lastItem = Guarded(0)

    package init(_ host: WorkloadHost) { self.host = host }

    package func prepare(_ client: HoldfastClient) async throws {
        var quota = TenantQuota()
        (quota.prefix, quota.keys) = (Array("tenant/".utf8), UInt64(Self.keysMax))
        _ = try await client.change(.quotasSet, quota)
        var policy = NamePolicy()
        policy.quarantine = .seconds(2)
        try await retryPreparation { try await client.uniqueNames(in: "acme").define(policy) }
    }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await self.replaceItems(worker) },
            {
                try await worker.takeTurns(every: .milliseconds(500), expecting: [.notFound, .conflict]) {
                    try await self.useRegistries(worker)
                }
            },
        ])
    }

    private func useRegistries(_ worker: Worker) async throws {
        let (client, name) = (worker.client, "acme/\(worker.draw(below: 2))")
        let (names, value) = (client.uniqueNames(in: "acme"), "\(worker.draw(below: 4))")
        let data = Value(String(repeating: ".", count: worker.pick([0, 20, 200])))
        switch worker.draw(below: 14) {
        case 0, 1:
            var quota = TenantQuota()
            quota.prefix = Array(worker.pick(["acme/", "acme/", "acme", "acme/0"]).utf8)
            (quota.keys, quota.bytes) = worker.pick([(0, 0), (0, 0), (4, 0), (12, 0), (0, 900), (20, 1_500)])
            _ = try await client.change(.quotasSet, quota)
        case 2: try await client.topic(name).configure(keeping: .init(messages: worker.pick([2, 50])))
        case 3, 4: try await client.topic(name).publish(Array(repeating: data, count: worker.pick([1, 3])))
        case 5: try await client.topic(name).commit(try await client.topic(name).publish(data), of: value)
        case 6: try await client.topic(name).delete()
        case 7, 8: _ = try await names.claim(value, for: "owner", lasting: worker.pick([nil, nil, .seconds(3)]))
        case 9, 10: try await names.release(value, of: "owner")
        case 11:
            var request = AcquireRequest()
            request.name = worker.pick([name, "holdfast/consumers/\(name)/reader", "holdfast/queues/\(name)"])
            request.lease = try await client.grantLease(timeToLive: .seconds(2)).id.number
            _ = try await client.change(.locksAcquire, request)
        case 12:
            let group = client.partitions(of: worker.pick(["acme", "acme-2"]))
            if try await !group.createIfMissing(partitions: 2) { try await group.remove() }
        default: try await client.put(Key(name), data)
        }
    }

    private func replaceItems(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(1), expecting: [.limit]) { [self] in
            let client = worker.client
            let keys = try await client.list(.prefix("tenant/"), withValues: false).content.map(\.key)
            if keys.count > Self.keysMax * Self.keysPerItem {
                host.violate(.quotaCount, "a tenant with a quota of \(Self.keysMax) keys has \(keys.count)")
            }
            if worker.happens(oneIn: 12) { return _ = try await client.delete(.prefix("tenant/")) }
            let old = keys.filter { $0.bytes.starts(with: "tenant/q/".utf8) }.first
            let next = Key("tenant/q/\(1_000_000_000_000_000 + lastItem.next())")
            _ = try await client.transaction {
                $0.then {
                    if let old {
                        let id = String(decoding: old.bytes.dropFirst("tenant/q/".utf8.count), as: UTF8.self)
                        for part in ["taken", "attempts"] { $0.put(Key("tenant/q.\(part)/\(id)"), "") }
                        $0.delete(.key(old))
                    }
                    $0.put(next, "")
                }
            }
        }
    }
}
