/// Reads the history by key. Each read takes logarithmic time and the time for the records that it may visit.
extension StoreView {
    /// The versions of a key up to a revision, newest first and at most `countMax`. A deletion has version 0.
    public func versions(of key: [UInt8], through revision: Revision, atMost countMax: Int) -> [KeyValue] {
        let keyspace = self[keyspaceOf: key]
        var found: [KeyValue] = []
        var replacedAt = Int64.max
        if let current = keyspace.current(key) {
            if current.modified <= revision.number { found.append(current.keyValue(key)) }
            replacedAt = current.modified
        }
        key.withUnsafeBytes { bytes in
            // Compacted versions stay until they are swept. The version that replaced the first one found tells whether it is one.
            let later = TreeCursor(keyspace.history, at: .through(bytes, revision: revision.number))
            if !later.isBehind(KeyRange(key: key)) { replacedAt = later.modified }
            keyspace.history.scanBackwards(from: .through(bytes, revision: revision.number)) { other, record in
                let endedAt = record.isTombstone ? record.modified : replacedAt
                guard found.count < countMax, compareBytes(other, bytes) == 0, endedAt > keyspace.floor.number else {
                    return false
                }
                found.append(record.keyValue(key))
                replacedAt = record.modified
                return true
            }
        }
        return Array(found.prefix(countMax))
    }

    /// The last revision at which a key of the range was deleted that had been created before `created`; zero if the history has none.
    ///
    /// Visits the last `recordsMax` records of the range, which must have an end. `isComplete` is false if there are more.
    public func lastDeletion(
        in range: KeyRange, createdBefore created: Revision, recordsMax: Int
    ) -> (revision: Revision, isComplete: Bool) {
        var (last, deletedAt, visited) = (Int64(0), Int64(0), 0)
        range.end.withUnsafeBytes { end in
            self[keyspaceOf: range.key].history.scanBackwards(from: .before(end)) { key, record in
                guard range.key.withUnsafeBytes({ compareBytes(key, $0) >= 0 }) else { return false }
                visited += 1
                // A tombstone directly follows the version that it deleted.
                if !record.isTombstone, record.created < created.number { last = max(last, deletedAt) }
                deletedAt = record.isTombstone ? record.modified : 0
                return visited <= recordsMax
            }
        }
        return (Revision(last), visited <= recordsMax)
    }
}
