extension StoreView {
    /// The bytes of the current keys in a range, and of their values. It visits each key, but reads no value.
    public func bytes(in range: KeyRange) -> Int {
        let versions = self[keyspaceOf: range.key].versions
        var (cursor, bytes) = (TreeCursor(self[keyspaceOf: range.key].live, at: range.key), 0)
        let keys = count(range)
        countSteps(keys * EntryBudget.visit)
        for _ in 0..<keys {
            let layout = versions.layout(ofNewest: cursor.id)
            bytes += layout.keyCount + layout.valueCount
            cursor.advance()
        }
        return bytes
    }

    /// The key of a range that has this many before it; nil if the range has no more.
    public func key(at place: Int, in range: KeyRange) -> [UInt8]? {
        guard place < count(range) else { return nil }
        countSteps(place * EntryBudget.visit)
        var cursor = TreeCursor(self[keyspaceOf: range.key].live, at: range.key)
        for _ in 0..<place { cursor.advance() }
        return cursor.key
    }
}
