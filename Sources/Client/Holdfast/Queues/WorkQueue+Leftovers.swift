internal import EtcdAPI

/// Deletes records that no worker would come across again.
extension WorkQueue {
    private static let leftoverInterval = Duration.seconds(60)

    /// `make-mirror` copies no leases, so the items that were taken would never come back.
    func removeMarksWithoutLease() async throws(HoldfastError) {
        var size = PageSize(keysMax: client.configuration.instruments.slice(1_000))
        var rest: KeyRange? = .prefix(taken)
        while let range = rest {
            // At the current revision, which no compaction can remove.
            let read = try await size.page(of: range, from: client)
            rest = read.rest
            for mark in read.page.content where mark.lease == nil && mark.value != ItemKeys.failedMark {
                _ = try await client.transaction {
                    $0.when(.revision(mark.key, equals: mark.modified))
                    $0.then { $0.delete(.key(mark.key)) }
                }
            }
        }
    }

    /// Those of items that were deleted by hand, or with ``take()``.
    func removeAttemptsWithoutItem() async throws(HoldfastError) {
        var ids = Set<[UInt8]>()
        try await scan(attempts) { ids.formUnion($0) }
        for prefix in [failed, taken] where !ids.isEmpty { try await scan(prefix) { ids.subtract($0) } }
        for keys in ids.sorted(by: { $0.lexicographicallyPrecedes($1) }).map({ ItemKeys($0, in: self) }) {
            guard try await client.count(.key(keys.item)).content == 0 else { continue }
            _ = try await client.transaction {
                $0.when(.missing(keys.item), .missing(keys.failed))
                $0.then { $0.delete(.key(keys.attempts)) }
            }
        }
    }

    /// Runs until the task is cancelled. It reads only counts, unless there are more attempts than failed and taken items.
    func removeLeftovers() async {
        let requests = [attempts, failed, taken].map { prefix in
            var request = RangeRequest(key: prefix.bytes, rangeEnd: KeyRange.prefix(prefix).end)
            request.countOnly = true
            return request
        }
        while (try? await client.pause(for: Self.leftoverInterval)) != nil {
            guard let counts = try? await read(requests).content.map(\.count) else { continue }
            if counts[0] > counts[1] + counts[2] { try? await removeAttemptsWithoutItem() }
        }
    }
}
