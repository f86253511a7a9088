internal import EtcdAPI
internal import LocalCluster
internal import ChaosCore

/// Reads the data of one member with serializable reads, which the member serves from its own store.
struct VersionReader {
    /// The number of revisions per transaction; members allow 128 operations.
    private static let revisionsPerCall: Int64 = 100
    /// The maximum bytes of values per transaction; far below the limit of clients.
    private static let bytesPerCall: Int64 = 16 << 20
    /// The number of revisions per request if each key is written only once. The state at the last revision then contains all of them.
    private static let revisionsPerLook: Int64 = 10_000
    private static let timeout = Duration.seconds(10)

    private let client: UnaryClient
    private let retryLoop: RetryLoop
    private let padding: ValuePadding
    private let prefix: [UInt8]
    private let writesKeysOnce: Bool

    init(_ member: MemberSpec, _ options: RunOptions, _ retryLoop: RetryLoop) {
        client = UnaryClient(address: member.clientAddress)
        self.retryLoop = retryLoop
        padding = options.padding
        prefix = Array(options.workload.keyPrefix.utf8)
        writesKeysOnce = options.workload.writesKeysOnce
    }

    /// Returns the current revision of the cluster or a later one. The read is linearizable, so the member has caught up with everything acknowledged
    /// before the request.
    func latestRevision() throws -> Int64 {
        let request = RangeRequest(key: [0], countOnly: true)
        return try retryLoop.call { () throws(CallError) in
            try client.range(request, timeout: Self.timeout)
        }.header?.revision ?? 0
    }

    /// Reads the complete state at a revision. Retries if the member has not reached it yet.
    func state(at revision: Int64) throws -> [StoredVersion] {
        let everything = RangeRequest(key: [0], rangeEnd: [0], revision: revision, serializable: true)
        return try retryLoop.call { () throws(CallError) in
            try client.range(everything, timeout: Self.timeout)
        }.kvs.map { StoredVersion($0, padding) }
    }

    /// Returns every version of every key, ascending by revision. Each revision needs one read of the keys that were changed at it; a transaction
    /// combines many such reads. A member scans all keys for each read, so another method is used where possible if there are many keys.
    ///
    /// - Parameter report: called with the revision reached so far.
    func versions(_ revisions: ClosedRange<Int64>, report: (Int64) -> Void) throws -> [StoredVersion] {
        var versions: [StoredVersion] = []
        let perCall = writesKeysOnce ? Self.revisionsPerLook : Self.revisionsPerCall
        let stride = max(1, min(perCall, Self.bytesPerCall / Int64(max(1, padding.bytes))))
        var next = revisions.lowerBound
        while next <= revisions.upperBound {
            let last = min(revisions.upperBound, next + stride - 1)
            let parts = writesKeysOnce ? [next...last] : (next...last).map { $0...$0 }
            let request = TxnRequest(success: parts.map { RequestOp(request: .range(changes(at: $0))) })
            let result = try retryLoop.call { () throws(CallError) in
                try client.call(.kvTxn, request, timeout: Self.timeout)
            }
            for response in result.responses {
                guard case .range(let range)? = response.response else { continue }
                let found = range.kvs.map { StoredVersion($0, padding) }
                versions += found.sorted { ($0.revision, $0.key) < ($1.revision, $1.key) }
            }
            report(last)
            next = last + 1
        }
        return versions
    }

    /// Reads the keys whose last change was at one of the revisions, in their state at the last of them.
    private func changes(at revisions: ClosedRange<Int64>) -> RangeRequest {
        var end = prefix
        end[end.count - 1] += 1
        return RangeRequest(
            key: prefix, rangeEnd: end, revision: revisions.upperBound, serializable: true,
            minModRevision: revisions.lowerBound, maxModRevision: revisions.upperBound)
    }
}

extension StoredVersion {
    init(_ stored: KeyValue, _ padding: ValuePadding) {
        self.init(
            revision: stored.modRevision, key: String(decoding: stored.key, as: UTF8.self),
            value: padding.value(of: stored.value), version: stored.version,
            createRevision: stored.createRevision)
    }
}
