public import Bytes

/// Parses the fields of an encoded message. Total: every byte sequence gives fields or a ``ProtobufError``.
///
/// The caller loops over ``nextField()`` and, for each number, calls one of the `read…` methods or ``skipField()``.
/// A known field with an unexpected wire type is skipped like an unknown one, as in the official implementations.
///
/// The reader borrows memory: use it inside the `withUnsafeBytes` scope that made its buffer, never outside.
public struct ProtobufReader: ~Copyable {
    @usableFromInline let bytes: UnsafeRawBufferPointer
    @usableFromInline var position = 0
    /// The end of the current message; between `position` and the end of `bytes`.
    @usableFromInline var end: Int
    /// The wire type of the current field.
    @usableFromInline var wireType = WireType.varint
    /// The number of the current field, which the end of a group must repeat.
    @usableFromInline var number = 0
    @usableFromInline var depthLeft: Int
    @usableFromInline var elementsLeft: Int
    /// Fields of bytes are copied into these.
    public var arrays = ReusedArrays()

    @inlinable
    public init(_ bytes: UnsafeRawBufferPointer, limits: ProtobufLimits) {
        self.bytes = bytes
        end = bytes.count
        depthLeft = limits.depthMax
        elementsLeft = limits.elementsMax
    }

    /// The number of the next field in the current message, or nil at its end.
    @inlinable
    public mutating func nextField() throws(ProtobufError) -> Int? {
        guard position < end else { return nil }
        let tag = try takeVarint()
        guard tag <= UInt64(UInt32.max), tag >= 8, let type = WireType(rawValue: UInt8(truncatingIfNeeded: tag & 7))
        else { throw .malformedTag }
        wireType = type
        number = Int(truncatingIfNeeded: tag >> 3)
        return number
    }

    // MARK: Primitives

    @inlinable
    mutating func takeVarint() throws(ProtobufError) -> UInt64 {
        guard position < end else { throw .truncated }
        let first = bytes[position]
        if first < 0x80 {
            position += 1
            return UInt64(first)
        }
        return try takeLongVarint()
    }

    @usableFromInline
    mutating func takeLongVarint() throws(ProtobufError) -> UInt64 {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while position < end {
            let byte = bytes[position]
            position += 1
            // The tenth byte holds only the 64th bit.
            if shift == 63, byte > 1 { throw .malformedVarint }
            value |= UInt64(byte & 0x7F) &<< shift
            if byte < 0x80 { return value }
            shift += 7
        }
        throw .truncated
    }

    /// Reads a length prefix and returns the position at which the bytes it covers end.
    @inlinable
    mutating func takeLength() throws(ProtobufError) -> Int {
        let length = try takeVarint()
        guard length <= UInt64(truncatingIfNeeded: end - position) else { throw .truncated }
        return position + Int(truncatingIfNeeded: length)
    }

    @inlinable
    mutating func takeSlice() throws(ProtobufError) -> UnsafeRawBufferPointer {
        let sliceEnd = try takeLength()
        let slice = UnsafeRawBufferPointer(rebasing: bytes[position..<sliceEnd])
        position = sliceEnd
        return slice
    }

    @inlinable
    mutating func countElement() throws(ProtobufError) {
        guard elementsLeft > 0 else { throw .tooManyElements }
        elementsLeft -= 1
    }
}

/// Submessages. A singular submessage that occurs several times is merged from all occurrences.
extension ProtobufReader {
    @inlinable
    public mutating func read<Message: ProtobufMessage>(into message: inout Message?) throws(ProtobufError) {
        guard wireType == .lengthDelimited else { return try skipField() }
        // Taken out of `message`, so that its arrays are uniquely referenced and grow in place instead of being copied.
        var merged = message.take() ?? Message()
        try takeMessage(into: &merged)
        message = merged
    }

    /// Reads a submessage that is a member of a oneof.
    ///
    /// If the oneof already holds the same member (`held` returns it), merges with that; otherwise replaces it.
    @inlinable
    public mutating func read<Union, Message: ProtobufMessage>(
        into union: inout Union?,
        as member: (Message) -> Union,
        held: (Union) -> Message?
    ) throws(ProtobufError) {
        guard wireType == .lengthDelimited else { return try skipField() }
        var merged = union.take().flatMap(held) ?? Message()
        try takeMessage(into: &merged)
        union = member(merged)
    }

    @inlinable
    mutating func takeMessage<Message: ProtobufMessage>(into message: inout Message) throws(ProtobufError) {
        let messageEnd = try takeLength()
        guard depthLeft > 0 else { throw .tooDeep }
        let outerEnd = end
        end = messageEnd
        depthLeft -= 1
        try message.merge(from: &self)
        depthLeft += 1
        position = messageEnd
        end = outerEnd
    }
}

/// Skipping unknown fields.
extension ProtobufReader {
    /// Skips the field whose number ``nextField()`` returned last.
    public mutating func skipField() throws(ProtobufError) {
        switch wireType {
        case .groupStart: try skipGroup(number)
        case .groupEnd: throw .unbalancedGroup
        case .varint, .fixed64, .lengthDelimited, .fixed32: try skipValue()
        }
    }

    private mutating func skipValue() throws(ProtobufError) {
        switch wireType {
        case .varint: _ = try takeVarint()
        case .lengthDelimited: position = try takeLength()
        case .fixed64: try skip(8)
        case .fixed32: try skip(4)
        case .groupStart, .groupEnd: throw .unbalancedGroup
        }
    }

    private mutating func skip(_ count: Int) throws(ProtobufError) {
        guard count <= end - position else { throw .truncated }
        position += count
    }

    /// Skips a proto2 group and all groups within it, without recursion.
    private mutating func skipGroup(_ outermost: Int) throws(ProtobufError) {
        var open = [outermost]
        while let innermost = open.last {
            guard open.count <= depthLeft else { throw .tooDeep }
            guard let number = try nextField() else { throw .truncated }
            switch wireType {
            case .groupStart:
                open.append(number)
            case .groupEnd:
                guard number == innermost else { throw .unbalancedGroup }
                open.removeLast()
            case .varint, .fixed64, .lengthDelimited, .fixed32:
                try skipValue()
            }
        }
    }
}

/// Repeated fields. A count from the sender reserves no memory: arrays grow as elements arrive, and elements are counted.
extension ProtobufReader {
    @inlinable
    public mutating func append<Message: ProtobufMessage>(to messages: inout [Message]) throws(ProtobufError) {
        guard wireType == .lengthDelimited else { return try skipField() }
        try countElement()
        var message = Message()
        try takeMessage(into: &message)
        messages.append(message)
    }

    @inlinable
    public mutating func append(to values: inout [[UInt8]]) throws(ProtobufError) {
        guard let bytes = try readBytes() else { return }
        try countElement()
        values.append(bytes)
    }

    @inlinable
    public mutating func append(to values: inout [String]) throws(ProtobufError) {
        guard let string = try readString() else { return }
        try countElement()
        values.append(string)
    }

    @inlinable
    public mutating func append<Value: ProtobufEnum>(to values: inout [Value]) throws(ProtobufError) {
        try forEachVarint { values.append(Value(rawValue: Int32(truncatingIfNeeded: $0))) }
    }

    @inlinable
    public mutating func append(to values: inout [UInt64]) throws(ProtobufError) {
        try forEachVarint { values.append($0) }
    }

    @inlinable
    public mutating func append(to values: inout [Int64]) throws(ProtobufError) {
        try forEachVarint { values.append(Int64(bitPattern: $0)) }
    }

    /// Passes each element of a repeated varint field to the closure, whether the field is packed or not: a reader must accept both.
    @inlinable
    public mutating func forEachVarint(_ body: (UInt64) -> Void) throws(ProtobufError) {
        guard wireType == .lengthDelimited else {
            guard let varint = try readVarint() else { return }
            try countElement()
            return body(varint)
        }
        let packedEnd = try takeLength()
        let outerEnd = end
        end = packedEnd
        while position < end {
            try countElement()
            body(try takeVarint())
        }
        end = outerEnd
    }
}
