public import Bytes

/// Length-delimited fields.
extension [UInt8] {
    /// Appends a submessage whose fields `body` appends; inserts its length before it afterwards.
    ///
    /// One byte is reserved for the length. A body of 128 bytes or more is moved up by the one to four missing bytes,
    /// which costs less than computing every size beforehand.
    @inlinable
    public mutating func appendMessage(_ number: Int, _ body: (inout [UInt8]) -> Void) {
        let start = beginMessage(number)
        body(&self)
        endMessage(begunAt: start)
    }

    /// For a body that is appended in several steps. Returns its position, for ``endMessage(begunAt:)``.
    @inlinable @inline(__always)
    public mutating func beginMessage(_ number: Int) -> Int {
        appendTag(number, .lengthDelimited)
        append(0)
        return count
    }

    @inlinable @inline(__always)
    public mutating func endMessage(begunAt start: Int) {
        let length = count - start
        if length < 0x80 {
            self[start - 1] = UInt8(truncatingIfNeeded: length)
        } else {
            insertLength(length, before: start)
        }
    }

    @usableFromInline
    mutating func insertLength(_ length: Int, before start: Int) {
        let missing = Self.varintSize(UInt64(length)) - 1
        append(contentsOf: repeatElement(0, count: missing))
        withUnsafeMutableBytes { buffer in
            guard let base = buffer.baseAddress else { return }
            (base + start + missing).copyMemory(from: base + start, byteCount: length)
            var rest = UInt64(length)
            for offset in (start - 1)..<(start + missing) {
                let isLast = offset == start + missing - 1
                buffer[offset] = UInt8(truncatingIfNeeded: rest & 0x7F) | (isLast ? 0 : 0x80)
                rest >>= 7
            }
        }
    }

    @inlinable
    mutating func appendTag(_ number: Int, _ type: WireType) {
        appendVarint(UInt64(number) << 3 | UInt64(type.rawValue))
    }

    /// The encoded size of a varint, from one to ten bytes.
    @inlinable
    public static func varintSize(_ value: UInt64) -> Int { ByteWriter.size(ofVarint: value) }
}
