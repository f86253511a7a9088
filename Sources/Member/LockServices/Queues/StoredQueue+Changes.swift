internal import EtcdAPI
internal import MVCC

/// The transactions that change a queue. Each compares what it relies on, so an outdated view makes one fail, but never makes it wrong.
extension StoredQueue {
    /// One worker's attempt at an item.
    struct Attempt {
        let id: [UInt8]
        let mark: [UInt8]
        /// The revision at which it began.
        let token: Revision
    }

    private func compare(_ folder: Folder, _ id: [UInt8], _ relation: Comparison.Relation, _ target: Comparison.Target)
        -> Comparison
    {
        Comparison(KeyRange(key: key(folder, id)), relation, target)
    }

    /// The comparison that the key is as in the view, or still missing.
    private func unchanged(_ folder: Folder, _ id: [UInt8]) -> Comparison {
        compare(folder, id, .equal, .modified(header(folder, id)?.modified ?? .zero))
    }

    private func put(_ folder: Folder, _ id: [UInt8], _ value: [UInt8], lease: LeaseID = .none) -> MVCC.Operation {
        .put(PutOperation(key: key(folder, id), value: value, lease: lease))
    }

    private func delete(_ id: [UInt8], in folders: Folder...) -> [MVCC.Operation] {
        folders.map { .deleteRange(DeleteRangeOperation(KeyRange(key: key($0, id)))) }
    }

    // MARK: Taking

    /// Takes the first of the items that is still free.
    func taking(_ candidates: [[UInt8]], mark: [UInt8], lease: LeaseID) -> Transaction {
        let whole = candidates.reversed().reduce(Transaction?.none) { next, id in
            let (isSame, isFree) = (unchanged(.items, id), compare(.taken, id, .equal, .version(0)))
            let marks = [put(.taken, id, mark, lease: lease), put(.attempts, id, [])]
            return Transaction(
                comparisons: [isSame, isFree], success: marks, failure: next.map { [.transaction($0)] } ?? [])
        }
        return whole ?? Transaction()
    }

    /// The key as it was at a revision. Nil if it has changed since, and that version is compacted.
    func version(_ folder: Folder, _ id: [UInt8], at revision: Revision) -> MVCC.KeyValue? {
        let key = key(folder, id)
        if let current = view.get(key), current.modified <= revision { return current }
        return (try? view.range(RangeQuery(KeyRange(key: key), revision: revision)))?.keyValues.first
    }

    /// Whether an earlier item with the same ID has left records, which this one must not inherit or overwrite.
    func hasRecordsOfEarlierItem(_ id: [UInt8]) -> Bool {
        guard header(.failed, id) == nil else { return true }
        guard let attempts = header(.attempts, id), let item = header(.items, id) else { return false }
        return attempts.created < item.modified
    }

    /// Removes those records. A failed item gets the new ID.
    func removingRecordsOfEarlierItem(_ id: [UInt8], newID: [UInt8]) -> Transaction {
        var transaction = Transaction(
            comparisons: [unchanged(.failed, id), unchanged(.attempts, id)], success: delete(id, in: .failed, .attempts)
        )
        if let failed = view.get(key(.failed, id)) {
            transaction.success.append(put(.failed, newID, failed.value))
            if let reason = view.get(key(.attempts, id)) {
                transaction.success.append(put(.attempts, newID, reason.value))
            }
        }
        return transaction
    }

    // MARK: Ending an attempt

    /// Executes the operations if the attempt still has its item.
    private func change(_ attempt: Attempt, _ operations: [MVCC.Operation]) -> Transaction {
        let hasItem = compare(.taken, attempt.id, .equal, .value(attempt.mark))
        return Transaction(comparisons: [hasItem], success: operations)
    }

    /// Executes the operations unless a producer has overwritten the item's key. That creates a new item, which stays,
    /// and begins without attempts.
    private func unlessReplaced(_ attempt: Attempt, _ operations: [MVCC.Operation]) -> MVCC.Operation {
        let comparisons = [
            compare(.items, attempt.id, .greater, .version(0)),
            compare(.items, attempt.id, .less, .modified(attempt.token)),
        ]
        return .transaction(
            Transaction(
                comparisons: comparisons, success: operations, failure: delete(attempt.id, in: .taken, .attempts)))
    }

    func completing(_ attempt: Attempt, with writes: [MVCC.Operation]) -> Transaction {
        change(attempt, writes + [unlessReplaced(attempt, delete(attempt.id, in: .items, .taken, .attempts))])
    }

    /// With a lease, the item stays taken until that ends.
    func releasing(_ attempt: Attempt, until lease: LeaseID = .none) -> Transaction {
        guard lease != .none else { return change(attempt, delete(attempt.id, in: .taken)) }
        return change(attempt, [put(.taken, attempt.id, QueueLayout.retryMark, lease: lease)])
    }

    /// The next write that lowers the count of attempts, and whether it is the last, which also releases the item.
    ///
    /// The count is the version of a key. Only a deletion lowers that, and an entry can raise it only by one.
    func givingBack(_ attempt: Attempt, leaving wanted: Int64) -> (transaction: Transaction, isLast: Bool) {
        let (id, count) = (attempt.id, header(.attempts, attempt.id)?.version ?? 0)
        guard wanted > 0 else { return (change(attempt, delete(id, in: .taken, .attempts)), true) }
        guard count != wanted, view.get(key(.taken, id))?.value == attempt.mark,
            header(.items, id).map({ $0.modified < attempt.token }) == true
        else { return (change(attempt, [unlessReplaced(attempt, delete(id, in: .taken))]), true) }
        var step = change(attempt, count > wanted ? delete(id, in: .attempts) : [put(.attempts, id, [])])
        step.comparisons += [unchanged(.attempts, id), unchanged(.items, id)]
        return (step, false)
    }

    /// The view must have the attempt. An item that is not moved stays taken, without a lease.
    func failing(_ attempt: Attempt, reason: [UInt8], isMoved: Bool) -> Transaction {
        let id = attempt.id
        let operations =
            isMoved
            ? [put(.failed, id, view.get(key(.items, id))?.value ?? []), put(.attempts, id, reason)]
                + delete(id, in: .items, .taken)
            : [put(.taken, id, QueueLayout.failedMark), put(.failedInPlace, id, reason)] + delete(id, in: .attempts)
        return change(attempt, [unlessReplaced(attempt, operations)])
    }

    // MARK: Leftovers

    func removing(_ leftovers: Leftovers) -> Transaction {
        let counts = leftovers.counts.map { id in
            let isMissing = [Folder.items, .failed].map { compare($0, id, .equal, .version(0)) }
            return Transaction(comparisons: isMissing, success: delete(id, in: .attempts))
        }
        let marks = leftovers.marks.map { id in
            Transaction(comparisons: [unchanged(.taken, id)], success: delete(id, in: .taken))
        }
        let failures = leftovers.failures.map { id in
            let comparisons = [unchanged(.failedInPlace, id), compare(.items, id, .equal, .version(0))]
            return Transaction(comparisons: comparisons, success: delete(id, in: .failedInPlace, .taken))
        }
        return Transaction(success: (counts + marks + failures).map { .transaction($0) })
    }

    // MARK: Failed items

    /// The folder with the record of a failure; nil if there is none.
    ///
    /// - Parameter revision: zero for any failure with that ID.
    func folder(ofFailure id: [UInt8], at revision: Revision) -> Folder? {
        [.failed, .failedInPlace].first { header($0, id).map { revision == .zero || $0.modified == revision } ?? false }
    }

    /// Retries or discards a failed item. If a producer has used its ID again, it comes back with the new ID.
    func removingFailure(_ id: [UInt8], at revision: Revision, discards: Bool, newID: [UInt8]) -> Transaction {
        guard let folder = folder(ofFailure: id, at: revision), let record = view.get(key(folder, id)) else {
            return Transaction(comparisons: [compare(.failed, id, .less, .version(0))])
        }
        var transaction = Transaction(
            comparisons: [unchanged(folder, id)],
            success: delete(id, in: folder, folder == .failed ? .attempts : .taken))
        if folder == .failed, !discards {
            let target = header(.items, id) == nil ? id : newID
            transaction.comparisons.append(unchanged(.items, target))
            transaction.success.append(put(.items, target, record.value))
        } else if folder == .failedInPlace, discards, let item = header(.items, id), item.modified <= record.modified {
            // An item that was put again after its failure is a new one, and stays.
            transaction.comparisons.append(unchanged(.items, id))
            transaction.success += delete(id, in: .items)
        }
        return transaction
    }
}
