internal import Bytes
internal import MVCC

/// Executes writes that change at most one key. The effects are those of ``write(_:by:at:_:)``, but there is no list of changes.
extension CoordinationState {
    /// Executes a put, and stores its result if it has a request ID.
    mutating func execute(_ put: PutOperation, at place: Place) -> ApplyProgress {
        let (change, hash): (ChangeSummary, UInt64)
        do throws(StoreError) {
            (change, hash) = try store.put(put) { [shards = leases.shards] in LeaseTable.exists($0, in: shards) }
        } catch {
            return remember(reject(error, at: place))
        }
        record(change, of: put.key, at: place)
        extendHash(at: place, ofChanges: hash)
        if put.returnsPrevious || reportsAllChanges, let whole = view.lastChange(of: put.key) {
            let result = PutResult(previous: put.returnsPrevious ? whole.previous : nil)
            let reported = reportsAllChanges ? [whole] : []
            return remember(.done(Outcome(result: .success(.put(result)), revision: revision, changes: reported)))
        }
        if let digest = underWay?.digest { remember(ClientRequestRecord(digest: digest, ofPlainPutAt: revision)) }
        return .done(Outcome(result: .success(.put(PutResult())), revision: revision))
    }

    /// Executes a client's deletion or transaction, simple or not.
    mutating func execute(write request: WriteRequest, at place: Place, _ budget: inout Int) -> ApplyProgress {
        guard lockTable.standInCount == 0 else { return write(request, at: place, &budget) }
        let found: SimpleOutcome?
        do throws(StoreError) {
            found = try store.applyIfSimple(
                request, leaseExists: { [shards = leases.shards] in LeaseTable.exists($0, in: shards) },
                budget: &budget)
        } catch {
            return reject(error, at: place)
        }
        guard let simple = found else { return write(request, at: place, &budget) }
        var outcome = Outcome(result: .success(CommandResult(simple.result)), revision: revision)
        if let (key, change) = simple.changed {
            record(change, of: key, at: place)
            if reportsAllChanges, let whole = view.lastChange(of: key) { outcome.changes = [whole] }
        }
        extendHash(at: place, ofChanges: simple.changesHash)
        return .done(outcome)
    }

    private mutating func reject(_ error: StoreError, at place: Place) -> ApplyProgress {
        let outcome = WriteOutcome(result: .failure(error), revision: revision, changesHash: StableHash().value)
        return conclude(.done(outcome), at: place)
    }

    @inline(__always)
    private mutating func extendHash(at place: Place, ofChanges hash: UInt64) {
        var changes = StableHash()
        changes.add(hash)
        extendHash(at: place, changes: changes)
    }
}
