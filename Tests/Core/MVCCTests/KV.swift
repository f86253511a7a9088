import MVCC

/// A store with functions named like client operations.
struct KV {
    var store = VersionedStore()
    var leases: Set<Int64> = []

    /// A store in which these keys were put one after the other, from revision 2 on.
    init(_ keys: String...) {
        for key in keys { put(key, "v-\(key)") }
    }

    var revision: Int64 { store.revision.number }

    @discardableResult
    mutating func apply(_ request: WriteRequest, by author: WriteRequest.Author = .client) -> WriteOutcome? {
        let leases = leases
        switch store.apply(request, by: author, leaseExists: { leases.contains($0.rawValue) }) {
        case .done(let outcome): return outcome
        case .unfinished: return nil
        }
    }

    @discardableResult
    mutating func put(_ key: String, _ value: String, lease: Int64 = 0) -> WriteOutcome? {
        apply(.put(PutOperation(key: key, value: value, lease: lease)))
    }

    @discardableResult
    mutating func delete(_ key: String, _ end: String = "") -> WriteOutcome? {
        apply(.deleteRange(DeleteRangeOperation(KeyRange(key, end))))
    }

    @discardableResult
    mutating func compact(_ revision: Int64) -> WriteOutcome? {
        apply(.compact(Compaction(revision: Revision(revision))))
    }

    /// Whether one comparison is true.
    mutating func holds(_ comparison: Comparison) -> Bool? {
        let outcome = apply(.transaction(Transaction(comparisons: [comparison])))
        guard case .success(.transaction(let result)) = outcome?.result else { return nil }
        return result.succeeded
    }

    mutating func rejection(_ request: WriteRequest, by author: WriteRequest.Author = .client) -> StoreError? {
        guard case .failure(let error) = apply(request, by: author)?.result else { return nil }
        return error
    }

    func range(_ query: RangeQuery) throws -> RangeResult { try store.view.range(query) }

    /// The keys in a response, as text.
    func keys(_ query: RangeQuery) throws -> [String] {
        try range(query).keyValues.map { String(decoding: $0.key, as: UTF8.self) }
    }

    func get(_ key: String) -> KeyValue? { store.view.get(Array(key.utf8)) }

    func value(_ key: String) -> String? { get(key).map { String(decoding: $0.value, as: UTF8.self) } }
}

extension KeyRange {
    init(_ key: String, _ end: String = "") { self.init(key: Array(key.utf8), end: Array(end.utf8)) }
}

extension PutOperation {
    init(key: String, value: String, lease: Int64 = 0) {
        self.init(key: Array(key.utf8), value: Array(value.utf8), lease: LeaseID(lease))
    }
}

extension MVCC.Operation {
    static func put(_ key: String, _ value: String = "") -> Self { .put(PutOperation(key: key, value: value)) }

    static func get(_ key: String, _ end: String = "") -> Self { .range(RangeQuery(KeyRange(key, end))) }

    static func delete(_ key: String, _ end: String = "") -> Self {
        .deleteRange(DeleteRangeOperation(KeyRange(key, end)))
    }
}
