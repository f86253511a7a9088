/// A read of one view, in steps.
///
/// The cursor collects the result. For streamed responses,
/// ``takeKeyValues()`` returns the part that is ready; the last step then returns only the rest.
public struct RangeCursor: Sendable {
    private let query: RangeQuery
    private let hasFilters: Bool
    /// The number of keys in the range, if it is known without visiting all of them.
    private let knownCount: Int?
    private var walk: VersionCursor
    private var walked = 0
    /// The number of keys that passed the filters.
    private var matched = 0
    private var found: [KeyValue] = []
    private var foundCount = 0
    /// The keys that passed the filters, if the result is not in order of keys.
    private var sorting: SortedRuns<RangeQuery>?
    /// With a limit of 1: the rank of the best key so far. Keys that cannot replace it are not copied.
    private var lowestRank = Int64.max

    /// Throws for an empty key and for a revision that the view does not have.
    public init(_ query: RangeQuery, on view: StoreView) throws(StoreError) {
        try query.validate()
        try view.checkReadable(query.range, at: query.revision)
        self.init(checked: query, on: view, hasUnpublishedChanges: false)
    }

    /// Reads the current versions of the keys in a range.
    public init(reading range: KeyRange, on view: StoreView) {
        self.init(checked: RangeQuery(range), on: view, hasUnpublishedChanges: false)
    }

    /// `hasUnpublishedChanges`: the view contains changes of a transaction that are newer than its revision.
    init(checked query: RangeQuery, on view: StoreView, hasUnpublishedChanges: Bool) {
        self.query = query
        hasFilters = query.hasFilters
        let keyspace = view[keyspaceOf: query.range.key]
        let isLatest = query.revision <= .zero || (query.revision == view.revision && !hasUnpublishedChanges)
        knownCount = isLatest ? keyspace.count(query.range) : nil
        walk = VersionCursor(query.range, at: isLatest ? nil : query.revision, in: keyspace)
        if !query.isInKeyOrder, !query.countOnly {
            sorting = SortedRuns(query, limit: query.limit > 0 ? Int(clamping: query.limit) : .max)
        }
    }

    /// Visits up to `keysMax` more keys. Returns the result once the read is complete.
    public mutating func advance(keysMax: Int) -> RangeResult? {
        var budget = max(keysMax, 1)
        return advance(&budget)
    }

    /// Reduces the budget by one for each key that it visits.
    mutating func advance(_ left: inout Int) -> RangeResult? {
        while !isWalkOver {
            guard left > 0 else { return nil }
            left -= 1
            lookAtNext()
        }
        while var sorted = sorting {
            guard left > 0 else { return nil }
            sorting = nil
            let next = hasAll ? nil : sorted.next()
            guard let next else { break }
            left -= 1
            keep(next)
            sorting = sorted
        }
        return RangeResult(
            keyValues: takeKeyValues(),
            more: query.limit > 0 && !query.countOnly && matched > query.limit,
            count: Int64(knownCount ?? walked))
    }

    /// Removes and returns the part of the result that is ready, in order.
    public mutating func takeKeyValues() -> [KeyValue] {
        defer { found = [] }
        return found
    }

    private var hasAll: Bool { query.limit > 0 && foundCount >= query.limit }

    /// Whether no further key can be part of the result.
    private var hasEnoughToCut: Bool {
        (sorting == nil || query.cutsBeforeSorting) && query.limit > 0 && matched > query.limit
    }

    /// Whether the rest of the range cannot change the result.
    private var isWalkOver: Bool {
        if walk.isAtEnd { return true }
        guard knownCount != nil else { return false }
        return query.countOnly || hasEnoughToCut
    }

    private mutating func lookAtNext() {
        let wantsKey = !query.countOnly && (sorting != nil ? !hasEnoughToCut : !hasAll)
        let seen = walk.next { key, record -> (matches: Bool, keyValue: KeyValue?) in
            guard !hasFilters || query.admits(record) else { return (false, nil) }
            guard wantsKey else { return (true, nil) }
            if query.limit == 1, let rank = query.rank(of: record) {
                // Of equal ones, the result has the lowest key, which came first.
                guard rank < lowestRank else { return (true, nil) }
                lowestRank = rank
            }
            return (true, record.keyValue(key()))
        }
        guard let seen else { return }
        walked += 1
        if seen.matches { matched += 1 }
        guard let keyValue = seen.keyValue else { return }
        if sorting != nil { sorting?.add(keyValue) } else { keep(keyValue) }
    }

    private mutating func keep(_ keyValue: KeyValue) {
        found.append(keyValue)
        foundCount += 1
        if query.keysOnly { found[found.count - 1].value = [] }
    }
}

extension RangeQuery {
    /// A number that is lower for versions that come earlier in the result; nil if the order is not by a number.
    fileprivate func rank(of record: VersionRecord) -> Int64? {
        let number: Int64? =
            switch target {
            case .version: record.version
            case .created: record.created
            case .modified: record.modified
            case .key, .value: nil
            }
        return order == .descending ? number.map { -$0 } : number
    }

    /// Whether the version passes the filters.
    func admits(_ record: VersionRecord) -> Bool {
        (modifiedMin == .zero || record.modified >= modifiedMin.number)
            && (modifiedMax == .zero || record.modified <= modifiedMax.number)
            && (createdMin == .zero || record.created >= createdMin.number)
            && (createdMax == .zero || record.created <= createdMax.number)
    }
}
