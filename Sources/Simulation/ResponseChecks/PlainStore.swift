internal import Coordination
package import EtcdAPI
package import MVCC
internal import Simulation

/// The result of an operation on keys.
package struct PlainResult {
    package var revision: Int64
    /// Nil if it fails, or reads a revision that the model does not have.
    package var response: ResponseOp?
    /// A transaction may have several reasons to fail.
    package var errors: [EtcdError] = []
}

/// Executes operations of etcd's API on the model's keys at one moment, as etcd's documentation says. It shares no code with `MVCC`.
struct PlainStore {
    private let history: CommittedHistory
    private let moment: Int
    private let base: Int64
    private let order: [[UInt8]]
    private var errors: [EtcdError] = []
    private var isUnknown = false
    private var spared: Set<[UInt8]> = []
    private(set) var changes: [Change] = []

    init(_ history: CommittedHistory, at moment: Int, order: [[UInt8]] = []) {
        (self.history, self.moment, base, self.order) = (history, moment, history.moments[moment].revision, order)
    }

    mutating func execute(_ operation: RequestOp) -> PlainResult {
        let response = run(operation)
        if !errors.isEmpty { changes = [] }
        return PlainResult(
            revision: changes.isEmpty ? base : base + 1, response: errors.isEmpty && !isUnknown ? response : nil,
            errors: errors)
    }

    private mutating func run(_ operation: RequestOp) -> ResponseOp {
        switch operation.request {
        case .range(let request): return ResponseOp(response: .range(read(request)))
        case .put(let request): return ResponseOp(response: .put(put(request)))
        case .deleteRange(let request):
            let found = current(KeyRange(key: request.key, end: request.rangeEnd))
            // A deletion counts a lock's `StandIn` key once, but the key stays until the holders have left.
            let standIns = Set(found.map(\.key).filter { history.keys[StandIn.records + $0, at: base] != nil })
            let count = found.count - spared.intersection(standIns).count
            spared.formUnion(standIns)
            changes += found.filter { !standIns.contains($0.key) }.map {
                Change(kind: .delete, current: MVCC.KeyValue(key: $0.key, modified: Revision(base + 1)), previous: $0)
            }
            var response = DeleteRangeResponse()
            (response.deleted, response.prevKVs) = (Int64(count), request.prevKV ? found.map(\.message) : [])
            return ResponseOp(response: .deleteRange(response))
        case .txn(let request):
            var response = TxnResponse()
            response.succeeded = request.compares.allSatisfy(holds)
            for operation in response.succeeded ? request.success : request.failure {
                response.responses.append(run(operation))
            }
            return ResponseOp(response: .txn(response))
        case nil: return ResponseOp()
        }
    }

    /// The keys in the range, including the transaction's changes so far.
    private func current(_ range: KeyRange) -> [MVCC.KeyValue] {
        var found = history.keys.list(range, at: base)
        for change in changes where KeyVersions.has(range, change.current.key) {
            found.removeAll { $0.key == change.current.key }
            guard change.kind == .put else { continue }
            found.insert(
                change.current, at: found.prefix { $0.key.lexicographicallyPrecedes(change.current.key) }.count)
        }
        return found
    }

    private mutating func put(_ request: PutRequest) -> PutResponse {
        let old = current(KeyRange(key: request.key)).first
        if old == nil, request.ignoreValue || request.ignoreLease { errors.append(.keyNotFound) }
        if request.lease != 0, history.lease(LeaseID(request.lease), at: moment) == nil {
            errors.append(.leaseNotFound)
        }
        let new = MVCC.KeyValue(
            key: request.key, value: request.ignoreValue ? old?.value ?? [] : request.value,
            created: old?.created ?? Revision(base + 1),
            modified: Revision(base + 1), version: (old?.version ?? 0) + 1,
            lease: request.ignoreLease ? old?.lease ?? .none : LeaseID(request.lease))
        changes.append(Change(kind: .put, current: new, previous: old))
        var response = PutResponse()
        response.prevKV = request.prevKV ? old?.message : nil
        return response
    }

    private mutating func read(_ request: RangeRequest) -> RangeResponse {
        let (range, compacted) = (KeyRange(key: request.key, end: request.rangeEnd), history.moments[moment].compacted)
        if request.revision > base { errors.append(.futureRevision) }
        if request.revision > 0,
            request.revision < (KeyVersions.isOfRegistry(range.key) ? compacted.registries : compacted.users)
        {
            errors.append(.compacted)
        }
        if request.revision > 0, request.revision < history.keys.first { isUnknown = true }
        let all = request.revision > 0 ? history.keys.list(range, at: request.revision) : current(range)
        var response = RangeResponse()
        response.count = Int64(all.count)
        guard !request.countOnly else { return response }
        let bounds = [
            request.minModRevision, request.maxModRevision, request.minCreateRevision, request.maxCreateRevision,
        ]
        var found = all.filter { keyValue in
            let (modified, created) = (keyValue.modified.number, keyValue.created.number)
            return modified >= bounds[0] && (bounds[1] == 0 || modified <= bounds[1]) && created >= bounds[2]
                && (bounds[3] == 0 || created <= bounds[3])
        }
        let limit = request.limit > 0 ? Int(request.limit) : found.count
        response.more = found.count > limit
        // Without an order etcd reads one key beyond the limit, and sorts only these.
        if response.more, request.sortOrder == .none, bounds == [0, 0, 0, 0] { found = Array(found[...limit]) }
        response.kvs = sorted(found, by: request).prefix(limit).map(\.message)
        if request.keysOnly { for place in response.kvs.indices { response.kvs[place].value = [] } }
        return response
    }

    private func sorted(_ found: [MVCC.KeyValue], by request: RangeRequest) -> [MVCC.KeyValue] {
        guard request.sortTarget != .key else { return request.sortOrder == .descend ? found.reversed() : found }
        func precedes(_ a: MVCC.KeyValue, _ b: MVCC.KeyValue) -> Bool {
            switch request.sortTarget {
            case .version: a.version < b.version
            case .create: a.created < b.created
            case .mod: a.modified < b.modified
            default: a.value.lexicographicallyPrecedes(b.value)
            }
        }
        return found.sorted { a, b in
            guard precedes(a, b) || precedes(b, a) else {
                return order.firstIndex(of: a.key) ?? .max < order.firstIndex(of: b.key) ?? .max
            }
            return precedes(a, b) == (request.sortOrder != .descend)
        }
    }

    /// Comparisons, also those of nested transactions, see the keys before the first change.
    private func holds(_ compare: Compare) -> Bool {
        let found = history.keys.list(KeyRange(key: compare.key, end: compare.rangeEnd), at: base)
        if found.isEmpty, compare.target == .value { return false }
        return (found.isEmpty ? [MVCC.KeyValue(key: [])] : found).allSatisfy { keyValue in
            let (isLess, isGreater): (Bool, Bool)
            if compare.target == .value {
                let given: [UInt8] = if case .value(let value) = compare.operand { value } else { [] }
                (isLess, isGreater) = (
                    keyValue.value.lexicographicallyPrecedes(given), given.lexicographicallyPrecedes(keyValue.value)
                )
            } else {
                let (own, given): (Int64, Int64) =
                    switch compare.operand {
                    case .version(let number): (keyValue.version, number)
                    case .createRevision(let number): (keyValue.created.number, number)
                    case .modRevision(let number): (keyValue.modified.number, number)
                    case .lease(let number): (keyValue.lease.rawValue, number)
                    case .value, nil: (keyValue.version, 0)
                    }
                (isLess, isGreater) = (own < given, own > given)
            }
            return switch compare.result {
            case .less: isLess
            case .greater: isGreater
            case .notEqual: isLess || isGreater
            default: !isLess && !isGreater
            }
        }
    }
}

extension MVCC.KeyValue {
    package var message: EtcdAPI.KeyValue {
        EtcdAPI.KeyValue(
            key: key, createRevision: created.number, modRevision: modified.number, version: version, value: value,
            lease: lease.rawValue)
    }
}

extension ResponseOp {
    var withoutHeaders: ResponseOp {
        switch response {
        case .range(var range):
            range.header = nil
            return ResponseOp(response: .range(range))
        case .put(var put):
            put.header = nil
            return ResponseOp(response: .put(put))
        case .deleteRange(var deletion):
            deletion.header = nil
            return ResponseOp(response: .deleteRange(deletion))
        case .txn(var transaction):
            (transaction.header, transaction.responses) = (nil, transaction.responses.map(\.withoutHeaders))
            return ResponseOp(response: .txn(transaction))
        case nil: return self
        }
    }

    /// The keys that the response's ranges return.
    var keys: [[UInt8]] {
        switch response {
        case .range(let range): range.kvs.map(\.key)
        case .txn(let transaction): transaction.responses.flatMap(\.keys)
        case .put, .deleteRange, nil: []
        }
    }
}

extension RequestOp {
    /// The reads of all branches; nil if any branch may write.
    var reads: [RangeRequest]? {
        switch request {
        case .range(let range): return [range]
        case .txn(let transaction):
            let parts = (transaction.success + transaction.failure).map(\.reads)
            return parts.contains(nil) ? nil : parts.flatMap { $0 ?? [] }
        case .put, .deleteRange, nil: return nil
        }
    }
}
