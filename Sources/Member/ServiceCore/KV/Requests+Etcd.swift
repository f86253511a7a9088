internal import EtcdAPI
internal import GRPC
internal import MVCC

/// Converts etcd's messages to the store's operations. Rejects what the store cannot express.

extension RangeQuery {
    init(_ request: RangeRequest) throws(RequestError) {
        let ordering: (order: Order, target: Target)
        do throws(StoreError) {
            ordering = try RangeQuery.ordering(order: request.sortOrder.rawValue, target: request.sortTarget.rawValue)
        } catch {
            throw RequestError(error)
        }
        self.init(
            KeyRange(key: request.key, end: request.rangeEnd),
            limit: request.limit,
            revision: Revision(request.revision),
            order: ordering.order,
            target: ordering.target,
            serializable: request.serializable,
            keysOnly: request.keysOnly,
            countOnly: request.countOnly,
            modifiedMin: Revision(request.minModRevision),
            modifiedMax: Revision(request.maxModRevision),
            createdMin: Revision(request.minCreateRevision),
            createdMax: Revision(request.maxCreateRevision))
    }
}

extension PutOperation {
    init(_ request: PutRequest) {
        self.init(
            key: request.key, value: request.value, lease: LeaseID(request.lease), returnsPrevious: request.prevKV,
            ignoresValue: request.ignoreValue, ignoresLease: request.ignoreLease)
    }
}

extension DeleteRangeOperation {
    init(_ request: DeleteRangeRequest) {
        self.init(KeyRange(key: request.key, end: request.rangeEnd), returnsPrevious: request.prevKV)
    }
}

extension Transaction {
    /// The decoder limits the depth of nesting.
    init(_ request: TxnRequest) throws(RequestError) {
        self.init()
        try append(request)
    }

    mutating func append(_ request: TxnRequest) throws(RequestError) {
        for compare in request.compares { comparisons.append(try Comparison(compare)) }
        try Self.append(request.success, to: &success)
        try Self.append(request.failure, to: &failure)
    }

    private static func append(_ requests: [RequestOp], to operations: inout [Operation]) throws(RequestError) {
        if requests.count > operations.capacity { operations.reserveCapacity(requests.count) }
        for request in requests {
            switch request.request {
            case .range(let range): operations.append(.range(try RangeQuery(range)))
            case .put(let put): operations.append(.put(PutOperation(put)))
            case .deleteRange(let delete): operations.append(.deleteRange(DeleteRangeOperation(delete)))
            case .txn(let nested): operations.append(.transaction(try Transaction(nested)))
            case nil: throw RequestError(.keyNotFound)
            }
        }
    }
}

extension Comparison {
    /// Without an operand the comparison is with 0, or with the empty value.
    init(_ compare: Compare) throws(RequestError) {
        guard let relation = UInt8(exactly: compare.result.rawValue).flatMap(Relation.init(rawValue:)) else {
            throw RequestError(.invalidArgument, "holdfast: unknown compare result")
        }
        let target: Target
        switch compare.target {
        case .version:
            if case .version(let version) = compare.operand { target = .version(version) } else { target = .version(0) }
        case .create:
            if case .createRevision(let revision) = compare.operand {
                target = .created(Revision(revision))
            } else {
                target = .created(.zero)
            }
        case .mod:
            if case .modRevision(let revision) = compare.operand {
                target = .modified(Revision(revision))
            } else {
                target = .modified(.zero)
            }
        case .value:
            if case .value(let value) = compare.operand { target = .value(value) } else { target = .value([]) }
        case .lease:
            if case .lease(let lease) = compare.operand {
                target = .lease(LeaseID(lease))
            } else {
                target = .lease(.none)
            }
        default:
            throw RequestError(.invalidArgument, "holdfast: unknown compare target")
        }
        self.init(KeyRange(key: compare.key, end: compare.rangeEnd), relation, target)
    }
}
