package import Holdfast
internal import HoldfastAPI

/// A tenant with a quota of two keys replaces the items of a queue, and leaves their marks behind. Marks pass a quota, but must not grow without a bound.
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
    }

    package func work(_ worker: Worker) async throws {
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
