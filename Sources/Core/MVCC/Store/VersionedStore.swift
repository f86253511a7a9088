internal import Bytes

/// Keys, values and their versions: etcd's KV service as a value.
///
/// A small write changes the store directly. A larger one is executed in steps on a copy that then replaces the store.
/// Until then, all reads and views see the previous state. Only one write is in progress at a time.
public struct VersionedStore: Sendable {
    /// The visible state, after the last complete write.
    public internal(set) var view: StoreView
    /// The number of operations executed since this store was created.
    public internal(set) var counts = OperationCounts()
    /// The bytes of keys that the result of a write keeps; see ``FoundKeys``. No result depends on it.
    public var keyBytesKept = FoundKeys.keyBytesKept
    /// Whether ``WriteOutcome/changes`` is complete however long it is. Otherwise it has only the first changes, in
    /// proportion to ``keyBytesKept``.
    public var keepsAllChanges = true
    /// Keys that the next call of ``apply(_:by:leaseExists:budget:)`` must not delete. When that write is complete,
    /// this also records which of them its deletions reached.
    public var spared: SparedKeys?

    // Behind pointers, because both are large and every write checks whether they are set.
    private var unfinished: Indirect<Unfinished>?
    private var deletion: Indirect<KeyDeletion>?

    private struct Unfinished: Sendable {
        var run: TransactionRun
        var results: ResultKind
        /// The copy that is being changed, once all checks have passed.
        var building: StoreView?
    }

    /// The type of result to build.
    private enum ResultKind: Sendable { case transaction, deleteRange }

    /// An empty store at revision 1.
    public init() { self.init(StoreView()) }

    /// A store that continues from the given state.
    public init(_ view: StoreView) { self.view = view }

    public var revision: Revision { view.revision }

    /// Whether a write must be continued with ``continueApply(leaseExists:budget:)``.
    public var isApplying: Bool { unfinished != nil || deletion != nil }

    /// Executes a request in one step.
    public mutating func apply(
        _ request: WriteRequest, by author: WriteRequest.Author = .client, leaseExists: (LeaseID) -> Bool
    ) -> WriteProgress {
        var unlimited = Int.max
        return apply(request, by: author, leaseExists: leaseExists, budget: &unlimited)
    }

    /// Executes a request, or as much of it as `budget` allows. Each key that is read or changed reduces the budget by one.
    /// A budget below one counts as one.
    ///
    /// Every request gets a result, which may be an error. No other write may be in progress.
    public mutating func apply(
        _ request: WriteRequest,
        by author: WriteRequest.Author = .client,
        leaseExists: (LeaseID) -> Bool,
        budget: inout Int
    ) -> WriteProgress {
        invariant(!isApplying, "one write is applied at a time")
        do throws(StoreError) {
            if spared == nil,
                let simple = try applyIfSimple(request, by: author, leaseExists: leaseExists, budget: &budget)
            {
                let change = simple.changed.flatMap { view.lastChange(of: $0.key) }
                return .done(
                    WriteOutcome(
                        result: .success(simple.result), revision: revision, changes: change.map { [$0] } ?? [],
                        changesHash: simple.changesHash))
            }
            switch request {
            case .put(let operation):
                let hash = try put(operation, by: author, leaseExists: leaseExists).hash
                let change = view.lastChange(of: operation.key)
                let result = PutResult(previous: operation.returnsPrevious ? change?.previous : nil)
                return .done(
                    WriteOutcome(
                        result: .success(.put(result)), revision: revision, changes: change.map { [$0] } ?? [],
                        changesHash: hash))
            case .compact(let compaction):
                return .done(try compact(compaction, by: author))
            case .deleteRange(let operation):
                try operation.validate(by: author)
                let run = TransactionRun(
                    Transaction(success: [.deleteRange(operation)]), into: nextRevision, keyBytesKept, sparing: spared)
                var work = Unfinished(run: run, results: .deleteRange)
                return advance(&work, leaseExists, &budget)
            case .transaction(let transaction):
                try transaction.validate(.replicated, by: author)
                let run = TransactionRun(transaction, into: nextRevision, keyBytesKept, sparing: spared)
                var work = Unfinished(run: run, results: .transaction)
                return advance(&work, leaseExists, &budget)
            }
        } catch {
            return .done(rejection(error))
        }
    }

    /// Deletes the existing ones of the keys at one revision, or as many of them as `budget` allows. The result is that of a delete without previous
    /// versions; `changes` contains them.
    ///
    /// `puts` are executed at the same revision, whatever was deleted. They must be few, valid, and use other keys.
    public mutating func delete(
        _ keys: [[UInt8]], putting puts: [PutOperation] = [], budget: inout Int
    ) -> WriteProgress {
        invariant(!isApplying, "one write is applied at a time")
        var work = KeyDeletion(keys, putting: puts, into: nextRevision)
        if keys.count > budget { work.building = view }
        return advance(&work, &budget)
    }

    /// Executes puts and deletes of different keys at one revision. The effect is that of a transaction, at half its cost if there are few
    /// operations. The result need not contain the results of the operations.
    ///
    /// The operations must be valid in any state, except that a lease may be missing.
    public mutating func change(
        _ operations: [Operation], leaseExists: (LeaseID) -> Bool, budget: inout Int
    ) -> WriteProgress {
        invariant(!isApplying, "one write is applied at a time")
        var keys = 0
        for operation in operations {
            switch operation {
            case .put(let put):
                if put.lease != .none, !leaseExists(put.lease) { return .done(rejection(.leaseNotFound)) }
                keys += 1
            case .deleteRange(let delete):
                keys += delete.range.isSingleKey ? 1 : view[keyspaceOf: delete.range.key].count(delete.range)
            case .range, .transaction: keys = .max
            }
            guard keys <= Self.keysAtOnce else {
                let transaction = Transaction(success: operations)
                return apply(.transaction(transaction), by: .registry, leaseExists: leaseExists, budget: &budget)
            }
        }
        budget -= keys
        var writing = PendingRevision(after: revision)
        writing.reserve(keys)
        for operation in operations {
            switch operation {
            case .put(let put): _ = writing.put(put, in: &view)
            case .deleteRange(let delete): _ = writing.delete(delete.range, atMost: .max, in: &view)
            case .range, .transaction: unreachable("they are left to transactions")
            }
        }
        counts.count(operations)
        return .done(publish(writing, .transaction(TransactionResult(succeeded: true))))
    }

    /// Maximum number of keys that are changed in one step regardless of the budget.
    private static let keysAtOnce = 256

    /// Continues the write that is in progress.
    public mutating func continueApply(leaseExists: (LeaseID) -> Bool, budget: inout Int) -> WriteProgress {
        if var work = deletion.take()?.value { return advance(&work, &budget) }
        guard var work = unfinished.take()?.value else { unreachable("only a write that is under way is continued") }
        return advance(&work, leaseExists, &budget)
    }

    /// Removes compacted versions after up to `budget` changes. Returns whether nothing is left to remove.
    ///
    /// Members may call this at any time: it affects no result and no hash. It does nothing while a write is in progress.
    @discardableResult
    public mutating func sweep(budget: Int) -> Bool {
        if view.isSwept { return true }
        guard !isApplying else { return false }
        let left = view.users.sweep(budget)
        _ = view.system.sweep(left)
        return view.isSwept
    }

    private mutating func compact(
        _ compaction: Compaction, by author: WriteRequest.Author
    ) throws(StoreError) -> WriteOutcome {
        let floor = author == .client ? view.users.floor : view.system.floor
        if compaction.revision <= floor { throw .compacted }
        if compaction.revision > revision { throw .futureRevision }
        switch author {
        case .client: view.users.compact(to: compaction.revision)
        case .registry: view.system.compact(to: compaction.revision)
        }
        return WriteOutcome(result: .success(.compact), revision: revision, changesHash: StableHash().value)
    }

    /// The work is passed as `inout`, because with a copy each step would copy everything that the previous ones have collected.
    private mutating func advance(
        _ work: inout Unfinished, _ leaseExists: (LeaseID) -> Bool, _ budget: inout Int
    ) -> WriteProgress {
        budget = max(budget, 1)
        if work.building == nil {
            switch work.run.prepare(on: view, leaseExists: leaseExists, &budget) {
            case .rejected(let error):
                return .done(rejection(error))
            case .ready(let keys) where keys <= budget:
                // The estimate fits the budget. The write must still run to its end, because the visible state must not contain half of it.
                var unlimited = Int.max
                let step = work.run.execute(on: &view, &unlimited)
                budget -= .max - unlimited
                return finish(step, work)
            case .ready:
                work.building = view
            case .paused, .finished:
                unfinished = Indirect(work)
                return .unfinished
            }
        }
        guard var building = work.building else { unreachable("a prepared write has a state to write to") }
        work.building = nil
        let step = work.run.execute(on: &building, &budget)
        guard case .finished = step else {
            work.building = building
            unfinished = Indirect(work)
            return .unfinished
        }
        view = building
        return finish(step, work)
    }

    private mutating func advance(_ work: inout KeyDeletion, _ budget: inout Int) -> WriteProgress {
        budget = max(budget, 1)
        if var building = work.building {
            work.building = nil
            guard work.advance(in: &building, &budget) else {
                work.building = building
                deletion = Indirect(work)
                return .unfinished
            }
            view = building
        } else {
            // The deletion fits the budget. It must still run to its end, because the visible state must not contain half of it.
            var unlimited = Int.max
            _ = work.advance(in: &view, &unlimited)
            budget -= .max - unlimited
        }
        return .done(publish(work.writing, .deleteRange(DeleteResult(deleted: Int64(work.writing.count)))))
    }

    private mutating func finish(_ step: TransactionRun.Step, _ work: Unfinished) -> WriteProgress {
        guard case .finished(let result) = step else { unreachable("a write without a bound comes to its end") }
        spared = work.run.spared
        switch work.results {
        case .transaction:
            return .done(publish(work.run.writing, .transaction(result)))
        case .deleteRange:
            guard case .deleteRange(let deleted, _) = result.results.first else {
                unreachable("a delete has the result of a delete")
            }
            return .done(publish(work.run.writing, .deleteRange(deleted)))
        }
    }

    private var nextRevision: PendingRevision {
        PendingRevision(after: revision, changesKept: keepsAllChanges ? .max : keyBytesKept / Self.keyBytesPerChange)
    }

    private static let keyBytesPerChange = 16

    /// Sets the revision of the view, which makes the changes visible.
    private mutating func publish(_ writing: PendingRevision, _ result: WriteResult) -> WriteOutcome {
        view.revision = writing.revisionNow(view)
        counts.count(result)
        var outcome = WriteOutcome(
            result: .success(result), revision: view.revision, changes: writing.changes, changesHash: writing.hash.value
        )
        if writing.count > writing.changes.count { outcome.rest = writing.touchesLeases ? .withLeases : .withoutLeases }
        return outcome
    }

    private func rejection(_ error: StoreError) -> WriteOutcome {
        WriteOutcome(result: .failure(error), revision: revision, changesHash: StableHash().value)
    }
}
