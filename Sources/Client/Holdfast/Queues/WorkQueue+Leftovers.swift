internal import EtcdAPI

/// Deletes records that no worker would come across again.
extension WorkQueue {
    private static let leftoverInterval = Duration.seconds(60)
    /// The keys that one transaction looks for. Workers need members that allow 70 operations.
    private static let countedMax = 64

    /// `make-mirror` copies no leases, so the items that were taken would never come back.
    func removeMarksWithoutLease() async throws(HoldfastError) {
        var size = PageSize(keysMax: client.configuration.instruments.slice(1_000))
        var rest: KeyRange? = .prefix(taken)
        while let range = rest {
            // At the current revision, which no compaction can remove.
            let read = try await size.page(of: range, from: client)
            rest = read.rest
            for mark in read.page.content where mark.lease == nil && mark.value != ItemKeys.failedMark {
                guard id(of: mark, below: taken) != nil else { continue }
                _ = try await client.transaction {
                    $0.when(.revision(mark.key, equals: mark.modified))
                    $0.then { $0.delete(.key(mark.key)) }
                }
            }
        }
    }

    /// Those of items that were deleted by hand.
    func removeAttemptsWithoutItem() async throws(HoldfastError) {
        var last: [UInt8]?
        while case let page = try await ids(below: attempts, after: last), let end = page.last {
            var known = Set<[UInt8]>()
            for prefix in [failed, taken] { known.formUnion(try await ids(below: prefix, after: last)) }
            let others = page.filter { !known.contains($0) }.map { ItemKeys($0, in: self) }
            for first in stride(from: 0, to: others.count, by: Self.countedMax) {
                try await removeAttempts(ofMissing: others[first...].prefix(Self.countedMax))
            }
            last = end
        }
    }

    /// One page of them.
    private func ids(below prefix: Key, after id: [UInt8]?) async throws(HoldfastError) -> [[UInt8]] {
        var page: [[UInt8]] = []
        try await scan(prefix, after: id, atMost: client.configuration.instruments.slice(Self.pageKeysMax)) {
            page += $0
        }
        return page
    }

    private func removeAttempts(ofMissing candidates: ArraySlice<ItemKeys>) async throws(HoldfastError) {
        for (keys, exists) in zip(candidates, try await exist(candidates.map(\.item))) where !exists {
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
            await lookForOtherKey()
            guard let counts = try? await read(requests).content.map(\.count) else { continue }
            if counts[0] > counts[1] + counts[2] { try? await removeAttemptsWithoutItem() }
        }
    }
}
