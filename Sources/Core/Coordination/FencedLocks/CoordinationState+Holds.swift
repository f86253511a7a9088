#if Mutations
    internal import Mutations
#endif

internal import Bytes
internal import MVCC

/// A *hold* is a lock, a leadership, a partition or an item of a queue: something that a second client must not work on at the same time.
extension CoordinationState {
    /// Prepares the holds that a client is about to take by creating keys. Returns an error if it has to wait.
    @inline(never)
    mutating func admitHolds(of command: Command, at place: Place) -> RegistryError? {
        var (names, isRejected) = ([[UInt8]](), false)
        func admit(_ put: PutOperation, isOfRecipe: Bool) {
            guard put.lease != .none, let lease = leases[put.lease] else { return }
            if let queue = EtcdLockQueue(key: put.key, of: put.lease) {
                guard view.get(put.key) == nil else { return }
                if isOfRecipe || put.value.isEmpty { noteHold(for: lease.timeToLive.milliseconds) }
                let locks = locks(at: time(at: place))
                if locks.needsStandIn(below: queue, isOfLock: put.value.isEmpty, isOfRecipe: isOfRecipe) {
                    names.append(queue.name)
                }
            } else if isOfRecipe, QueueKey.marksTaken(put.key, in: view), view.get(put.key) == nil {
                noteHold(for: lease.timeToLive.milliseconds)
                isRejected = lockTable.recoveryEnd != nil
            }
        }
        func admit(_ transaction: Transaction) {
            for operation in [transaction.success, transaction.failure].joined() {
                if case .put(let put) = operation { admit(put, isOfRecipe: true) }
                if case .transaction(let nested) = operation { admit(nested) }
            }
        }
        switch command {
        case .put(let put): admit(put, isOfRecipe: false)
        case .registry(.hold(.take), _): break
        case .transaction(let transaction), .registry(_, let transaction?): admit(transaction)
        default: break
        }
        guard !isRejected else { return Recovery.itemsWait }
        if !names.isEmpty { addStandIns(below: Set(names).sorted(by: KeyRange.precedes), at: place) }
        return nil
    }

    /// Records the TTL plus the delay of a hold, for the next ``Recovery``.
    mutating func noteHold(for milliseconds: UInt64) {
        guard milliseconds > max(history.longestHoldMilliseconds, Recovery.millisecondsMin), allows(.oneLock) else {
            return
        }
        history.longestHoldMilliseconds = milliseconds
    }

    /// The lock delay of the hold, or of the request for one, that a key of a lease stands for; nil for other keys.
    static func delayOfHold(_ key: [UInt8], of lease: LeaseID, in view: StoreView) -> UInt64? {
        if LockName.entry(ofKey: key) != nil { return view.get(key).flatMap(FencedLockEntry.init)?.delayMilliseconds }
        let isHold =
            EtcdLockQueue.isEntry(key, of: lease) || PartitionKeys.member(in: key) != nil
            || QueueKey.marksTaken(key, in: view)
        return isHold ? 0 : nil
    }

    /// Applies ``Command/breakLease(_:)``.
    mutating func breakLease(
        _ id: LeaseID, at place: Place, about payload: ArraySlice<UInt8>, _ budget: inout Int
    ) -> ApplyProgress {
        let holds = leases.attached.keys(of: id).contains { Self.delayOfHold($0, of: id, in: view) != nil }
        #if Mutations
            if holds, hasMutation(.breakEndsLeaseAtOnce) { return revoke(id, at: place, about: payload, &budget) }
        #endif
        guard holds else { return revoke(id, at: place, about: payload, &budget) }
        markBroken(id)
        return finish(.breakLease, at: place, about: payload)
    }

    mutating func markBroken(_ id: LeaseID) {
        leases.markBroken(id)
        lockTable.noteBreak(of: leases.attached.keys(of: id), id, in: store.view)
    }
}
