internal import Bytes

/// Writes that change at most one key. They need no allocation, unless a value is long or their result has keys.
extension VersionedStore {
    /// Executes a put. ``StoreView/lastChange(of:)`` then has the whole change.
    ///
    /// - Returns: `hash` is that of ``WriteOutcome/changesHash``.
    public mutating func put(
        _ operation: borrowing PutOperation, by author: WriteRequest.Author = .client, leaseExists: (LeaseID) -> Bool
    ) throws(StoreError) -> (change: ChangeSummary, hash: UInt64) {
        invariant(!isApplying, "one write is applied at a time")
        try operation.validate(.replicated, by: author)
        try operation.check(on: view, leaseExists)
        counts.countPut()
        return write(operation)
    }

    /// Executes a transaction for which ``Transaction/isSimple`` is true, or deletes one key without returning it.
    /// The result and the use of the budget are those of a `TransactionRun`.
    ///
    /// - Returns: nil, and nothing has changed, for other requests and if the budget may be too small.
    public mutating func applyIfSimple(
        _ request: WriteRequest, by author: WriteRequest.Author = .client, leaseExists: (LeaseID) -> Bool,
        budget: inout Int
    ) throws(StoreError) -> SimpleOutcome? {
        invariant(!isApplying, "one write is applied at a time")
        var outcome = SimpleOutcome(result: .compact, changesHash: StableHash().value)
        switch request {
        case .deleteRange(let delete):
            guard delete.range.isSingleKey, !delete.returnsPrevious, budget >= Self.stepsMax else { return nil }
            try delete.validate(by: author)
            let deleted = remove(delete.range.key, into: &outcome) ? 1 : 0
            budget -= 6 + deleted
            outcome.result = .deleteRange(DeleteResult(deleted: Int64(deleted)))
        case .transaction(let transaction):
            guard transaction.isSimple, budget >= transaction.comparisons.count + Self.stepsMax else { return nil }
            try transaction.validate(.replicated, by: author, isSimple: true)
            let result = try execute(transaction, into: &outcome, leaseExists, &budget)
            outcome.result = .transaction(result)
        case .put, .compact: return nil
        }
        counts.count(outcome.result)
        return outcome
    }

    /// The maximum that a simple write takes from a budget, besides its comparisons.
    private static let stepsMax = 8

    private mutating func execute(
        _ transaction: Transaction, into outcome: inout SimpleOutcome, _ leaseExists: (LeaseID) -> Bool,
        _ budget: inout Int
    ) throws(StoreError) -> TransactionResult {
        let failed = transaction.comparisons.firstIndex { !$0.holds(forKeyIn: view) }
        let (succeeded, branch) = (failed == nil, failed == nil ? transaction.success : transaction.failure)
        budget -= (failed ?? transaction.comparisons.count) + (branch.isEmpty ? 4 : 5)
        guard !branch.isEmpty else { return TransactionResult(succeeded: succeeded) }
        let result: OperationResult
        switch branch[0] {
        case .put(let put):
            try put.check(on: view, leaseExists)
            let (change, hash) = write(put)
            (outcome.changed, outcome.changesHash) = ((put.key, change), hash)
            budget -= 2
            guard put.returnsPrevious else { return TransactionResult(succeeded: succeeded, only: .put(revision)) }
            result = .put(PutResult(previous: view.lastChange(of: put.key)?.previous), revision: revision)
        case .range(let query):
            let found = view.lookUp(query)
            budget -= 1 + found.keyValues.count
            result = .range(found, revision: revision)
        case .deleteRange(let delete):
            let existed = remove(delete.range.key, into: &outcome)
            budget -= existed ? 2 : 1
            guard existed, delete.returnsPrevious, let previous = view.lastChange(of: delete.range.key)?.previous else {
                return TransactionResult(succeeded: succeeded, only: .deleted(existed, revision))
            }
            result = .deleteRange(DeleteResult(deleted: 1, previous: [previous]), revision: revision)
        case .transaction: unreachable("a simple transaction contains no other")
        }
        return TransactionResult(succeeded: succeeded, results: [result])
    }

    /// Executes a put that has passed all checks, at a new revision.
    @inline(__always)
    private mutating func write(_ operation: borrowing PutOperation) -> (change: ChangeSummary, hash: UInt64) {
        let (next, value) = (revision.next, view.value(after: operation))
        let (header, last) =
            SystemKeyspace.contains(operation.key)
            ? view.system.put(operation, value: value, modified: next.number, order: 0)
            : view.users.put(operation, value: value, modified: next.number, order: 0)
        view.revision = next
        var hash = StableHash()
        Change.add(.put, header, key: operation.key, value: value, to: &hash)
        let current = ChangeSummary.Version(lease: LeaseID(header.lease), valueCount: value.count)
        let previous = last.map(ChangeSummary.Version.init)
        return (ChangeSummary(revision: next, current: current, previous: previous), hash.value)
    }

    /// Deletes a key at a new revision. Returns whether it existed.
    private mutating func remove(_ key: [UInt8], into outcome: inout SimpleOutcome) -> Bool {
        let next = revision.next
        guard let last = view.withKeyspace(of: key, { $0.delete(key, modified: next.number, order: 0) }) else {
            return false
        }
        view.revision = next
        var hash = StableHash()
        Change.add(.delete, .tombstone(modified: next.number, order: 0), key: key, value: [], to: &hash)
        outcome.changed = (key, ChangeSummary(revision: next, current: nil, previous: ChangeSummary.Version(last)))
        outcome.changesHash = hash.value
        return true
    }
}

extension ChangeSummary.Version {
    fileprivate init(_ layout: VersionLayout) {
        self.init(lease: LeaseID(layout.header.lease), valueCount: layout.valueCount)
    }
}
