/// Searches for a key in one node.
extension Node {
    /// The number of keys before `key`, and whether the next one is `key`.
    func search(_ key: UnsafeRawBufferPointer) -> (index: Int, isAtKey: Bool) {
        keyBytes.withUnsafeBytes { bytes in
            slots.withUnsafeBufferPointer { slots in
                guard !slots.isEmpty else { return (0, false) }
                let shared = prefixCount
                let order = compareBytes(
                    UnsafeRawBufferPointer(rebasing: key[..<min(key.count, shared)]),
                    UnsafeRawBufferPointer(rebasing: bytes[..<shared]))
                guard order == 0 else { return (order < 0 ? 0 : slots.count, false) }
                let head = Self.head(of: key, behind: shared)
                var (low, high) = (0, slots.count)
                while low < high {
                    let middle = (low &+ high) &>> 1
                    let slot = slots[middle]
                    var isBefore = UInt32(truncatingIfNeeded: slot &>> 32) < head
                    if UInt32(truncatingIfNeeded: slot &>> 32) == head {
                        let start = middle == 0 ? 0 : Self.end(slots[middle &- 1])
                        let order = compareBytes(UnsafeRawBufferPointer(rebasing: bytes[start..<Self.end(slot)]), key)
                        if order == 0 { return (middle, true) }
                        isBefore = order < 0
                    }
                    if isBefore { low = middle &+ 1 } else { high = middle }
                }
                return (low, false)
            }
        }
    }

    /// The child of an inner node to which the key belongs.
    @inline(__always)
    func child(for key: UnsafeRawBufferPointer) -> Int {
        let (index, isAtKey) = search(key)
        return isAtKey ? index &+ 1 : index
    }

    /// The key between two children.
    struct Separator {
        let node: Node
        let index: Int

        func isBehind(_ key: UnsafeRawBufferPointer) -> Bool { node.isBehind(index, key) }
    }

    /// Whether the key at `index` is after `key`. Also true for the index after the last key.
    func isBehind(_ index: Int, _ key: UnsafeRawBufferPointer) -> Bool {
        index >= keyCount || withKey(index) { compareBytes($0, key) > 0 }
    }

    /// The four bytes after the first `count` bytes as a number, padded with zeros. The head of a key is never higher than that of a later key.
    @inline(__always)
    static func head(of key: UnsafeRawBufferPointer, behind count: Int) -> UInt32 {
        let left = key.count &- count
        if left >= 4 { return UInt32(bigEndian: key.loadUnaligned(fromByteOffset: count, as: UInt32.self)) }
        if key.count >= 4 {
            return UInt32(bigEndian: key.loadUnaligned(fromByteOffset: key.count &- 4, as: UInt32.self))
                << (32 - 8 * left)
        }
        var head: UInt32 = 0
        for offset in 0..<4 { head = head &<< 8 | (offset < left ? UInt32(key[count + offset]) : 0) }
        return head
    }
}
