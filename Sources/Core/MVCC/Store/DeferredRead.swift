internal import Bytes

/// The keys of a range that have not been read yet.
///
/// Later writes copy the parts of a state that they change, so a state for each read would take much memory. The history has every earlier state,
/// also those in the middle of a transaction. So many reads share one state: they are *detached* from their own, and *attached* to a later one.
public struct DeferredRead: Sendable {
    let query: RangeQuery
    /// The read sees this revision; of its changes, those before `orderEnd`.
    private var revision: Revision
    private var orderEnd = UInt32.max
    /// Nil while it is detached.
    private var contents: Keyspace.Contents?
    /// Whether the contents have no later change.
    private var isLatest: Bool

    init(_ query: RangeQuery, at revision: Revision, in contents: Keyspace.Contents, isLatest: Bool) {
        (self.query, self.revision, self.contents, self.isLatest) = (query, revision, contents, isLatest)
    }

    var start: VersionCursor {
        guard let contents else { unreachable("a detached read is attached before it is read") }
        return VersionCursor(query.range, at: isLatest ? nil : revision, before: orderEnd, in: contents)
    }

    /// The same read without a state if this view has what it reads, and otherwise unchanged.
    public func detached(ifReadableIn view: StoreView) -> DeferredRead {
        let oldest = orderEnd == .max ? revision.number : revision.number - 1
        guard revision <= view.revision, view[keyspaceOf: query.range.key].floor.number <= oldest else { return self }
        var read = self
        read.contents = nil
        return read
    }

    /// - Parameter view: the one that it was detached for, or a later one without a further compaction.
    public func attached(to view: StoreView) -> DeferredRead {
        guard contents == nil else { return self }
        var read = self
        (read.contents, read.isLatest) = (
            view[keyspaceOf: query.range.key].contents, orderEnd == .max && revision == view.revision
        )
        return read
    }

    /// A read of a transaction that has made these changes so far.
    func detached(in writing: PendingRevision) -> DeferredRead {
        var read = self
        read.contents = nil
        if isLatest, writing.count > 0 {
            (read.revision, read.orderEnd) = (writing.revision, UInt32(clamping: writing.count))
        }
        return read
    }

    /// A cursor for the keys. The `more` and `count` of its result have no meaning.
    public var cursor: RangeCursor { RangeCursor(self) }

    @usableFromInline
    func all() -> [KeyValue] {
        var cursor = cursor
        while true {
            if let result = cursor.advance(keysMax: .max) { return result.keyValues }
        }
    }

    /// Finds out, in steps and without keeping keys, how much memory the read needs. All figures are upper bounds.
    public struct Measurement: Sendable {
        private let query: RangeQuery
        private var walk: VersionCursor
        public private(set) var visited = 0
        private var matched = 0
        private var keyBytes = 0
        private var valueBytes = 0
        /// The memory of copies of the short values.
        private var copiedBytes = 0
        private var longestKey = 0
        /// The bytes of the largest key with its value.
        private var largest = 0

        /// A ``KeyValue`` in an array with spare capacity, and the allocation of its key.
        private static let sortedKeyBytes = 128

        public init(_ read: DeferredRead) { (query, walk) = (read.query, read.start) }

        public var keys: Int { min(matched, query.keysMax) }

        /// The bytes of the keys and values in the result.
        public var bytes: Int { min(keyBytes + valueBytes, keys * largest) }

        /// The memory that sorting them takes.
        public var sortingBytes: Int {
            guard !query.isInKeyOrder else { return 0 }
            let held = SortedRuns<RangeQuery>.elementsHeld(of: matched, limit: query.keysMax)
            return held * Self.sortedKeyBytes + min(keyBytes, held * longestKey)
                + min(copiedBytes, held * (VersionLayout.inlineValueBytesMax + VersionChunk.allocationBytes))
        }

        /// Visits up to `keysMax` more keys. Returns whether the figures are complete.
        public mutating func advance(keysMax: Int) -> Bool {
            let (query, hasFilters) = (query, query.hasFilters)
            let endsAtLimit = query.isInKeyOrder || query.cutsBeforeSorting
            for _ in 0..<keysMax {
                if walk.isAtEnd || (endsAtLimit && matched > query.keysMax) { return true }
                visited += 1
                guard let record = walk.next(), !hasFilters || query.admits(record) else { continue }
                let size = (key: record.layout.keyCount, value: query.keysOnly ? 0 : record.layout.valueCount)
                if record.layout.valueCount <= VersionLayout.inlineValueBytesMax,
                    !query.keysOnly || query.target == .value
                {
                    copiedBytes += record.layout.valueCount + VersionChunk.allocationBytes
                }
                matched += 1
                (keyBytes, valueBytes) = (keyBytes + size.key, valueBytes + size.value)
                (longestKey, largest) = (max(longestKey, size.key), max(largest, size.key + size.value))
            }
            return false
        }
    }
}

/// The first keys of a sorted result, in bounded memory: no more than its limit, and only one beyond `keyBytesMax`.
struct FirstKeys: Sendable {
    private let query: RangeQuery
    private let keyBytesMax: Int
    private var keyValues: [KeyValue] = []
    private var keyBytes = 0

    init(_ query: RangeQuery, keyBytesMax: Int) { (self.query, self.keyBytesMax) = (query, keyBytesMax) }

    mutating func add(_ keyValue: KeyValue) {
        keyValues.append(keyValue)
        keyBytes += keyValue.key.count + FoundKeys.overheadBytes
        if keyValues.count / 2 >= query.keysMax || keyBytes / 2 > keyBytesMax { prune() }
    }

    mutating func sorted() -> [KeyValue] {
        prune()
        return keyValues
    }

    /// Drops the keys beyond the limits. If a dropped key belongs to the result, so do all kept keys, and these already
    /// show that the result is too large.
    private mutating func prune() {
        keyValues.sort { [query] in query.precedes($0, $1) }
        var kept = 0
        keyBytes = 0
        while kept < min(keyValues.count, query.keysMax), keyBytes <= keyBytesMax {
            keyBytes += keyValues[kept].key.count + FoundKeys.overheadBytes
            kept += 1
        }
        keyValues.removeLast(keyValues.count - kept)
    }
}

extension FoundKeys {
    /// Replaces the read, if the keys are deferred.
    public mutating func replaceRead(_ replace: (DeferredRead) -> DeferredRead) {
        if case .deferred(let read) = self { self = .deferred(replace(read)) }
    }
}

extension TransactionResult {
    mutating func attachReads(to view: StoreView) {
        for place in results.indices {
            switch results[place] {
            case .range(var range, let revision):
                range.found.replaceRead { $0.attached(to: view) }
                results[place] = .range(range, revision: revision)
            case .deleteRange(var delete, let revision):
                delete.found.replaceRead { $0.attached(to: view) }
                results[place] = .deleteRange(delete, revision: revision)
            case .transaction(var nested):
                nested.attachReads(to: view)
                results[place] = .transaction(nested)
            case .put: break
            }
        }
    }
}

extension StoreView {
    /// Whether every read of `earlier` can be attached to this view.
    public func hasHistory(of earlier: StoreView) -> Bool {
        revision >= earlier.revision && users.floor == earlier.users.floor && system.floor == earlier.system.floor
    }
}
