/// A node of an ``OrderedTree``: a leaf with records, or an inner node with children.
///
/// Keys are packed in one array instead of separate objects. A node is changed only through the only reference to it and is immutable otherwise,
/// so it is safe to send. For the same reason accesses cannot overlap. The run-time check for that takes a tenth of a search, so it is disabled.
final class Node: @unchecked Sendable {
    /// The concatenated keys. In an inner node, key `i` separates child `i` from child `i + 1`: it is greater than every key in the first,
    /// and not greater than any key in the second.
    @exclusivity(unchecked) var keyBytes: [UInt8]
    /// For each key, its head in the upper half and its end in `keyBytes` in the lower half.
    ///
    /// A search compares the heads, which are close together in memory, and reads a key itself only if they are equal.
    /// The time of a search in a large tree depends mainly on the number of cache lines that it reads.
    @exclusivity(unchecked) var slots: [UInt64]
    /// The length of the prefix that all keys of the node have in common. A key's head is the four bytes after it.
    @exclusivity(unchecked) var prefixCount: Int
    /// The records of a leaf, one for each key.
    @exclusivity(unchecked) var records: [VersionID]
    /// The children of an inner node, one more than keys. Empty in a leaf.
    @exclusivity(unchecked) var children: [Node]
    /// The number of records below each child.
    @exclusivity(unchecked) var counts: [Int]

    init(
        keyBytes: [UInt8] = [],
        slots: [UInt64] = [],
        prefixCount: Int = 0,
        records: [VersionID] = [],
        children: [Node] = [],
        counts: [Int] = []
    ) {
        self.keyBytes = keyBytes
        self.slots = slots
        self.prefixCount = prefixCount
        self.records = records
        self.children = children
        self.counts = counts
    }

    func copy() -> Node {
        Node(
            keyBytes: keyBytes, slots: slots, prefixCount: prefixCount, records: records,
            children: children, counts: counts)
    }

    /// Maximum number of keys in a node. A node of 2 KiB is still small enough for fast insertions in the middle.
    static let keysMax = 64
    /// Maximum bytes of keys in a node that has enough keys to be split, so that long keys do not slow down insertions.
    static let keyBytesMax = 8192
    /// A node with fewer keys is joined with a neighbour, if the result has room for more.
    static let keysMin = 16

    var isLeaf: Bool { children.isEmpty }
    var keyCount: Int { slots.count }

    /// The number of records in and below this node.
    var recordCount: Int { isLeaf ? records.count : counts.reduce(0, +) }

    var isOverfull: Bool {
        keyCount > Self.keysMax || (keyBytes.count > Self.keyBytesMax && keyCount > 3)
    }

    func keyStart(_ index: Int) -> Int { index == 0 ? 0 : keyEnd(index - 1) }
    func keyEnd(_ index: Int) -> Int { Self.end(slots[index]) }

    func key(_ index: Int) -> ArraySlice<UInt8> { keyBytes[keyStart(index)..<keyEnd(index)] }

    func withKey<R>(_ index: Int, _ body: (UnsafeRawBufferPointer) -> R) -> R {
        let bounds = keyStart(index)..<keyEnd(index)
        return keyBytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[bounds])) }
    }

    static func end(_ slot: UInt64) -> Int { Int(UInt32(truncatingIfNeeded: slot)) }
}

/// Splits and joins nodes.
extension Node {
    struct Split {
        /// The key that separates the two halves.
        var separator: [UInt8]
        var right: Node
    }

    /// Moves the upper part into a new node. `inserted` is the index of the last inserted key. If that is the end of the node, only this key moves,
    /// so that keys inserted in ascending order leave full nodes.
    func split(inserted: Int) -> Split {
        isLeaf ? splitLeaf(inserted: inserted) : splitInner(inserted: inserted)
    }

    private func splitLeaf(inserted: Int) -> Split {
        let middle = inserted == keyCount - 1 ? inserted : keyCount / 2
        let separator = Array(key(middle))
        let right = Node(records: Array(records[middle...]))
        right.appendKeys(middle..<keyCount, of: self)
        records = Array(records[..<middle])
        cutKeys(to: middle)
        return Split(separator: separator, right: right)
    }

    private func splitInner(inserted: Int) -> Split {
        let middle = inserted == keyCount - 1 ? inserted - 1 : keyCount / 2
        let separator = Array(key(middle))
        let right = Node(
            children: Array(children[(middle + 1)...]), counts: Array(counts[(middle + 1)...]))
        right.appendKeys((middle + 1)..<keyCount, of: self)
        children = Array(children[...middle])
        counts = Array(counts[...middle])
        cutKeys(to: middle)
        return Split(separator: separator, right: right)
    }

    /// Keeps the first `count` keys, in arrays without unused capacity.
    private func cutKeys(to count: Int) {
        keyBytes = Array(keyBytes[..<keyStart(count)])
        slots = Array(slots[..<count])
        refreshHeads()
    }

    /// Whether this node and `next` can be joined and still have room for more keys.
    func fits(with next: Node) -> Bool {
        keyCount + next.keyCount < Self.keysMax * 3 / 4
            && keyBytes.count + next.keyBytes.count < Self.keyBytesMax * 3 / 4
    }

    /// Moves everything from the next node into this one.
    func absorb(_ next: Node, separator: [UInt8]) {
        if !isLeaf {
            insertKey(separator, at: keyCount)
            children.append(contentsOf: next.children)
            counts.append(contentsOf: next.counts)
        }
        records.append(contentsOf: next.records)
        appendKeys(0..<next.keyCount, of: next)
    }
}
