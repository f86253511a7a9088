internal import Bytes
internal import MVCC

/// The arrays of the last command. The next one is decoded into them, so that a write to one key needs no allocation.
struct ReusedFields: Sendable {
    /// For keys and values.
    var arrays = ReusedArrays()
    /// Empty, but its lists may have memory.
    var transaction = Transaction()
    var user: [UInt8] = []
    var address: [UInt8] = []
    var certificate: [UInt8] = []
    /// Empty, for the encoding of a result.
    var result: [UInt8] = []

    /// Fields for repeated use. Long values are not decoded into reused arrays, because the store retains their arrays.
    static var lasting: ReusedFields { ReusedFields(arrays: ReusedArrays(bytesMax: PutOperation.copiedValueBytesMax)) }

    /// Takes the lists of an applied transaction, to reuse their memory.
    @inline(__always)
    mutating func takeLists(of command: inout Command) {
        if case .transaction(let applied) = command { transaction = applied } else { return }
        command = .stamp
        transaction.removeAllForReuse()
    }
}

extension CommandReader {
    /// Reads bytes that nothing keeps after the command is applied.
    @inline(__always)
    mutating func bytes(reusing arrays: inout ReusedArrays) throws(Malformed) -> [UInt8] {
        guard let bytes = cursor.readLengthPrefixedSlice() else { throw Malformed() }
        return arrays.copy(of: bytes)
    }

    @inline(__always)
    mutating func range(reusing arrays: inout ReusedArrays) throws(Malformed) -> KeyRange {
        KeyRange(key: try bytes(reusing: &arrays), end: try bytes(reusing: &arrays))
    }

    /// Reads bytes that usually equal those of the last command, and then reuses `last`.
    @inline(__always)
    mutating func bytes(cachedIn last: inout [UInt8]) throws(Malformed) -> [UInt8] {
        guard let bytes = cursor.readLengthPrefixedSlice() else { throw Malformed() }
        if !last.withUnsafeBytes(bytes.isEqual) { last = [UInt8](bytes) }
        return last
    }
}
