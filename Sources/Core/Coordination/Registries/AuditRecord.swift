internal import Bytes
internal import MVCC

/// A registry's decision, as a message in the registry journal (``Topic/audit``): an encoded `holdfast.v1.AuditRecord`.
/// The user, the time and the revision are in the message itself.
enum AuditRecord {
    /// The maximum number of keys in a record. The others are in the history at its revision.
    private static let keysMax = 16

    /// Encodes a decision that changes something. `subject` is the key that was used for the permission check.
    static func encode(
        _ subject: [UInt8], _ operation: ClientRequestID?, _ changes: [MVCC.Operation]
    ) -> [UInt8] {
        var bytes: [UInt8] = []
        // Most decisions change few keys, whose lengths are similar to that of the subject.
        bytes.reserveCapacity((subject.count + 4) * (min(changes.count, keysMax) + 1) + 32)
        bytes.append(keyField: 1, subject)
        if let operation { bytes.append(keyField: 2, Array(operation.description.utf8)) }
        for change in changes.prefix(keysMax) {
            switch change {
            case .put(let put): bytes.append(keyField: 3, put.key)
            case .deleteRange(let delete): bytes.append(keyField: 4, delete.range.key)
            case .range, .transaction: break
            }
        }
        return bytes
    }

    /// Where an encoded record has its keys.
    static func keys(in record: [UInt8]) -> [(isSubject: Bool, range: Range<Int>)] {
        record.withUnsafeBytes { bytes in
            var (cursor, keys) = (ByteCursor(bytes), [(isSubject: Bool, range: Range<Int>)]())
            while let tag = cursor.readBigEndian(UInt8.self), let field = cursor.readLengthPrefixedSlice() {
                let end = bytes.count - cursor.count
                if tag >> 3 != 2 { keys.append((tag >> 3 == 1, (end - field.count)..<end)) }
            }
            return keys
        }
    }
}

extension [UInt8] {
    /// Appends a protobuf field with a length. The prefix that all keys of registries have is omitted.
    fileprivate mutating func append(keyField field: UInt8, _ value: [UInt8]) {
        let reported = SystemKeyspace.contains(value) ? value[SystemKeyspace.prefix.count...] : value[...]
        append(field << 3 | 2)
        appendVarint(UInt64(reported.count))
        append(contentsOf: reported)
    }
}
