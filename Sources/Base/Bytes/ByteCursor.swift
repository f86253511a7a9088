/// Reads integers and byte strings from the front of a buffer. A read past the end returns nil.
///
/// The cursor borrows memory: use it inside the `withUnsafeBytes` scope that made its buffer, never outside.
public struct ByteCursor {
    @usableFromInline var unread: UnsafeRawBufferPointer

    @inlinable
    public init(_ bytes: UnsafeRawBufferPointer) { unread = bytes }

    /// The unread bytes.
    @inlinable public var rest: UnsafeRawBufferPointer { unread }

    @inlinable public var count: Int { rest.count }
    @inlinable public var isAtEnd: Bool { unread.isEmpty }

    @inlinable
    public mutating func readBigEndian<Integer: FixedWidthInteger>(_ type: Integer.Type = Integer.self) -> Integer? {
        guard unread.count >= MemoryLayout<Integer>.size else { return nil }
        let integer = unread.loadUnaligned(as: Integer.self)
        unread = UnsafeRawBufferPointer(rebasing: unread[MemoryLayout<Integer>.size...])
        return Integer(bigEndian: integer)
    }

    /// Reads a base-128 varint. Nil when it is truncated, longer than ten bytes or over 64 bits.
    @inlinable @inline(__always)
    public mutating func readVarint() -> UInt64? {
        // Fast path: most varints are lengths of one byte.
        guard let first = unread.first, first < 0x80 else { return readLongVarint() }
        unread = UnsafeRawBufferPointer(rebasing: unread[1...])
        return UInt64(first)
    }

    @usableFromInline
    mutating func readLongVarint() -> UInt64? {
        let (bytes, end) = (unread, min(unread.count, 10))
        var (value, position) = (UInt64(0), 0)
        while position < end {
            let byte = bytes[position]
            value |= UInt64(byte & 0x7F) &<< UInt64(truncatingIfNeeded: 7 &* position)
            position &+= 1
            guard byte < 0x80 else { continue }
            if position == 10, byte > 1 { return nil }
            unread = UnsafeRawBufferPointer(rebasing: bytes[position...])
            return value
        }
        return nil
    }

    /// Reads `count` bytes without copying them. Nil when there are fewer, or `count` is negative.
    @inlinable
    public mutating func readSlice(_ count: Int) -> UnsafeRawBufferPointer? {
        guard count >= 0, count <= unread.count else { return nil }
        let slice = UnsafeRawBufferPointer(rebasing: unread[..<count])
        unread = UnsafeRawBufferPointer(rebasing: unread[count...])
        return slice
    }

    @inlinable
    public mutating func readBytes(_ count: Int) -> [UInt8]? {
        readSlice(count).map { [UInt8]($0) }
    }

    /// Reads a varint count, and that many bytes without copying them.
    @inlinable @inline(__always)
    public mutating func readLengthPrefixedSlice() -> UnsafeRawBufferPointer? {
        guard let length = readVarint() else { return nil }
        return readSlice(Int(clamping: length))
    }

    /// Reads a varint count, checks it against `bytesMax`, then reads that many bytes.
    @inlinable
    public mutating func readLengthPrefixed(bytesMax: Int = .max) -> [UInt8]? {
        guard let length = readVarint(), length <= UInt64(clamping: bytesMax), length <= UInt64(unread.count) else {
            return nil
        }
        return readBytes(Int(length))
    }
}
