internal import EtcdAPI

extension WorkQueue {
    /// Counts the items at one revision. It reads all their keys.
    ///
    /// If a compaction passes that revision meanwhile, the rest of a large queue is counted as it is then. Each item still counts once.
    public func status() async throws(HoldfastError) -> QueueStatus {
        try checkName()
        let prefixes = [items, taken, failed, failedInPlace]
        var (counts, start, revision) = ([0, 0, 0, 0], [UInt8](), Int64(0))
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
            for (index, range) in page.content.enumerated() {
                let ids = range.kvs.compactMap { Self.id(of: KeyValue($0), below: prefixes[index]) }
                counts[index] += ids.count { id in end.map(id.lexicographicallyPrecedes) ?? true }
            }
            guard let end else { break }
            start = end
        }
        let (all, busy, moved, inPlace) = (counts[0], counts[1], counts[2], counts[3])
        return QueueStatus(waiting: max(0, all - busy), taken: max(0, busy - inPlace), failed: moved + inPlace)
    }

    private func request(for prefix: Key, from id: [UInt8], at revision: Int64) -> RangeRequest {
        var request = RangeRequest(key: prefix.bytes + id, rangeEnd: KeyRange.prefix(prefix).end)
        request.limit = Int64(client.configuration.instruments.slice(Self.pageKeysMax))
        (request.revision, request.keysOnly) = (revision, true)
        return request
    }
}
