public import MVCC

extension Command {
    /// Whether it is a put, a deletion or a simple transaction, and `holds` is true for each of its puts and deletions.
    /// For a deletion, `key` is the first key of its range and `put` is nil.
    @inline(__always)
    public func writesOnly(where holds: (_ key: [UInt8], _ put: PutOperation?) -> Bool) -> Bool {
        func matches(_ operation: MVCC.Operation) -> Bool {
            switch operation {
            case .put(let put): holds(put.key, put)
            case .deleteRange(let delete): holds(delete.range.key, nil)
            case .range: true
            case .transaction: false
            }
        }
        switch self {
        case .put(let put): return holds(put.key, put)
        case .deleteRange(let delete): return holds(delete.range.key, nil)
        case .transaction(let transaction):
            return transaction.isSimple && transaction.success.allSatisfy(matches)
                && transaction.failure.allSatisfy(matches)
        default: return false
        }
    }
}
