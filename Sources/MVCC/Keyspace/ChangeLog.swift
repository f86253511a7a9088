internal import Bytes

/// The keys that were changed at each revision from the compaction floor on. Watchers that are behind read it.
///
/// It contains only the keys; the versions are in the keyspace. Changes may be added in any order, because a snapshot contains them in order of keys.
/// They are stored in chunks of ``revisionsPerChunk`` revisions, which copies of the log share until one side changes them.
/// Chunks are found by number, so gaps between revisions may have any size: the revisions in a snapshot depend only on its bytes.
struct ChangeLog: Sendable {
    private static let revisionsPerChunk: Int64 = 512
    private static let smallChunkBytes = 64 << 10

    private var chunks = IntegerMap<Indirect<Chunk>>()
    /// The bytes of all links and keys.
    private var bytes = 0

    /// Arrays that grow by doubling use about a quarter more than they hold.
    var memoryBytes: Int { bytes + bytes / 4 + chunks.count * (Int(Self.revisionsPerChunk) * 4 + 256) }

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
        bytes &+= key.count &+ MemoryLayout<Link>.stride
        chunks.change(UInt64(bitPattern: number), default: Indirect(Chunk())) {
            $0.value.add(key, at: Int(slot), order)
        }
    }

    /// The keys that were changed at a revision, in the order of their changes, each with the position of its change.
    func changes(at revision: Int64) -> [(key: [UInt8], order: UInt32)] {
        let (number, slot) = revision.quotientAndRemainder(dividingBy: Self.revisionsPerChunk)
        return chunks[UInt64(bitPattern: number)]?.value.changes(at: Int(slot)) ?? []
    }

    /// Removes revisions below the floor. Those in the floor's own chunk stay if they take little memory.
    mutating func forget(below floor: Int64) {
        for number in chunks.keys(where: { number, _ in Int64(bitPattern: number) < floor / Self.revisionsPerChunk }) {
            guard let chunk = chunks.remove(number)?.value else { continue }
            bytes -= chunk.bytes
        }
        let (number, first) = floor.quotientAndRemainder(dividingBy: Self.revisionsPerChunk)
        guard let chunk = chunks[UInt64(bitPattern: number)]?.value, chunk.bytes > Self.smallChunkBytes,
            chunk.bytes(below: Int(first)) > chunk.bytes / 8
        else { return }
        let kept = chunk.copy(from: Int(first))
        bytes -= chunk.bytes - kept.bytes
        chunks.change(UInt64(bitPattern: number), default: Indirect(Chunk())) { $0 = Indirect(kept) }
    }
}

extension ChangeLog.Chunk {
    fileprivate mutating func add(_ key: UnsafeRawBufferPointer, at slot: Int, _ order: UInt32) {
        keys.append(contentsOf: key)
        changes.append(ChangeLog.Link(keyEnd: keys.count, order: order, next: heads[slot]))
        heads[slot] = Int32(changes.count - 1)
    }

    fileprivate var bytes: Int { keys.count + changes.count * MemoryLayout<ChangeLog.Link>.stride }

    fileprivate func bytes(below slot: Int) -> Int {
        var sum = 0
        for slot in 0..<slot { forEach(at: slot) { key, _ in sum += key.count + MemoryLayout<ChangeLog.Link>.stride } }
        return sum
    }

    fileprivate func copy(from slot: Int) -> Self {
        var copy = Self()
        for slot in slot..<heads.count {
            forEach(at: slot) { key, order in key.withUnsafeBytes { copy.add($0, at: slot, order) } }
        }
        return copy
    }

    private func forEach(at slot: Int, _ body: (_ key: ArraySlice<UInt8>, _ order: UInt32) -> Void) {
        var place = Int(heads[slot])
        while place >= 0 {
            let start = place == 0 ? 0 : changes[place - 1].keyEnd
            body(keys[start..<changes[place].keyEnd], changes[place].order)
            place = Int(changes[place].next)
        }
    }

    fileprivate func changes(at slot: Int) -> [(key: [UInt8], order: UInt32)] {
        var found: [(key: [UInt8], order: UInt32)] = []
        forEach(at: slot) { found.append((Array($0), $1)) }
        if found.count > 1 { found.sort { $0.order < $1.order } }
        return found
    }
}
