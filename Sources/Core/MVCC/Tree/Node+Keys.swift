internal import Bytes

/// Inserts keys into a node and removes them.
extension Node {
    /// Arrays grow by a few elements instead of doubling: otherwise most of a store's memory would be unused capacity in nodes.
    private static let growth = 8

    func insertKey(_ key: UnsafeRawBufferPointer, at index: Int) {
        if keyBytes.capacity < keyBytes.count + key.count {
            keyBytes.reserveCapacity(
                keyBytes.count + max(key.count, min(key.count * Self.growth, Self.keyBytesMax / 8)))
        }
        keyBytes.insert(contentsOf: key, at: keyStart(index))
        insertSlot(for: key, at: index)
    }

    func insertKey(_ key: [UInt8], at index: Int) { key.withUnsafeBytes { insertKey($0, at: index) } }

    func removeKey(at index: Int) { removeKeys(index..<(index + 1)) }

    func removeKeys(_ range: Range<Int>) {
        guard let last = range.last else { return }
        let (start, end) = (keyStart(range.lowerBound), keyEnd(last))
        keyBytes.removeSubrange(start..<end)
        slots.removeSubrange(range)
        shiftEnds(from: range.lowerBound, by: start - end)
    }

    func insertRecord(_ record: VersionID, at index: Int) {
        Self.makeRoom(in: &records)
        records.insert(record, at: index)
    }

    /// Appends the keys in `range` of `other`.
    func appendKeys(_ range: Range<Int>, of other: Node) {
        guard !range.isEmpty else { return }
        let start = other.keyStart(range.lowerBound)
        let shift = keyBytes.count - start
        keyBytes.append(contentsOf: other.keyBytes[start..<other.keyEnd(range.upperBound - 1)])
        for index in range { slots.append(UInt64(other.keyEnd(index) + shift)) }
        refreshHeads()
    }

    /// Recomputes the common prefix and the heads of all keys. The keys are in order, so the first and the last one determine the prefix.
    func refreshHeads() {
        guard keyCount > 0 else { return }
        keyBytes.withUnsafeBytes { bytes in
            prefixCount = Self.countShared(
                UnsafeRawBufferPointer(rebasing: bytes[..<keyEnd(0)]),
                UnsafeRawBufferPointer(rebasing: bytes[keyStart(keyCount - 1)..<keyEnd(keyCount - 1)]))
            var start = 0
            for index in slots.indices {
                let end = keyEnd(index)
                let key = UnsafeRawBufferPointer(rebasing: bytes[start..<end])
                slots[index] = UInt64(Self.head(of: key, behind: prefixCount)) << 32 | UInt64(end)
                start = end
            }
        }
    }

    /// Adds the slot for a key whose bytes were already inserted.
    private func insertSlot(for key: UnsafeRawBufferPointer, at index: Int) {
        let (start, length) = (keyStart(index), key.count)
        Self.makeRoom(in: &slots)
        slots.insert(UInt64(start), at: index)
        shiftEnds(from: index, by: length)
        let sharesPrefix =
            keyCount > 1
            && keyBytes.withUnsafeBytes { bytes in
                // All other keys have the prefix, so comparing with any of them is enough.
                let other = index == 0 ? start + length : 0
                return prefixCount <= key.count
                    && compareBytes(
                        UnsafeRawBufferPointer(rebasing: bytes[other..<(other + prefixCount)]),
                        UnsafeRawBufferPointer(rebasing: key[..<prefixCount])) == 0
            }
        if sharesPrefix {
            slots[index] |= UInt64(Self.head(of: key, behind: prefixCount)) << 32
        } else {
            refreshHeads()
        }
    }

    private func shiftEnds(from index: Int, by distance: Int) {
        // Modulo 2⁶⁴: an end neither exceeds the lower half nor becomes negative, so the heads do not change.
        let amount = UInt64(bitPattern: Int64(distance))
        slots.withUnsafeMutableBufferPointer { slots in
            for at in index..<slots.count { slots[at] &+= amount }
        }
    }

    private static func countShared(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Int {
        let most = min(a.count, b.count)
        var count = 0
        while count < most, a[count] == b[count] { count &+= 1 }
        return count
    }

    private static func makeRoom<Element>(in array: inout [Element]) {
        if array.count == array.capacity { array.reserveCapacity(array.count + growth) }
    }
}
