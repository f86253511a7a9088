internal import MVCC

/// A key of the registries that records that a key `NAME/LEASE` is an entry of the lock `NAME`.
///
/// etcd's lock clients create their keys without a value. After a put the key no longer shows that, so the mark is
/// created just before the first put, at a revision of its own. It is deleted just after the key.
enum LockKeyMark {
    static let prefix = SystemKeyspace.prefix + Array("lock-key/".utf8)

    /// The key that a mark is for; nil for other keys.
    static func key(markedBy mark: [UInt8]) -> [UInt8]? {
        mark.starts(with: prefix) ? Array(mark.dropFirst(prefix.count)) : nil
    }
}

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
