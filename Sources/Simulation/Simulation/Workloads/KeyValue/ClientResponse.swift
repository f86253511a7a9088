internal import Coordination
internal import MVCC

/// A member's response to a client.
struct ClientResponse: Hashable {
    /// The store's revision in the response header.
    var revision: Int64
    /// Whether the comparisons of a transaction were true. True for all other requests that succeeded.
    var succeeded = true
    var keyValues: [KeyValue] = []
    /// The results of the reads in a transaction's success branch.
    var readings: [[KeyValue]] = []
    /// Number of keys in the range, or of deleted keys.
    var count: Int64 = 0
    /// The version that a put or a deletion of one key replaced.
    var previous: KeyValue?
    /// The client ID that the member assigned.
    var opened: UInt64?
    /// The state machine rejected the request, which had no effect.
    var error: StoreError?

    /// The response to a write.
    init(_ outcome: Outcome) {
        revision = outcome.revision.number
        switch outcome.result {
        case .success(.put(let result)): previous = result.previous
        case .success(.deleteRange(let result)):
            count = result.deleted
            previous = result.previous.first
        case .success(.transaction(let result)):
            succeeded = result.succeeded
            let ranges = result.results.compactMap { result -> RangeResult? in
                if case .range(let range, revision: _) = result { range } else { nil }
            }
            if succeeded {
                readings = ranges.map(\.keyValues)
            } else if let range = ranges.first {
                keyValues = range.keyValues
                count = range.count
            }
        case .success(.pledgeVote): break
        case .success(.operation(.opened(let client))): opened = client
        // Only for requests with a client ID. A rejected request has no effect; `checkRetry` checks the reason.
        case .success(.rejected): succeeded = false
        case .success(.operation), .success(.registry), .success(.compact), .success(.publish),
            .success(.raiseFeatureLevel), .success(.grantLease),
            .success(.revokeLease), .success(.breakLease), .success(.renewLeases), .success(.expireLeases),
            .success(.deferLeases),
            .success(.stamp), .success(.alarm), .success(.checkpoint), .success(.compareStates),
            .success(.auth), .success(.denied), .success(.migration), .success(.policy):
            break
        case .failure(let error):
            succeeded = false
            self.error = error
        }
    }

    /// The response to a read of this state.
    init(_ query: RangeQuery, of state: CoordinationState) {
        revision = state.revision.number
        do throws(StoreError) {
            let result = try state.range(query)
            keyValues = result.keyValues
            count = result.count
        } catch {
            succeeded = false
            self.error = error
        }
    }
}
