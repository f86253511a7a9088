internal import Coordination
internal import MVCC

/// One scan of a queue, for all calls with the same question.
struct QueueSearch<Requester> {
    enum Query: Hashable {
        /// The oldest key.
        case oldest(EtcdLockQueue)
        /// The last key before the asker's own.
        case before(EtcdLockQueue)
    }

    struct Finding {
        let requester: Requester
        /// The key that was searched for, as it was at `revision`; nil if there is none.
        let found: Result<KeyValue?, StoreError>
        let revision: Revision
    }

    let query: Query
    /// Each asker with the revision at which its own key was created. Sorted by it once the scan has begun.
    private var requesters: [(requester: Requester, created: Revision)] = []
    private var cursor: RangeCursor?
    private var revision = Revision.zero
    /// For each asker: the newest key that is older than its own, but not older than that of the asker before it.
    private var since: [KeyValue?] = []

    /// A scan that has begun cannot serve later requests: it reads an older revision.
    var mayBeJoined: Bool { cursor == nil }

    init(_ query: Query) { self.query = query }

    mutating func join(_ requester: Requester, created: Revision) { requesters.append((requester, created)) }

    /// Reads up to `keysMax` more keys and counts them. Returns the results once all keys have been read.
    mutating func advance(on view: StoreView, keysMax: Int, keysRead: inout Int) -> [Finding]? {
        // There must be no second reference to the cursor, or it would be copied with everything that it has found.
        var reading: RangeCursor
        do throws(StoreError) {
            if let begun = cursor.take() { reading = begun } else { reading = try begin(on: view) }
        } catch {
            return requesters.map { Finding(requester: $0.requester, found: .failure(error), revision: revision) }
        }
        guard let result = reading.advance(keysMax: keysMax) else {
            keysRead += keysMax
            // The result of a search for the oldest key may be ready one step before its end.
            if case .before = query { note(reading.takeKeyValues()) }
            cursor = reading
            return nil
        }
        keysRead += min(keysMax, Int(result.count))
        if case .oldest = query {
            return requesters.map {
                Finding(requester: $0.requester, found: .success(result.keyValues.first), revision: revision)
            }
        }
        note(result.keyValues)
        var last: KeyValue?
        return requesters.indices.map { place in
            last = Self.later(last, since[place])
            return Finding(requester: requesters[place].requester, found: .success(last), revision: revision)
        }
    }

    private mutating func begin(on view: StoreView) throws(StoreError) -> RangeCursor {
        revision = view.revision
        switch query {
        case .oldest(let queue): return try RangeCursor(queue.oldest, on: view)
        case .before(let queue):
            requesters.sort { $0.created < $1.created }
            since = Array(repeating: nil, count: requesters.count)
            return try RangeCursor(RangeQuery(queue.range, keysOnly: true), on: view)
        }
    }

    /// Assigns each key to the first asker with a newer key of its own. Later askers find it there too.
    private mutating func note(_ keyValues: [KeyValue]) {
        guard case .before = query else { return }
        for keyValue in keyValues {
            var (low, high) = (0, requesters.count)
            while low < high {
                let middle = (low + high) / 2
                if requesters[middle].created <= keyValue.created { low = middle + 1 } else { high = middle }
            }
            if low < requesters.count { since[low] = Self.later(since[low], keyValue) }
        }
    }

    private static func later(_ a: KeyValue?, _ b: KeyValue?) -> KeyValue? {
        guard let a, let b else { return a ?? b }
        return a.created > b.created ? a : b
    }
}
