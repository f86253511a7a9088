public import MVCC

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

extension KeyValue {
    /// The feature without which a release cannot read this record of a registry; nil if all can.
    public var neededFeature: Feature? {
        if key.starts(with: ClaimName.namespaceKey([])) {
            let namespace = UniqueNamespace.read(value)
            if namespace?.isConverting == true { return .nameRules }
            return namespace?.policy.steps.contains(.unicode) == true ? .unicodeNames : nil
        }
        if key.starts(with: ClaimName.conversionKey([])) || key == ClaimName.removedVersionKey { return .nameRules }
        if key.starts(with: ClaimName.root + "b/".utf8) {
            return ClaimBlock.read(value)?.isPlain == false ? .nameRules : nil
        }
        if ClaimName(claimKey: key) != nil {
            return ClaimRecord.read(value, under: [], lease: .none)?.lookalikes.isEmpty == false ? .unicodeNames : nil
        }
        if key.starts(with: FencedLockQueue.delays) { return LockDelays(value).isPerHolder ? .delayPerHolder : nil }
        guard key.starts(with: PartitionKeys.all) else { return nil }
        if PartitionKeys.successor(in: key) != nil { return .partitionSuccessors }
        if PartitionKeys.member(in: key) != nil, PartitionMember(value)?.isAway == true { return .partitionSuccessors }
        return isOfLoad ? .partitionLoad : nil
    }

    private var isOfLoad: Bool {
        if PartitionKeys.member(in: key) != nil { return PartitionMember(value)?.knowsRanges == true }
        if key.suffix(9).elementsEqual("/settings".utf8) { return PartitionSettings(value)?.assignor == .load }
        return PartitionBlock(value)?.partitions.contains { !$0.hasInitialShape || $0.cause != .none } == true
    }
}
