internal import Bytes

/// Up to 64 versions in one allocation: the start of each (2 bytes), and then the versions, as ``VersionLayout`` describes them.
///
/// A version keeps its slot when the chunk is packed, so nothing that refers to it has to change.
struct VersionChunk: Sendable {
    private static let tableBytes = 64 * 2
    /// A chunk is full from this size on, so that every start fits into two bytes. Stored snapshots have such chunks.
    private static let bytesMax = 32 << 10
    /// The header of an array, and what the allocator adds to it.
    static let allocationBytes = 48

    private var bytes: [UInt8] = []
    private(set) var longValues: [[UInt8]] = []
    /// The slots with a version in `bytes`. `alive` has those that were not removed, and `withLongValue` those of
    /// `alive` with a long value.
    private var stored = SlotSet()
    private(set) var alive = SlotSet()
    private var withLongValue = SlotSet()
    private var removedBytes = 0

    var isEmpty: Bool { alive.isEmpty }
    var isFull: Bool { stored[63] || bytes.count >= Self.bytesMax }
    var isSparse: Bool { removedBytes > bytes.count / 8 }
    /// The memory of the chunk, without its long values.
    var memoryBytes: Int { bytes.count + Self.allocationBytes + MemoryLayout<Self>.stride }

    /// Nil if the version was removed.
    @inline(__always)
    func layout(of id: VersionID) -> VersionLayout? {
        guard alive[id.slot] else { return nil }
        let start = start(stored.rank(of: id.slot))
        return bytes.withUnsafeBytes { VersionLayout(id, in: $0, at: start) }
    }

    @inline(__always)
    func record(of id: VersionID) -> VersionRecord? {
        guard let layout = layout(of: id) else { return nil }
        let longValue = layout.hasLongValue ? longValues[withLongValue.rank(of: id.slot)] : []
        return VersionRecord(layout: layout, chunk: bytes, longValue: longValue)
    }

    @inline(__always)
    private func start(_ rank: Int) -> Int { Int(bytes[2 &* rank]) | Int(bytes[2 &* rank &+ 1]) << 8 }

    /// Adds a version in the next slot of a chunk that was not packed. Returns its bytes in the chunk.
    @inline(__always)
    mutating func append(
        _ id: VersionID, _ header: VersionHeader, key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer,
        longValue: () -> [UInt8]
    ) -> Int {
        if bytes.isEmpty { bytes.append(contentsOf: repeatElement(0, count: Self.tableBytes)) }
        let (start, isLong) = (bytes.count, value.count > VersionLayout.inlineValueBytesMax)
        bytes.append(atMost: VersionLayout.headerBytesMax + key.count + (isLong ? 0 : value.count)) {
            VersionLayout.write(id, header, key: key, value: value, to: &$0)
        }
        bytes.withUnsafeMutableBytes {
            $0.storeBytes(of: UInt16(start).littleEndian, toByteOffset: 2 * Int(id.slot), as: UInt16.self)
        }
        (stored[id.slot], alive[id.slot], withLongValue[id.slot]) = (true, true, isLong)
        if isLong { longValues.append(longValue()) }
        return bytes.count - start
    }

    /// Frees a long value at once, and the rest when the chunk is packed.
    mutating func remove(_ id: VersionID, size: Int) {
        if withLongValue[id.slot] { longValues.remove(at: withLongValue.rank(of: id.slot)) }
        (alive[id.slot], withLongValue[id.slot]) = (false, false)
        removedBytes += size
    }

    /// The version must have a lease.
    mutating func clearLease(of id: VersionID) {
        let start = start(stored.rank(of: id.slot))
        for offset in VersionLayout.leaseBytes { bytes[start + offset] = 0 }
    }

    /// A copy without removed versions and spare capacity.
    func packed() -> VersionChunk {
        var copy = self
        (copy.stored, copy.removedBytes) = (alive, 0)
        copy.bytes = bytes.withUnsafeBytes { old in
            if stored == alive, stored[63] { return [UInt8](old) }
            let count = stored.count
            let kept = (0..<64).filter { alive[$0] }.map { slot in
                let rank = stored.rank(of: slot)
                return start(rank)..<(rank + 1 < count ? start(rank + 1) : old.count)
            }
            return [UInt8](atMost: kept.reduce(0) { $0 + 2 + $1.count }) { writer in
                var next = 2 * kept.count
                for record in kept {
                    writer.writeBigEndian(UInt16(next).byteSwapped)
                    next += record.count
                }
                for record in kept { writer.write(UnsafeRawBufferPointer(rebasing: old[record])) }
            }
        }
        return copy
    }

    /// Makes it an empty chunk that keeps a buffer of the usual size.
    mutating func reset() {
        bytes.removeAll(keepingCapacity: bytes.capacity <= 2 * Self.bytesMax)
        (longValues, stored, alive, withLongValue, removedBytes) = ([], SlotSet(), SlotSet(), SlotSet(), 0)
    }
}

/// A snapshot has the versions of a chunk as they are in memory.
extension VersionChunk {
    /// Appends the versions that were not removed, after their length. The chunk must not be empty.
    func appendVersions(to buffer: inout [UInt8]) {
        guard stored == alive else { return packed().appendVersions(to: &buffer) }
        buffer.appendVarint(UInt64(bytes.count - start(0)))
        buffer += bytes[start(0)...]
    }

    /// Nil unless `versions` has exactly one version for each slot. ``addLongValue(_:)`` must then add the long values of `layouts`.
    init?(number: UInt64, slots: SlotSet, versions: UnsafeRawBufferPointer, layouts: inout [VersionLayout]) {
        layouts.removeAll(keepingCapacity: true)
        var position = 0
        for slot in 0..<UInt64(64) where slots[slot] {
            let layout = VersionLayout(VersionID(number: number << 6 | slot), in: versions, at: position)
            let lengths = 0...Int(SnapshotFormat.lengthMax)
            guard position < Self.bytesMax, lengths.contains(layout.keyCount), lengths.contains(layout.valueCount),
                layout.keyStart - position <= VersionLayout.headerBytesMax, layout.size <= versions.count - position
            else { return nil }
            withLongValue[slot] = layout.hasLongValue
            position += layout.size
            layouts.append(layout)
        }
        guard !slots.isEmpty, position == versions.count else { return nil }
        (stored, alive) = (slots, slots)
        bytes = [UInt8](atMost: 2 * layouts.count + versions.count) { writer in
            var next = 2 * layouts.count
            for layout in layouts {
                writer.writeBigEndian(UInt16(next).byteSwapped)
                next += layout.size
            }
            writer.write(versions)
        }
    }

    mutating func addLongValue(_ value: [UInt8]) { longValues.append(value) }
}
