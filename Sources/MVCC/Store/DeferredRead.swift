/// The keys of a range that have not been read yet, with the state to read them from. Later writes copy the parts of that state which they change.
public struct DeferredRead: Sendable {
    let query: RangeQuery
    let start: VersionCursor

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
        private var matched = 0
        private var keyBytes = 0
        private var valueBytes = 0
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
        }

        /// Visits up to `keysMax` more keys. Returns whether the figures are complete.
        public mutating func advance(keysMax: Int) -> Bool {
            let (query, hasFilters) = (query, query.hasFilters)
            let endsAtLimit = query.isInKeyOrder || query.cutsBeforeSorting
            for _ in 0..<keysMax {
                if walk.isAtEnd || (endsAtLimit && matched > query.keysMax) { return true }
                let seen = walk.next { key, record -> (key: Int, value: Int)? in
                    !hasFilters || query.admits(record) ? (key().count, query.keysOnly ? 0 : record.value.count) : nil
                }
                guard let size = seen ?? nil else { continue }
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

    /// If a key that is dropped here belongs to the result, so do all that are kept, and these show that the result is too large.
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
