internal import Bytes
internal import MVCC

/// Encodes the results of the store.
extension [UInt8] {
    private mutating func append(_ keyValues: [KeyValue]) {
        appendVarint(UInt64(keyValues.count))
        for keyValue in keyValues {
            appendLengthPrefixed(keyValue.key)
            appendLengthPrefixed(keyValue.value)
            append(signed: keyValue.created.number)
            append(signed: keyValue.modified.number)
            append(signed: keyValue.version)
            append(signed: keyValue.lease.rawValue)
        }
    }

    mutating func append(_ result: PutResult) { append(result.previous.map { [$0] } ?? []) }

    mutating func append(_ result: DeleteResult) {
        append(signed: result.deleted)
        append(result.previous)
    }

    mutating func append(_ result: TransactionResult) {
        append(result.succeeded ? 1 : 0)
        appendVarint(UInt64(result.resultCount))
        result.forEachResult { step in
            switch step {
            case .range(let range, let revision):
                append(0)
                append(range.keyValues)
                append(range.more ? 1 : 0)
                append(signed: range.count)
                append(signed: revision.number)
            case .put(let put, let revision):
                append(1)
                append(put)
                append(signed: revision.number)
            case .deleteRange(let delete, let revision):
                append(2)
                append(delete)
                append(signed: revision.number)
            case .transaction(let nested):
                append(3)
                append(nested)
            }
        }
    }
}

extension CommandReader {
    private mutating func keyValues() throws(Malformed) -> [KeyValue] {
        var keyValues: [KeyValue] = []
        for _ in 0..<(try varint()) {
            keyValues.append(
                KeyValue(
                    key: try bytes(), value: try bytes(), created: Revision(try signed()),
                    modified: Revision(try signed()),
                    version: try signed(), lease: LeaseID(try signed())))
        }
        return keyValues
    }

    mutating func putResult() throws(Malformed) -> PutResult { PutResult(previous: try keyValues().first) }

    mutating func deleteResult() throws(Malformed) -> DeleteResult {
        DeleteResult(deleted: try signed(), previous: try keyValues())
    }

    mutating func transactionResult(depth: Int) throws(Malformed) -> TransactionResult {
        guard depth < StoreLimits.replicated.transactionDepthMax else { throw Malformed() }
        var result = TransactionResult(succeeded: try flags(1) != 0)
        for _ in 0..<(try varint()) {
            switch try byte() {
            case 0:
                let range = RangeResult(keyValues: try keyValues(), more: try flags(1) != 0, count: try signed())
                result.results.append(.range(range, revision: Revision(try signed())))
            case 1: result.results.append(.put(try putResult(), revision: Revision(try signed())))
            case 2: result.results.append(.deleteRange(try deleteResult(), revision: Revision(try signed())))
            case 3: result.results.append(.transaction(try transactionResult(depth: depth + 1)))
            default: throw Malformed()
            }
        }
        return result
    }
}

/// Results without the keys and values that were read, for results that are too long to be stored.
extension CommandResult {
    var withoutKeyValues: CommandResult {
        switch self {
        case .put: .put(PutResult())
        case .deleteRange(let result): .deleteRange(DeleteResult(deleted: result.deleted))
        case .transaction(let result): .transaction(result.withoutKeyValues)
        case .registry(let result):
            .registry(RegistryResult(result.result, transaction: result.transaction?.withoutKeyValues))
        default: self
        }
    }
}

extension TransactionResult {
    fileprivate var withoutKeyValues: TransactionResult {
        TransactionResult(
            succeeded: succeeded,
            results: results.map { step in
                switch step {
                case .range(let range, let revision):
                    .range(RangeResult(more: range.more, count: range.count), revision: revision)
                case .put(_, let revision): .put(PutResult(), revision: revision)
                case .deleteRange(let delete, let revision):
                    .deleteRange(DeleteResult(deleted: delete.deleted), revision: revision)
                case .transaction(let nested): .transaction(nested.withoutKeyValues)
                }
            })
    }
}
