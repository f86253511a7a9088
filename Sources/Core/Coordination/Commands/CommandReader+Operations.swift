internal import Bytes
internal import MVCC

extension CommandReader {
    @inline(__always)
    mutating func put(reusing arrays: inout ReusedArrays) throws(Malformed) -> PutOperation {
        typealias Flags = CommandFormat.PutFlags
        let flags = try flags(Flags.all)
        let lease = flags & Flags.hasLease == 0 ? 0 : try bigEndian(Int64.self)
        return PutOperation(
            // The lease table retains the key's array, so it cannot be reused.
            key: lease == 0 ? try bytes(reusing: &arrays) : try bytes(),
            value: try bytes(reusing: &arrays),
            lease: LeaseID(lease),
            returnsPrevious: flags & Flags.returnsPrevious != 0,
            ignoresValue: flags & Flags.ignoresValue != 0,
            ignoresLease: flags & Flags.ignoresLease != 0)
    }

    mutating func deleteRange(reusing arrays: inout ReusedArrays) throws(Malformed) -> DeleteRangeOperation {
        let returnsPrevious = try flags(1) != 0
        return DeleteRangeOperation(try range(reusing: &arrays), returnsPrevious: returnsPrevious)
    }

    private mutating func query(reusing arrays: inout ReusedArrays) throws(Malformed) -> RangeQuery {
        typealias Flags = CommandFormat.RangeFlags
        let flags = try flags(Flags.all)
        var query = RangeQuery(try range(reusing: &arrays))
        query.serializable = flags & Flags.serializable != 0
        query.keysOnly = flags & Flags.keysOnly != 0
        query.countOnly = flags & Flags.countOnly != 0
        if flags & Flags.hasLimit != 0 { query.limit = try signed() }
        if flags & Flags.hasRevision != 0 { query.revision = Revision(try signed()) }
        if flags & Flags.hasOrdering != 0 {
            guard let order = RangeQuery.Order(rawValue: try byte()),
                let target = RangeQuery.Target(rawValue: try byte())
            else { throw Malformed() }
            query.order = order
            query.target = target
        }
        if flags & Flags.hasFilters != 0 {
            query.modifiedMin = Revision(try signed())
            query.modifiedMax = Revision(try signed())
            query.createdMin = Revision(try signed())
            query.createdMax = Revision(try signed())
        }
        return query
    }

    mutating func transaction(reusing fields: inout ReusedFields) throws(Malformed) -> Transaction {
        var transaction = Transaction()
        swap(&transaction, &fields.transaction)
        try read(into: &transaction, depth: 1, &fields.arrays)
        return transaction
    }

    /// `depth` is 1 for the outermost transaction. Its limit prevents a stack overflow, whatever the bytes.
    private mutating func read(into transaction: inout Transaction, depth: Int, _ arrays: inout ReusedArrays)
        throws(Malformed)
    {
        guard depth <= StoreLimits.replicated.transactionDepthMax else { throw Malformed() }
        // The count is not trusted: each element takes at least one byte, so a missing one ends the loop.
        for _ in 0..<(try varint()) { transaction.comparisons.append(try comparison(&arrays)) }
        for _ in 0..<(try varint()) { transaction.success.append(try operation(depth: depth, &arrays)) }
        for _ in 0..<(try varint()) { transaction.failure.append(try operation(depth: depth, &arrays)) }
    }

    private mutating func comparison(_ arrays: inout ReusedArrays) throws(Malformed) -> Comparison {
        let range = try range(reusing: &arrays)
        guard let relation = Comparison.Relation(rawValue: try byte()) else { throw Malformed() }
        switch CommandFormat.TargetKind(rawValue: try byte()) {
        case .version: return Comparison(range, relation, .version(try signed()))
        case .created: return Comparison(range, relation, .created(Revision(try signed())))
        case .modified: return Comparison(range, relation, .modified(Revision(try signed())))
        case .value: return Comparison(range, relation, .value(try bytes(reusing: &arrays)))
        case .lease: return Comparison(range, relation, .lease(LeaseID(try signed())))
        case nil: throw Malformed()
        }
    }

    private mutating func operation(depth: Int, _ arrays: inout ReusedArrays) throws(Malformed) -> MVCC.Operation {
        switch CommandFormat.OperationKind(rawValue: try byte()) {
        case .range: return .range(try query(reusing: &arrays))
        case .put: return .put(try put(reusing: &arrays))
        case .deleteRange: return .deleteRange(try deleteRange(reusing: &arrays))
        case .transaction:
            var nested = Transaction()
            try read(into: &nested, depth: depth + 1, &arrays)
            return .transaction(nested)
        case nil: throw Malformed()
        }
    }
}
