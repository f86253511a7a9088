internal import MVCC

/// Registries and the table of client requests store encoded records, and a member stops if it cannot decode one.
/// So all records are checked before a state from a backup is used.
extension CoordinationState {
    var hasReadableRecords: Bool {
        guard operations.hasReadableResults else { return false }
        var isReadable = true
        view.scan(.prefix(SystemKeyspace.prefix)) { key, value in
            isReadable = Self.isReadable(value, under: Array(key))
            return isReadable
        }
        return isReadable
    }

    /// Whether a registry can read the value of its key. Keys of other kinds can have any value.
    private static func isReadable(_ value: [UInt8], under key: [UInt8]) -> Bool {
        if let topic = Topic(ofKey: key) {
            if key == topic.recordKey { return TopicRecord.read(value) != nil }
            return !key.starts(with: topic.messagesKey) || TopicMessageHead.read(value) != nil
        }
        guard key.count > ClaimName.root.count, key.starts(with: ClaimName.root) else { return true }
        return switch key[ClaimName.root.count] {
        case UInt8(ascii: "n"): UniqueNamespace.read(value) != nil
        case UInt8(ascii: "c"): ClaimRecord.read(value, under: [], lease: .none) != nil
        case UInt8(ascii: "b"): ClaimBlock.read(value) != nil
        case UInt8(ascii: "m"): PolicyConversion(value) != nil
        default: true
        }
    }
}

extension ClientRequestTable {
    fileprivate var hasReadableResults: Bool {
        clients.shards.allSatisfy { $0.values.allSatisfy { $0.operations.allSatisfy { $0.record.isReadable } } }
            && names.shards.allSatisfy { $0.values.allSatisfy { $0.allSatisfy { $0.record.isReadable } } }
    }
}

extension ClientRequestRecord {
    fileprivate var isReadable: Bool {
        switch result {
        case .whole(let bytes), .shortened(let bytes): CachedResult.decode(bytes) != nil
        case .inline(let bytes): CachedResult.decode(bytes.array) != nil
        case .abandoned: true
        }
    }
}
