internal import Bytes

/// Reads the values of the registry's keys. These are protobuf messages, so that clients which watch the keys can read them in any language.
///
/// Any bytes result in fields or an error. Whatever this code never writes, such as fixed-width fields, is an error.
package struct RecordReader {
    package enum Field {
        case integer(UInt64)
        case bytes(UnsafeRawBufferPointer)
    }

    private var cursor: ByteCursor

    init(_ bytes: UnsafeRawBufferPointer) { cursor = ByteCursor(bytes) }

    /// The result of `body` for the bytes; nil if it finds them malformed.
    package static func read<Value>(_ bytes: [UInt8], _ body: (inout RecordReader) throws -> Value) -> Value? {
        bytes.withUnsafeBytes { bytes in
            var reader = RecordReader(bytes)
            return try? body(&reader)
        }
    }

    /// The next field; nil at the end.
    package mutating func next() throws(CommandReader.Malformed) -> (number: UInt64, field: Field)? {
        guard !cursor.isAtEnd else { return nil }
        guard let tag = cursor.readVarint() else { throw CommandReader.Malformed() }
        switch tag & 7 {
        case 0:
            guard let integer = cursor.readVarint() else { throw CommandReader.Malformed() }
            return (tag >> 3, .integer(integer))
        case 2:
            guard let length = cursor.readVarint(), let bytes = cursor.readSlice(Int(clamping: length)) else {
                throw CommandReader.Malformed()
            }
            return (tag >> 3, .bytes(bytes))
        default: throw CommandReader.Malformed()
        }
    }
}

extension RecordReader.Field {
    package func integer(atMost bound: UInt64 = .max) throws(CommandReader.Malformed) -> UInt64 {
        guard case .integer(let integer) = self, integer <= bound else { throw CommandReader.Malformed() }
        return integer
    }

    package func bytes(atMost bound: Int) throws(CommandReader.Malformed) -> [UInt8] {
        guard case .bytes(let bytes) = self, bytes.count <= bound else { throw CommandReader.Malformed() }
        return [UInt8](bytes)
    }

    /// A nested message.
    package func record() throws(CommandReader.Malformed) -> RecordReader {
        guard case .bytes(let bytes) = self else { throw CommandReader.Malformed() }
        return RecordReader(bytes)
    }

    package func revision() throws(CommandReader.Malformed) -> Int64 { Int64(try integer(atMost: UInt64(Int64.max))) }

    /// A packed list of integers.
    package func integers(atMost countMax: Int) throws(CommandReader.Malformed) -> [UInt64] {
        guard case .bytes(let bytes) = self else { throw CommandReader.Malformed() }
        var cursor = ByteCursor(bytes)
        var integers: [UInt64] = []
        while !cursor.isAtEnd {
            guard integers.count < countMax, let integer = cursor.readVarint() else { throw CommandReader.Malformed() }
            integers.append(integer)
        }
        return integers
    }
}

/// Appends protobuf fields. Fields that are zero or empty are omitted.
extension [UInt8] {
    package mutating func append(field: UInt64, _ integer: UInt64) {
        guard integer != 0 else { return }
        appendVarint(field << 3)
        appendVarint(integer)
    }

    package mutating func append(field: UInt64, _ bytes: [UInt8]) {
        guard !bytes.isEmpty else { return }
        append(element: bytes, of: field)
    }

    /// An element of a list, which is written even if it is empty.
    package mutating func append(element bytes: [UInt8], of field: UInt64) {
        appendVarint(field << 3 | 2)
        appendLengthPrefixed(bytes)
    }

    /// A packed list, which is omitted if all elements are zero.
    package mutating func append(field: UInt64, packed integers: some Sequence<UInt64>) {
        var bytes: [UInt8] = []
        var isZero = true
        for integer in integers {
            bytes.appendVarint(integer)
            if integer != 0 { isZero = false }
        }
        if !isZero { append(element: bytes, of: field) }
    }
}
