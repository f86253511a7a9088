#if Mutations
    internal import Mutations
#endif

public import MVCC

/// The holders and waiters of etcd's locks that a move from etcd has brought along.
///
/// On etcd our clients take such a lock in place of a fenced one. So after the move, the fenced lock of that name must wait for them.
///
/// This is an index, and no part of a snapshot. A key counts until it is changed or deleted, so the result is the same whenever a member built it.
public struct InheritedLocks: Sendable {
    private var revision = Revision.zero
    /// By the name of the lock. Some may have left since.
    private var keys: [[UInt8]: [[UInt8]]] = [:]

    public init() {}

    /// Reads all keys with a lease.
    fileprivate init(in store: StoreView, _ leased: LeasedKeys, through revision: Revision) {
        self.revision = revision
        for lease in leased.leases {
            let ending = EtcdLockQueue([]).key(of: lease)
            for key in leased.keys(of: lease) where key.suffix(ending.count).elementsEqual(ending) {
                if remains(key, in: store) { keys[Array(key.dropLast(ending.count)), default: []].append(key) }
            }
        }
    }

    var isEmpty: Bool { keys.isEmpty }

    /// Whether an entry of one of etcd's locks is among them. The candidate of an election has a value.
    public func include(_ entry: KeyValue) -> Bool { entry.modified <= revision && entry.value.isEmpty }

    private func remains(_ key: [UInt8], in store: StoreView) -> Bool {
        store.get(key).map(include) ?? false
    }

    /// Whether one of them still holds this lock, or waits for it.
    public func block(_ queue: FencedLockQueue, in store: StoreView) -> Bool {
        guard !isEmpty, let entries = keys[queue.name] else { return false }
        #if Mutations
            if hasMutation(.ignoresInheritedLocks) { return false }
        #endif
        return entries.reversed().contains { remains($0, in: store) }
    }

    /// Keeps ``block(_:in:)`` from reading the keys that have left again and again.
    mutating func prune(_ queue: FencedLockQueue, in store: StoreView) {
        while let key = keys[queue.name]?.last, !remains(key, in: store) { keys[queue.name]?.removeLast() }
        if keys[queue.name]?.isEmpty == true { keys[queue.name] = nil }
    }
}

extension CoordinationState {
    /// Call this when the keys and leases have come from etcd.
    mutating func inheritLocks() {
        inheritedLocks = InheritedLocks(in: view, leases.attached, through: revision)
        history.inheritsLocksThrough = inheritedLocks.isEmpty ? nil : revision
    }

    /// Call this when the keys and leases have been read from a snapshot or a backup.
    mutating func indexInheritedLocks() {
        if let moved = history.inheritsLocksThrough {
            inheritedLocks = InheritedLocks(in: view, leases.attached, through: moved)
        }
    }
}
