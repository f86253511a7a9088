internal import Bytes
internal import EtcdAPI
internal import HoldfastAPI

extension WorkQueue {
    /// Counts the items at one revision. It reads all their keys.
    ///
    /// If a compaction passes that revision meanwhile, the rest of a large queue is counted as it is then. Each item still counts once.
    public func status() async throws(HoldfastError) -> QueueStatus {
        try checkName()
        return try await withinPermission { () throws(HoldfastError) in try await count() }
    }

    private func count() async throws(HoldfastError) -> QueueStatus {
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
            // A page must cover the same IDs under all four prefixes. So it ends at the lowest last ID among the
            // prefixes that have more.
            let end = zip(prefixes, page.content).compactMap { prefix, range in
                range.more
                    ? range.kvs.last.map { QueueLayout.successor(of: $0.key.dropFirst(prefix.bytes.count)) } : nil
            }.min { $0.lexicographicallyPrecedes($1) }
            let keys = zip(prefixes, page.content).map { prefix, range in
                range.kvs.map(KeyValue.init).filter { found in
                    end.map(found.key.bytes.dropFirst(prefix.bytes.count).lexicographicallyPrecedes) ?? true
                }
            }
            let ids = zip(prefixes, keys).map { prefix, keys in keys.compactMap { id(of: $0, below: prefix) } }
            let others = keys[0].filter { isOther($0, below: items) } + keys[2].filter { isOther($0, below: failed) }
            status.otherKeys += others.count
            status.firstOtherKeys += others.prefix(10 - status.firstOtherKeys.count).map(\.key)
            let (all, moved, inPlace) = (ids[0], ids[2], ids[3])
            // The mark of a deleted item does not count.
            let busy = Set(ids[1]).intersection(all)
            status.waiting += all.count - busy.count
            status.taken += busy.subtracting(inPlace).count
            status.failed += moved.count + inPlace.count
            invariant(status.waiting >= 0, "only items that exist count as taken")
            guard let end else { return status }
            start = end
        }
    }

    private func request(for prefix: Key, from id: [UInt8], at revision: Int64) -> RangeRequest {
        var request = RangeRequest(key: prefix.bytes + id, rangeEnd: KeyRange.prefix(prefix).end)
        if prefix == items, let bounds = readableIDs {
            // Clamp the start to the readable IDs. A page that would begin after them reads their last possible key.
            let start = min(max(Key(id), Key(bounds.start)), Key(bounds.end.dropLast() + Array("f~".utf8)))
            (request.key, request.rangeEnd) = (prefix.bytes + start.bytes, prefix.bytes + bounds.end)
        }
        request.limit = Int64(client.configuration.instruments.slice(Self.pageKeysMax))
        (request.revision, request.keysOnly) = (revision, true)
        return request
    }
}
