internal import Bytes

/// Reads the fields of a snapshot from a buffer that may end anywhere. Distinguishes incomplete data from invalid data.
struct SnapshotReader {
    enum Stop: Error {
        /// At least this many more bytes are needed.
        case needsMore(Int)
        case malformed
    }

    var cursor: ByteCursor

    mutating func varint() throws(Stop) -> UInt64 {
        if let value = cursor.readVarint() { return value }
        throw cursor.count >= 10 ? .malformed : .needsMore(1)
    }

    /// Reads an integer between 0 and `most`.
    mutating func number(atMost most: Int64 = SnapshotFormat.numberMax) throws(Stop) -> Int64 {
        guard let number = Int64(exactly: try varint()), number <= most else { throw .malformed }
        return number
    }

    mutating func order() throws(Stop) -> UInt32 {
        guard let order = UInt32(exactly: try varint()) else { throw .malformed }
        return order
    }

    mutating func byte() throws(Stop) -> UInt8 {
        guard let byte = cursor.readBigEndian(UInt8.self) else { throw .needsMore(1) }
        return byte
    }

    /// Reads a big-endian integer.
    mutating func fixed<Integer: FixedWidthInteger>() throws(Stop) -> Integer {
        guard let integer = cursor.readBigEndian(Integer.self) else { throw .needsMore(1) }
        return integer
    }

    mutating func bytes(atMost most: UInt64 = SnapshotFormat.lengthMax) throws(Stop) -> UnsafeRawBufferPointer {
        let length = try varint()
        guard length <= most else { throw .malformed }
        guard let bytes = cursor.readSlice(Int(length)) else { throw .needsMore(Int(length) - cursor.count) }
        return bytes
    }
}
