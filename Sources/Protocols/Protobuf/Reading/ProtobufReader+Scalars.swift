public import Bytes

/// Scalar fields. If a field occurs several times, the last one wins.
extension ProtobufReader {
    /// The field as a varint, or nil when it has another wire type and was skipped.
    @inlinable
    public mutating func readVarint() throws(ProtobufError) -> UInt64? {
        guard wireType == .varint else {
            try skipField()
            return nil
        }
        return try takeVarint()
    }

    /// The field as `bytes`, copied once, or nil when it has another wire type and was skipped.
    @inlinable
    public mutating func readBytes() throws(ProtobufError) -> [UInt8]? {
        guard wireType == .lengthDelimited else {
            try skipField()
            return nil
        }
        let slice = try takeSlice()
        return arrays.copy(of: slice)
    }

    /// The field's bytes without a copy, or nil when it has another wire type and was skipped.
    @inlinable
    public mutating func readSlice() throws(ProtobufError) -> UnsafeRawBufferPointer? {
        guard wireType == .lengthDelimited else {
            try skipField()
            return nil
        }
        return try takeSlice()
    }

    /// The field as a `string`, or nil when it has another wire type and was skipped.
    @inlinable
    public mutating func readString() throws(ProtobufError) -> String? {
        guard wireType == .lengthDelimited else {
            try skipField()
            return nil
        }
        // Decoding replaces invalid bytes. Even with this comparison it is faster than `String(validating:as:)`.
        let slice = try takeSlice()
        var string = String(decoding: slice, as: UTF8.self)
        guard string.withUTF8({ $0.elementsEqual(slice) }) else { throw .invalidUTF8 }
        return string
    }

    @inlinable
    public mutating func read(into value: inout UInt64) throws(ProtobufError) {
        if let varint = try readVarint() { value = varint }
    }

    @inlinable
    public mutating func read(into value: inout Int64) throws(ProtobufError) {
        if let varint = try readVarint() { value = Int64(bitPattern: varint) }
    }

    /// Truncates a wider number to its low 32 bits, as the specification requires.
    @inlinable
    public mutating func read(into value: inout UInt32) throws(ProtobufError) {
        if let varint = try readVarint() { value = UInt32(truncatingIfNeeded: varint) }
    }

    @inlinable
    public mutating func read(into value: inout Bool) throws(ProtobufError) {
        if let varint = try readVarint() { value = varint != 0 }
    }

    @inlinable
    public mutating func read<Value: ProtobufEnum>(into value: inout Value) throws(ProtobufError) {
        if let varint = try readVarint() { value = Value(rawValue: Int32(truncatingIfNeeded: varint)) }
    }

    @inlinable
    public mutating func read(into value: inout [UInt8]) throws(ProtobufError) {
        if let bytes = try readBytes() { value = bytes }
    }

    @inlinable
    public mutating func read(into value: inout String) throws(ProtobufError) {
        if let string = try readString() { value = string }
    }
}
