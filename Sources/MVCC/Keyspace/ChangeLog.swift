internal import Bytes

/// The keys that were changed at each revision from the compaction floor on. Watchers that are behind read it.
///
/// It contains only the keys; the versions are in the keyspace. Changes may be added in any order, because a snapshot contains them in order of keys.
/// They are stored in chunks of ``revisionsPerChunk`` revisions, which copies of the log share until one side changes them.
/// Chunks are found by number, so gaps between revisions may have any size: the revisions in a snapshot depend only on its bytes.
struct ChangeLog: Sendable {
    private static let revisionsPerChunk: Int64 = 512

    private var chunks = IntegerMap<Indirect<Chunk>>()

    fileprivate struct Chunk: Sendable {
        /// The newest change of each revision, as an index into `changes`; -1 for none.
        var heads = [Int32](repeating: -1, count: Int(ChangeLog.revisionsPerChunk))
        var changes: [Link] = []
        /// The changed keys, concatenated.
        var keys: [UInt8] = []
    }

    fileprivate struct Link: Sendable {
        var keyEnd: Int
        /// The position of the change within its revision.
        var order: UInt32
        /// The index of another change of the same revision; -1 for none.
        var next: Int32
    }

    mutating func note(_ key: UnsafeRawBufferPointer, at revision: Int64, order: UInt32) {
        let (number, slot) = revision.quotientAndRemainder(dividingBy: Self.revisionsPerChunk)
        chunks.change(UInt64(bitPattern: number), default: Indirect(Chunk())) {
            $0.value.add(key, at: Int(slot), order)
        }
    }

    /// The keys that were changed at a revision, in the order of their changes, each with the position of its change.
    func changes(at revision: Int64) -> [(key: [UInt8], order: UInt32)] {
        let (number, slot) = revision.quotientAndRemainder(dividingBy: Self.revisionsPerChunk)
        return chunks[UInt64(bitPattern: number)]?.value.changes(at: Int(slot)) ?? []
    }

    /// Removes revisions below the floor, in whole chunks.
    mutating func forget(below floor: Int64) {
        for number in chunks.keys(where: { number, _ in Int64(bitPattern: number) < floor / Self.revisionsPerChunk }) {
            _ = chunks.remove(number)
        }
    }
}

extension ChangeLog.Chunk {
    fileprivate mutating func add(_ key: UnsafeRawBufferPointer, at slot: Int, _ order: UInt32) {
        keys.append(contentsOf: key)
        changes.append(ChangeLog.Link(keyEnd: keys.count, order: order, next: heads[slot]))
        heads[slot] = Int32(changes.count - 1)
    }

    fileprivate func changes(at slot: Int) -> [(key: [UInt8], order: UInt32)] {
        var found: [(key: [UInt8], order: UInt32)] = []
        var place = Int(heads[slot])
        while place >= 0 {
            let start = place == 0 ? 0 : changes[place - 1].keyEnd
            found.append((Array(keys[start..<changes[place].keyEnd]), changes[place].order))
            place = Int(changes[place].next)
        }
        if found.count > 1 { found.sort { $0.order < $1.order } }
        return found
    }
}
