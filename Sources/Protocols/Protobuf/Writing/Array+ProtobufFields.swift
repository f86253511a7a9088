internal import Bytes

/// Singular fields. A field with its default value is left out, as proto3 requires.
extension [UInt8] {
    @inlinable
    public mutating func appendField(_ number: Int, _ value: UInt64) {
        if value != 0 { appendElement(number, value) }
    }

    /// Appends up to four integer fields in one step. Their numbers begin with `first`, and are below 16.
    public mutating func appendFields(
        from first: UInt8, _ a: UInt64, _ b: UInt64, _ c: UInt64, _ d: UInt64 = 0
    ) {
        append(atMost: 4 * (1 + ByteWriter.varintBytesMax)) { writer in
            @inline(__always)
            func write(_ number: UInt8, _ value: UInt64) {
                guard value != 0 else { return }
                writer.write(number << 3 | WireType.varint.rawValue)
                writer.writeVarint(value)
            }
            write(first, a)
            write(first + 1, b)
            write(first + 2, c)
            write(first + 3, d)
        }
    }

    /// Negative numbers take ten bytes.
    @inlinable
    public mutating func appendField(_ number: Int, _ value: Int64) {
        if value != 0 { appendElement(number, value) }
    }

    @inlinable
    public mutating func appendField(_ number: Int, _ value: UInt32) {
        if value != 0 { appendElement(number, UInt64(value)) }
    }

    @inlinable
    public mutating func appendField(_ number: Int, _ value: Bool) {
        if value { appendElement(number, UInt64(1)) }
    }

    @inlinable
    public mutating func appendField<Value: ProtobufEnum>(_ number: Int, _ value: Value) {
        if value.rawValue != 0 { appendElement(number, Int64(value.rawValue)) }
    }

    @inlinable
    public mutating func appendField(_ number: Int, _ value: [UInt8]) {
        if !value.isEmpty { appendElement(number, value) }
    }

    /// For bytes in borrowed memory.
    @inlinable
    public mutating func appendField(_ number: Int, _ value: UnsafeRawBufferPointer) {
        if !value.isEmpty { appendElement(number, value) }
    }

    @inlinable
    public mutating func appendField(_ number: Int, _ value: String) {
        if !value.isEmpty { appendElement(number, value) }
    }

    /// A message that is present is written even if it is empty.
    @inlinable
    public mutating func appendField<Message: ProtobufMessage>(_ number: Int, _ message: Message?) {
        if let message { appendElement(number, message) }
    }
}
