internal import Bytes
internal import MVCC

/// The arrays of the last command. The next one is decoded into them, so that a put needs no allocation.
struct ReusedFields: Sendable {
    var key: [UInt8] = []
    var value: [UInt8] = []
    var user: [UInt8] = []
    var address: [UInt8] = []
    var certificate: [UInt8] = []

    /// Longer fields get an array of their own. The store keeps the array of a longer value.
    fileprivate static var bytesMax: Int { PutOperation.copiedValueBytesMax }
}

extension CommandReader {
    /// Reads bytes that nothing keeps after the command is applied.
    @inline(__always)
    mutating func bytes(reusing array: inout [UInt8]) throws(Malformed) -> [UInt8] {
        guard let bytes = cursor.readLengthPrefixedSlice() else { throw Malformed() }
        guard bytes.count <= ReusedFields.bytesMax else { return [UInt8](bytes) }
        array.replace(with: bytes)
        return array
    }

    /// Reads bytes that are mostly those of the last command.
    @inline(__always)
    mutating func bytes(cachedIn last: inout [UInt8]) throws(Malformed) -> [UInt8] {
        guard let bytes = cursor.readLengthPrefixedSlice() else { throw Malformed() }
        if !last.withUnsafeBytes(bytes.isEqual) { last = [UInt8](bytes) }
        return last
    }
}
