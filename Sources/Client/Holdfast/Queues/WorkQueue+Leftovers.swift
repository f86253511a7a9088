internal import EtcdAPI

/// Deletes leftover records that no worker would ever visit again.
extension WorkQueue {
    private static let leftoverInterval = Duration.seconds(60)
    /// The number of keys that one transaction checks. Workers already need a `--max-txn-ops` of at least 70.
    private static let countedMax = 64

    /// Deletes the marks of taken items that have no lease. `make-mirror` copies no leases, so those items would never
    /// come back.
    func removeMarksWithoutLease() async throws(HoldfastError) {
        var size = PageSize(keysMax: client.configuration.instruments.slice(1_000))
        var rest: KeyRange? = .prefix(taken)
        while let range = rest {
            // Read at the current revision, which no compaction can remove.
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

    /// Deletes the attempt counts of items that were deleted by hand.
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

    /// Returns one page of the IDs below a prefix.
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

    /// Removes leftovers periodically, until the task is cancelled. It reads only counts, unless there are more attempt
    /// records than failed and taken items.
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
