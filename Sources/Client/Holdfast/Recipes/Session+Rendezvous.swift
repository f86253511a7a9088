internal import EtcdAPI

extension Session {
    /// Starts and ends work together with other sessions: `body` runs when `count` sessions have arrived,
    /// and the call returns when all of them have finished.
    ///
    /// A session that expires counts as finished. A client that arrives again with a new session counts twice until the cluster has ended the old
    /// one.
    ///
    /// - Parameter name: the same for all participants. Use each name only once. The key `NAME/start` is not deleted, because a late or
    ///   restarted participant would then wait forever. Delete it yourself once all participants have ended.
    @discardableResult
    public func withDoubleBarrier<Result>(
        count: Int, at name: Key, isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Result
    ) async throws -> Result {
        try await whileAlive { try await passDoubleBarrier(count: count, at: name, body) }
    }

    private func passDoubleBarrier<Result>(
        count: Int, at name: Key, isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Result
    ) async throws -> Result {
        func key(_ rest: String) -> Key { Key(name.bytes + "/\(rest)".utf8) }
        let (all, start, places) = (KeyRange.prefix(key("")), key("start"), key("places/"))
        let place = key("places/\(lease)")
        // Other keys below the name belong to barriers whose names begin with this one.
        func isPlace(_ found: KeyValue) -> Bool {
            found.lease.map { key("places/\($0)") } == found.key
        }
        let arrived = try await attach(place, "")
        var hasFinished = false
        do {
            // The first session that sees all participants creates the key `start`, which stays when some of them have left.
            // One request reads both the participants and this key. With two requests, the key could be created and its creators leave in between.
            while true {
                let present = try await client.list(all)
                if present.content.contains(where: { $0.key == start }) { break }
                if present.content.count(where: isPlace) >= count {
                    try await client.put(start, "")
                    break
                }
                try await client.waitForChange(of: all, after: present.revision)
            }
            let result = try await body()
            hasFinished = true
            _ = try await client.write(.kvTxn, deletion(of: place, created: arrived))
            while let other = try await client.list(.prefix(places)).content.last(where: isPlace) {
                try await client.waitForEnd(of: other.key)
            }
            forget(place)
            return result
        } catch {
            await giveUp(place, created: arrived)
            guard hasFinished, var failure = error as? HoldfastError else { throw error }
            // The work is done, so the error must not suggest that a retry is safe.
            failure.outcome = .unknown
            throw failure
        }
    }
}
