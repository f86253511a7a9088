internal import EtcdAPI
internal import Holdfast

/// Removes differences by writing the expected side, each only if its key is still as the actual side has it.
struct ConditionalWriter {
    enum Result: Hashable, CaseIterable {
        case written
        /// The key has changed, and is as expected now. An interrupted run leaves such keys.
        case already
        /// The key has changed to something else.
        case newer
        /// The write with its comparison exceeds the member's limit for a request.
        case tooLarge
    }

    /// Far below the default limit of a request. A single key may be larger.
    private static let transactionBytes = 256 << 10
    /// The default of `--max-txn-ops`.
    private static let transactionKeys = 128

    let client: HoldfastClient

    /// - Parameter report: gets each difference once, as soon as its result is known.
    func write(_ differences: [RangeDifference], report: ([RangeDifference], Result) throws -> Void) async throws {
        var (rest, keysMax) = (differences[...], Self.transactionKeys)
        while !rest.isEmpty {
            let batch = Array(rest.prefix(Self.fitting(rest.prefix(keysMax))))
            let results: [Result?]
            do throws(HoldfastError) {
                results = try await attempt(batch)
            } catch {
                guard error.needsSplit else { throw error }
                guard batch.count == 1 else {
                    keysMax = batch.count / 2
                    continue
                }
                (results, keysMax) = ([.tooLarge], Self.transactionKeys)
            }
            // The keys without a result take the last places of the batch, and are tried again.
            let open = zip(batch, results).filter { $1 == nil }.map(\.0)
            rest = rest.dropFirst(batch.count - open.count)
            rest.replaceSubrange(rest.startIndex..<rest.startIndex + open.count, with: open)
            for result in Result.allCases { try report(zip(batch, results).filter { $1 == result }.map(\.0), result) }
        }
    }

    /// The number of differences that fit into one transaction; at least 1.
    private static func fitting(_ differences: ArraySlice<RangeDifference>) -> Int {
        var bytes = 0
        let fitting = differences.prefix { difference in
            bytes += 2 * difference.key.count + (difference.expected?.value.count ?? 0)
            return bytes <= transactionBytes
        }
        return max(fitting.count, 1)
    }

    /// One transaction. If a comparison fails, the keys that have not changed have no result.
    private func attempt(_ batch: [RangeDifference]) async throws(HoldfastError) -> [Result?] {
        let outcome = try await client.transaction { transaction in
            for difference in batch {
                let key = Key(difference.key)
                transaction.then { operations in
                    guard let expected = difference.expected else { return operations.delete(.key(key)) }
                    operations.put(key, Value(expected.value))
                }
                // A missing key has the revision 0.
                transaction.when(.revision(key, equals: Revision(difference.actual?.modified ?? 0)))
            }
        }
        guard !outcome.isSuccess else { return batch.map { _ in .written } }
        // A request of its own, because the cluster would store the values with the result of a write.
        var request = TxnRequest()
        request.success = batch.map { RequestOp(request: .range(RangeRequest(key: $0.key, rangeEnd: []))) }
        let found = try await client.ask(.kvTxn, request).responses
        guard found.count == batch.count else {
            throw HoldfastError(.failed, .notApplied, "invalid response from the member: it lacks results")
        }
        return zip(batch, found).map { difference, response in
            var current: EtcdAPI.KeyValue?
            if case .range(let range)? = response.response { current = range.kvs.first }
            guard current?.modRevision != difference.actual?.modified else { return nil }
            return current?.value == difference.expected?.value && current?.lease ?? 0 == 0 ? .already : .newer
        }
    }
}
