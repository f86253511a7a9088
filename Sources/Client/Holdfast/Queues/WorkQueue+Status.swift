internal import EtcdAPI

extension WorkQueue {
    /// Counts the items at one revision. It reads all their keys.
    ///
    /// If a compaction passes that revision meanwhile, the rest of a large queue is counted as it is then. Each item still counts once.
    public func status() async throws(HoldfastError) -> QueueStatus {
        try checkName()
        let prefixes = [items, taken, failed, failedInPlace]
        var (status, start, revision) = (QueueStatus(waiting: 0, taken: 0, failed: 0), [UInt8](), Int64(0))
        while true {
            let page: Read<[RangeResponse]>
            do {
                page = try await read(prefixes.map { request(for: $0, from: start, at: revision) })
            } catch {
                guard error.code == .compacted, revision > 0 else { throw error }
                revision = 0
                continue
            }
            if revision == 0 { revision = page.revision.number }
            // A page has the same IDs of all four prefixes, so it ends with the shortest of those that have more.
            let end = zip(prefixes, page.content).compactMap { prefix, range in
                range.more ? range.kvs.last.map { Self.successor(of: $0.key.dropFirst(prefix.bytes.count)) } : nil
            }.min { $0.lexicographicallyPrecedes($1) }
            let ids = zip(prefixes, page.content).map { prefix, range in
                let ids = range.kvs.compactMap { Self.id(of: KeyValue($0), below: prefix) }
                return ids.filter { id in end.map(id.lexicographicallyPrecedes) ?? true }
            }
            let (all, moved, inPlace) = (ids[0], ids[2], ids[3])
            // The mark of a deleted item does not count.
            let busy = Set(ids[1]).intersection(all)
            status.waiting += all.count - busy.count
            status.taken += busy.subtracting(inPlace).count
            status.failed += moved.count + inPlace.count
            guard let end else { return status }
            start = end
        }
    }

    private func request(for prefix: Key, from id: [UInt8], at revision: Int64) -> RangeRequest {
        var request = RangeRequest(key: prefix.bytes + id, rangeEnd: KeyRange.prefix(prefix).end)
        request.limit = Int64(client.configuration.instruments.slice(Self.pageKeysMax))
        (request.revision, request.keysOnly) = (revision, true)
        return request
    }
}
