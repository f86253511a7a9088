internal import MVCC

extension CoordinationState {
    /// Marks those of the keys that are entries of a lock, and have no mark yet.
    mutating func markLockKeys(among keys: [[UInt8]], at place: Place) {
        let unmarked = Set(keys.compactMap(view.get).filter(lockTable.needsMark).map(\.key))
            .sorted(by: KeyRange.precedes)
        guard !unmarked.isEmpty else { return }
        var place = place
        place.isLast = false
        beginPartOfEntry()
        changeBesideCommand(unmarked.map { .put(PutOperation(key: LockKeyMark.prefix + $0, value: [])) }, at: place)
    }
}

extension CoordinationState {
    /// Rebuilds the indexes that are derived from keys and leases, after these were replaced.
    mutating func buildIndexes() {
        lockTable = LockTable(in: view, leases.attached, movedAt: history.inheritsLocksThrough)
        deadlines = DeadlineIndex(in: view)
    }

    /// Call this when the keys and leases have come from etcd. On etcd, Holdfast's clients take etcd's locks instead of
    /// fenced locks.
    mutating func inheritLocks() {
        history.inheritsLocksThrough = revision
        buildIndexes()
        if !lockTable.hasInheritedKeys { history.inheritsLocksThrough = nil }
        noteExistingHolds()
    }
}

extension CoordinationState {
    public var locks: LockView { locks(at: time) }

    func locks(at time: UInt64) -> LockView {
        LockView(table: lockTable, store: view, leases: leases, time: time, isOneLock: allows(.oneLock))
    }
}
