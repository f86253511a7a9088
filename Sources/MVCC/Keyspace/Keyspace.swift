internal import Bytes

/// The keys of one of the two keyspaces, with all their versions.
///
/// `live` has the current version of each existing key. `history` has everything else that can still be read: replaced and deleted versions, and the
/// tombstones. So a read of the latest state visits neither old versions nor tombstones, and a compaction visits only the history.
struct Keyspace: Sendable {
    var live = OrderedTree(versions: false)
    var history = OrderedTree(versions: true)
    /// Reads below this revision are rejected.
    var floor = Revision.nothingCompacted
    var liveSize = Footprint()
    /// Including the versions that the sweep has not removed yet.
    var historySize = Footprint()
    var sweep: Sweep?
    /// The changes of each revision from ``intactFrom`` on.
    var changes = ChangeLog()
    /// All changes from this revision on are complete. It is below the floor until the sweep has started.
    var intactFrom = Revision.nothingCompacted

    /// Sets the current version of `key` to the result of `make`, which gets the existing version.
    ///
    /// The replaced version moves to the history. Returns the new and the replaced version.
    @inline(__always)
    mutating func put(
        _ key: [UInt8], _ make: (VersionRecord?) -> VersionRecord
    ) -> (record: VersionRecord, previous: VersionRecord?) {
        key.withUnsafeBytes { bytes in
            var put: VersionRecord?
            let previous = live.upsert(.before(bytes)) { previous in
                let record = make(previous)
                put = record
                return record
            }
            guard let record = put else { unreachable("an upsert asks for its record") }
            changes.note(bytes, at: record.modified, order: record.order)
            liveSize.add(record, keyBytes: key.count, isLive: true)
            if let previous {
                liveSize.add(previous, keyBytes: key.count, sign: -1, isLive: true)
                remember(bytes, previous)
            }
            return (record, previous)
        }
    }

    /// Deletes `key` and returns its last version; nil if the key does not exist.
    mutating func delete(_ key: [UInt8], modified: Int64, order: UInt32) -> VersionRecord? {
        guard let previous = key.withUnsafeBytes({ live.remove(.before($0)) }) else { return nil }
        forget(1, modified: modified, order: order) { _ in (key, previous) }
        return previous
    }

    /// Deletes the first keys of the range, at most `keysMax`, and returns their last versions.
    /// `order` is the position of the first deletion in its revision.
    mutating func delete(
        _ range: KeyRange, atMost keysMax: Int, modified: Int64, order: UInt32
    ) -> [(key: [UInt8], record: VersionRecord)] {
        let found = first(keysMax, of: range)
        guard let first = found.first else { return [] }
        first.key.withUnsafeBytes { live.remove(found.count, from: .before($0)) }
        forget(found.count, modified: modified, order: order) { found[$0] }
        return found
    }

    /// Adds deleted versions to the history, each followed by its tombstone.
    private mutating func forget(
        _ count: Int, modified: Int64, order: UInt32, _ deleted: (Int) -> (key: [UInt8], record: VersionRecord)
    ) {
        for place in 0..<count {
            let (key, record) = deleted(place)
            liveSize.add(record, keyBytes: key.count, sign: -1, isLive: true)
            // The tombstone has the key too.
            historySize.add(record, keyBytes: 2 * key.count, isLive: false)
            key.withUnsafeBytes { changes.note($0, at: modified, order: order &+ UInt32(truncatingIfNeeded: place)) }
        }
        history.insert(2 * count) { place in
            let (key, record) = deleted(place / 2)
            guard place % 2 == 1 else { return (key, record) }
            return (key, .tombstone(modified: modified, order: order &+ UInt32(truncatingIfNeeded: place / 2)))
        }
    }

    mutating func remember(_ key: UnsafeRawBufferPointer, _ record: VersionRecord) {
        historySize.add(record, keyBytes: key.count, isLive: false)
        history.upsert(record.position(of: key)) { _ in record }
    }
}

extension VersionRecord {
    /// The position of the record in a tree of versions.
    func position(of key: UnsafeRawBufferPointer) -> TreePosition {
        TreePosition(key: key, revision: UInt64(clamping: modified), order: order)
    }
}
