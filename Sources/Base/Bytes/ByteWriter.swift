/// Writes into memory of a known size. An array checks its owner and its capacity for each part that is appended; this checks only the bounds.
///
/// Writing more than was announced stops the process.
public struct ByteWriter {
    @usableFromInline let buffer: UnsafeMutableRawBufferPointer
    @usableFromInline var count = 0

    /// The most bytes that a varint takes.
    @inlinable public static var varintBytesMax: Int { 10 }

    @inlinable
    init(_ buffer: UnsafeMutableRawBufferPointer) { self.buffer = buffer }

    /// Lends `use` what `body` has written. Few bytes need no allocation.
    @inlinable @inline(__always)
    public static func withBytes<Result>(
        atMost size: Int, _ body: (inout ByteWriter) -> Void, _ use: (UnsafeRawBufferPointer) -> Result
    ) -> Result {
        withUnsafeTemporaryAllocation(byteCount: size, alignment: 1) { buffer in
            var writer = ByteWriter(buffer)
            body(&writer)
            return use(UnsafeRawBufferPointer(rebasing: buffer[..<writer.count]))
        }
    }

    @inlinable @inline(__always)
    public mutating func write(_ byte: UInt8) { buffer[advance(by: 1)] = byte }

    @inlinable @inline(__always)
    public mutating func writeBigEndian<Integer: FixedWidthInteger & BitwiseCopyable>(_ integer: Integer) {
        buffer.storeBytes(
            of: integer.bigEndian, toByteOffset: advance(by: MemoryLayout<Integer>.size), as: Integer.self)
    }

    @inlinable @inline(__always)
    public mutating func writeVarint(_ integer: UInt64) {
        guard integer >= 0x80 else { return write(UInt8(truncatingIfNeeded: integer)) }
        writeLongVarint(integer)
    }

    @usableFromInline
    mutating func writeLongVarint(_ integer: UInt64) {
        let buffer = buffer
        var (rest, position) = (integer, advance(by: Self.size(ofVarint: integer)))
        while rest >= 0x80 {
            buffer[position] = UInt8(truncatingIfNeeded: rest) | 0x80
            (rest, position) = (rest &>> 7, position &+ 1)
        }
        buffer[position] = UInt8(truncatingIfNeeded: rest)
    }

    /// From one to ten bytes.
    @inlinable @inline(__always)
    public static func size(ofVarint value: UInt64) -> Int { (70 &- (value | 1).leadingZeroBitCount) / 7 }

    @inlinable @inline(__always)
    public mutating func write(_ bytes: [UInt8]) { bytes.withUnsafeBytes { write($0) } }

    @inlinable @inline(__always)
    public mutating func write(_ bytes: UnsafeRawBufferPointer) {
        guard let source = bytes.baseAddress, let start = buffer.baseAddress else { return }
        (start + advance(by: bytes.count)).copyMemory(from: source, byteCount: bytes.count)
    }

    /// Writes the count as a varint, then the bytes.
    @inlinable @inline(__always)
    public mutating func writeLengthPrefixed(_ bytes: [UInt8]) {
        writeVarint(UInt64(bytes.count))
        write(bytes)
    }

    /// Returns the position of the next `size` bytes.
    @inlinable @inline(__always)
    mutating func advance(by size: Int) -> Int {
        invariant(size <= buffer.count &- count, "a writer stays within the size that was announced")
        defer { count &+= size }
        return count
    }
}

extension [UInt8] {
    /// The bytes that `body` writes, in one allocation.
    @inlinable @inline(__always)
    public init(atMost size: Int, _ body: (inout ByteWriter) -> Void) {
        // The initializer below looks up the array's type at run time, which costs more than a copy of this size.
        guard size > 1_024 else {
            self = ByteWriter.withBytes(atMost: size, body) { [UInt8]($0) }
            return
        }
        self.init(unsafeUninitializedCapacity: size) { buffer, count in
            var writer = ByteWriter(UnsafeMutableRawBufferPointer(buffer))
            body(&writer)
            count = writer.count
        }
    }

    /// Appends the bytes that `body` writes, in one step. For a few small fields: they pass through the stack.
    @inlinable @inline(__always)
    public mutating func append(atMost size: Int, _ body: (inout ByteWriter) -> Void) {
        ByteWriter.withBytes(atMost: size, body) { append(contentsOf: $0) }
    }
}
