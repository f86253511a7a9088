/// Appends integers and length-prefixed bytes to a byte array. All integers are big-endian or varints.
extension [UInt8] {
    @inlinable
    public mutating func appendBigEndian<Integer: FixedWidthInteger>(_ integer: Integer) {
        Swift.withUnsafeBytes(of: integer.bigEndian) { append(contentsOf: $0) }
    }

    /// Appends a base-128 varint, least significant group first, at most ten bytes.
    @inlinable
    public mutating func appendVarint(_ integer: UInt64) {
        if integer < 0x80 { append(UInt8(truncatingIfNeeded: integer)) } else { appendLongVarint(integer) }
    }

    @usableFromInline
    mutating func appendLongVarint(_ integer: UInt64) {
        guard integer >= 1 << 21 else {
            append(UInt8(truncatingIfNeeded: integer) | 0x80)
            return appendVarint(integer >> 7)
        }
        append(atMost: ByteWriter.varintBytesMax) { $0.writeVarint(integer) }
    }

    /// Appends the count as a varint, then the bytes.
    @inlinable
    public mutating func appendLengthPrefixed(_ bytes: [UInt8]) {
        appendVarint(UInt64(bytes.count))
        append(contentsOf: bytes)
    }

    /// Makes it a copy of the bytes. That needs no allocation if it has the capacity and is not shared.
    public mutating func replace(with bytes: UnsafeRawBufferPointer) {
        guard bytes.count <= capacity else { return self = [UInt8](bytes) }
        if count == bytes.count { return withUnsafeMutableBytes { $0.copyMemory(from: bytes) } }
        removeAll(keepingCapacity: true)
        append(contentsOf: bytes)
    }

    /// Overwrites the integer at `offset`, for lengths and checksums that are known only after the data is written.
    @inlinable
    public mutating func overwriteBigEndian<Integer: FixedWidthInteger>(_ integer: Integer, at offset: Int) {
        invariant(
            offset >= 0 && offset + MemoryLayout<Integer>.size <= count, "an overwritten integer lies in the array")
        Swift.withUnsafeBytes(of: integer.bigEndian) { source in
            for position in 0..<source.count { self[offset + position] = source[position] }
        }
    }
}
