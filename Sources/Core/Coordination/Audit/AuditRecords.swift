internal import Bytes

/// Encoded ``WriteRecord``s, oldest first, appended to chunks of bytes. A copy shares the chunks, and a change copies one of them.
struct AuditRecords: Sendable {
    private struct Chunk: Sendable {
        /// The number of records that were appended before this chunk.
        let first: Int
        /// The records without their values, and the end of each.
        var bytes: [UInt8] = []
        var ends: [UInt32] = []
        /// The values of each record are stored separately, because they are deleted before it.
        var values: [[UInt8]] = []

        func range(_ slot: Int) -> Range<Int> { (slot == 0 ? 0 : Int(ends[slot - 1]))..<Int(ends[slot]) }
    }

    /// A chunk is full from this size on.
    private static let chunkBytes = 60 << 10

    private(set) var count = 0
    private var chunks: [Chunk] = []
    /// The number of records that were removed.
    private var removed = 0

    subscript(position: Int) -> [UInt8] {
        let (chunk, slot) = place(of: position)
        return Array(chunks[chunk].bytes[chunks[chunk].range(slot)]) + chunks[chunk].values[slot]
    }

    /// The time and the number of a record.
    func head(at position: Int) -> (time: UInt64, number: UInt64) {
        let (chunk, slot) = place(of: position)
        let start = chunks[chunk].range(slot).lowerBound
        return chunks[chunk].bytes.withUnsafeBytes { bytes in
            var cursor = ByteCursor(UnsafeRawBufferPointer(rebasing: bytes[start...]))
            return (cursor.readBigEndian() ?? 0, cursor.readBigEndian() ?? 0)
        }
    }

    /// Returns the length of the record's encoding.
    mutating func append(_ record: WriteRecord) -> Int {
        if chunks.isEmpty || chunks[chunks.count - 1].bytes.count >= Self.chunkBytes { beginChunk() }
        let (last, values) = (chunks.count - 1, record.encodedValues)
        let start = chunks[last].bytes.count
        record.encodeWithoutValues(to: &chunks[last].bytes)
        let end = chunks[last].bytes.count
        chunks[last].ends.append(UInt32(end))
        chunks[last].values.append(values)
        count += 1
        return end - start + values.count
    }

    /// Returns the bytes by which the record is shorter now.
    mutating func removeValues(at position: Int) -> Int {
        let (chunk, slot) = place(of: position)
        let (bytes, range) = (chunks[chunk].values[slot].count, chunks[chunk].range(slot))
        guard bytes > 0 else { return 0 }
        chunks[chunk].values[slot] = []
        chunks[chunk].bytes.withUnsafeMutableBytes {
            WriteRecord.removeValueFlags(UnsafeMutableRawBufferPointer(rebasing: $0[range]))
        }
        return bytes
    }

    /// Returns the bytes by which the record is longer now.
    mutating func replace(at position: Int, by record: WriteRecord) -> Int {
        let (chunk, slot) = place(of: position)
        let (range, values) = (chunks[chunk].range(slot), record.encodedValues)
        var bytes: [UInt8] = []
        record.encodeWithoutValues(to: &bytes)
        let (growth, oldValues) = (bytes.count - range.count, chunks[chunk].values[slot].count)
        chunks[chunk].bytes.replaceSubrange(range, with: bytes)
        chunks[chunk].ends.withUnsafeMutableBufferPointer { ends in
            for later in slot..<ends.count { ends[later] = UInt32(Int(ends[later]) + growth) }
        }
        chunks[chunk].values[slot] = values
        return growth + values.count - oldValues
    }

    /// Returns the length of the removed record's encoding.
    mutating func removeFirst() -> Int {
        let slot = removed - chunks[0].first
        let bytes = chunks[0].range(slot).count + chunks[0].values[slot].count
        chunks[0].values[slot] = []
        (count, removed) = (count - 1, removed + 1)
        if slot + 1 == chunks[0].ends.count { chunks.removeFirst() }
        return bytes
    }

    /// Begins a new chunk, and frees the spare capacity of the full one.
    private mutating func beginChunk() {
        if let last = chunks.indices.last { chunks[last].bytes = chunks[last].bytes.withUnsafeBytes { [UInt8]($0) } }
        chunks.append(Chunk(first: removed + count))
    }

    private func place(of position: Int) -> (chunk: Int, slot: Int) {
        let wanted = position + removed
        var (low, high) = (0, chunks.count - 1)
        while low < high {
            let middle = (low + high + 1) / 2
            if chunks[middle].first <= wanted { low = middle } else { high = middle - 1 }
        }
        return (low, wanted - chunks[low].first)
    }
}
