extension Keyspace {
    /// The current version of `key`, or else its last tombstone.
    func newest(_ key: [UInt8]) -> VersionID? { key.withUnsafeBytes { live.find($0) ?? deleted.find($0) } }

    /// The first keys of `range`, at most `keysMax`.
    func first(_ keysMax: Int, of range: KeyRange) -> [(key: [UInt8], id: VersionID)] {
        if range.isSingleKey {
            return keysMax == 0 ? [] : range.key.withUnsafeBytes { live.find($0) }.map { [(range.key, $0)] } ?? []
        }
        var found: [(key: [UInt8], id: VersionID)] = []
        var cursor = TreeCursor(live, at: range.key)
        while found.count < keysMax, !cursor.isBehind(range) {
            found.append((cursor.key, cursor.id))
            cursor.advance()
        }
        return found
    }

    /// The current number of keys in `range`.
    func count(_ range: KeyRange) -> Int { live.count(range) }

    /// The number of keys that a read of `range` at an old revision visits.
    func countWithDeleted(_ range: KeyRange) -> Int { live.count(range) + deleted.count(range) }
}

extension OrderedTree {
    func count(_ range: KeyRange) -> Int {
        range.key.withUnsafeBytes { key in
            if range.isSingleKey { return find(key) == nil ? 0 : 1 }
            return max((range.isOpenEnded ? count : range.end.withUnsafeBytes { rank($0) }) - rank(key), 0)
        }
    }
}

extension TreeCursor {
    /// Whether the cursor is past the end of `range`. It must have started at the range's key.
    func isBehind(_ range: KeyRange) -> Bool {
        if isAtEnd { return true }
        if range.isOpenEnded { return false }
        return withKey { key in
            if range.isSingleKey { return range.key.withUnsafeBytes { compareBytes(key, $0) != 0 } }
            return range.end.withUnsafeBytes { compareBytes(key, $0) >= 0 }
        }
    }

    /// Whether its key comes before that of the other. Neither may be at its end.
    func precedes(_ other: TreeCursor) -> Bool { withKey { key in other.withKey { compareBytes(key, $0) < 0 } } }
}
