/// Reads the history by key. Each read takes logarithmic time and the time for the records that it may visit.
extension StoreView {
    /// The versions of a key up to a revision, newest first and at most `countMax`. A deletion has version 0.
    public func versions(of key: [UInt8], through revision: Revision, atMost countMax: Int) -> [KeyValue] {
        let keyspace = self[keyspaceOf: key]
        guard let newest = keyspace.newest(key) else { return [] }
        var (next, later) = keyspace.versions.search(from: keyspace.versions.layout(ofNewest: newest)) {
            $0.modified > revision.number
        }
        var found: [KeyValue] = []
        while found.count < countMax, let layout = next {
            // Compacted versions stay until they are swept.
            let endedAt = layout.header.isTombstone ? layout.header.modified : later?.header.modified ?? .max
            guard endedAt > keyspace.floor.number else { break }
            found.append(layout.header.keyValue(key, keyspace.versions.value(of: layout.id)))
            (next, later) = (keyspace.versions.layout(of: layout.header.link.previous), layout)
        }
        countSteps(EntryBudget.lookup + found.count * EntryBudget.copy)
        return found
    }

    /// The last revision at which a key of the range was deleted that had been created before `created`; zero if the history has none.
    ///
    /// Visits `recordsMax` old versions and tombstones of the range, which must have an end: first those of its last deleted keys.
    /// `isComplete` is false if there are more.
    public func lastDeletion(
        in range: KeyRange, createdBefore created: Revision, recordsMax: Int
    ) -> (revision: Revision, isComplete: Bool) {
        let keyspace = self[keyspaceOf: range.key]
        var (last, visited) = (Int64(0), 0)
        func visit(_ key: UnsafeRawBufferPointer, _ newest: VersionID) -> Bool {
            guard range.key.withUnsafeBytes({ compareBytes(key, $0) >= 0 }) else { return false }
            var later = keyspace.versions.layout(ofNewest: newest).header
            if later.isTombstone { visited += 1 }
            while visited <= recordsMax, let record = keyspace.versions.layout(of: later.link.previous)?.header {
                visited += 1
                if later.isTombstone, !record.isTombstone, record.created < created.number {
                    last = max(last, later.modified)
                }
                later = record
            }
            return visited <= recordsMax
        }
        for tree in [keyspace.deleted, keyspace.live] {
            range.end.withUnsafeBytes { tree.scanBackwards(from: $0, inclusive: false, visit) }
        }
        return (Revision(last), visited <= recordsMax)
    }
}

/// Reads the history of the users' keys in pieces, for listings.
extension StoreView {
    /// Calls `goesOn` with the deletion of each key of the range that does not exist now, in order of keys, until it returns false.
    ///
    /// It includes deletions that are compacted and not swept yet.
    public func scanDeleted(_ range: KeyRange, _ goesOn: (KeyValue) -> Bool) {
        var cursor = TreeCursor(users.deleted, at: range.key)
        while !cursor.isBehind(range),
            goesOn(users.versions.layout(ofNewest: cursor.id).header.keyValue(cursor.key, []))
        {
            cursor.advance()
        }
    }

    /// Calls `body` with up to `countMax` changes of a revision, from a position on. The revision must be above ``compacted``.
    ///
    /// - Returns: the number of all its changes.
    public func visitChanges(
        at revision: Revision, from position: Int, countMax: Int, _ body: (_ key: [UInt8], _ isDeletion: Bool) -> Void
    ) -> Int {
        let changes = users.changes.changes(at: revision.number)
        for id in changes.dropFirst(position).prefix(countMax) {
            if let record = users.versions[id] { body(record.key, record.isTombstone) }
        }
        return changes.count
    }
}
