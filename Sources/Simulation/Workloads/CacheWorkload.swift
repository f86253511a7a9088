package import Holdfast

/// Service discovery below a prefix: each process registers itself, and keeps a cache of all registrations and some settings.
package final class CacheWorkload: Workload {
    private let host: WorkloadHost
    private let lastNumber = Guarded(0)
    /// The caches of the processes that run.
    private let caches = Guarded<[Int: (name: String, cache: KeyCache)]>([:])
    private let writes = Guarded<[(at: Duration, revision: Revision)]>([])

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        let (client, period) = (worker.client.withPrefix("app/"), host.period(usually: .seconds(1)))
        try await together([
            { try await worker.takeTurns(every: period) { try await self.change(client, worker) } },
            {
                try await worker.keep("a registration") {
                    try await client.withRegistration(of: Key(worker.name), as: "up", timeToLive: worker.timeToLive) {
                        try await client.withCache(of: .all, savedIn: self.host.hasFiles ? "/cache" : nil) {
                            try await self.use($0, client, worker)
                        }
                    }
                }
            },
        ])
    }

    private func change(_ client: HoldfastClient, _ worker: Worker) async throws {
        let key = Key("settings/\(worker.draw(below: 4))")
        switch worker.draw(below: 11) {
        case 0: try await client.delete(.key(key))
        case 1: try await client.delete(.key(Key(worker.name)))
        case 2..<5: try await replaceRelease(client, worker)
        default:
            let revision = try await client.put(key, Value("\(lastNumber.next())"))
            writes.change { $0.append((host.now, revision)) }
        }
    }

    /// Deletes keys for good, and compacts soon after. A cache that has not received the deletion by then must read all
    /// keys again.
    private func replaceRelease(_ client: HoldfastClient, _ worker: Worker) async throws {
        let deleted = try await client.delete(.prefix("releases/"))
        let revision = try await client.put(Key("releases/\(lastNumber.next())"), "")
        try await client.clock.sleep(for: .milliseconds(100))
        guard host.allowsCompaction, caches.value.values.contains(where: { $0.cache.revision < deleted.revision })
        else {
            return
        }
        do throws(HoldfastError) {
            try await worker.root.compact(to: revision)
        } catch {
            // A restored cluster may not have reached the revision.
            guard error.code == .invalidArgument else { throw error }
        }
    }

    private func use(_ cache: KeyCache, _ client: HoldfastClient, _ worker: Worker) async throws {
        let number = lastNumber.next()
        caches.change { $0[number] = (worker.name, cache) }
        defer { caches.change { $0[number] = nil } }
        var earlier = cache.revision
        try await worker.takeTurns(every: host.period(usually: .seconds(1))) {
            let checkedAt = host.now - cache.age
            let (revision, keys) = (cache.revision, cache.all)
            if revision < earlier { host.violate(.derivedState, "a cache has revision \(revision) after \(earlier)") }
            earlier = revision
            if let write = writes.value.last(where: { $0.at < checkedAt }), write.revision > revision {
                host.violate(.derivedState, "a cache lacks revision \(write.revision), which is older than its age")
            }
            guard cache.revision == revision else { return }
            if try await client.list(.all, at: revision).content != keys {
                host.violate(.derivedState, "a cache differs from the store at its revision \(revision)")
            }
            host.log("compared its cache at revision \(revision)")
        }
        while true { try await client.clock.sleep(for: .seconds(1_000)) }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let keys = try await client.withPrefix("app/").list(.all).content
        for (_, (name, cache)) in caches.value.sorted(by: { $0.key < $1.key }) {
            if !keys.contains(where: { $0.key == Key(name) }) { return (.goesOn, "\(name) is not registered") }
            if cache.all != keys { return (.derivedState, "the cache of \(name) has not caught up") }
        }
        return nil
    }
}
