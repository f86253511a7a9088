internal import MVCC

/// The holders and waiters of etcd's locks that a move from etcd has brought along.
///
/// On etcd our clients take such a lock in place of a fenced one. So after the move, the fenced lock of that name must wait for them.
public struct InheritedLocks: Sendable {
    private var revision = Revision.zero
    /// By the name of the lock. Some may have been deleted since.
    private var keys: [[UInt8]: [[UInt8]]] = [:]

    public init() {}

    /// Reads all keys with a lease.
    fileprivate init(in state: CoordinationState, through revision: Revision) {
        self.revision = revision
        for lease in state.leases.attached.leases {
            let ending = Array("/\(String(lease.rawValue, radix: 16))".utf8)
            for key in state.leases.attached.keys(of: lease) where key.suffix(ending.count).elementsEqual(ending) {
                if exists(key, in: state) { keys[Array(key.dropLast(ending.count)), default: []].append(key) }
            }
        }
    }

    fileprivate var isEmpty: Bool { keys.isEmpty }

    /// The candidate of an election has a value.
    private func exists(_ key: [UInt8], in state: CoordinationState) -> Bool {
        state.view.get(key).map { $0.created <= revision && $0.value.isEmpty } ?? false
    }

    /// Whether one of them still holds this lock, or waits for it.
    public mutating func block(_ queue: FencedLockQueue, in state: CoordinationState) -> Bool {
        guard let moved = state.history.inheritsLocksThrough else { return false }
        if moved != revision { self = InheritedLocks(in: state, through: moved) }
        while let key = keys[queue.name]?.last {
            if exists(key, in: state) { return true }
            keys[queue.name]?.removeLast()
        }
        return false
    }
}

extension CoordinationState {
    /// Call this when the keys and leases have come from etcd.
    mutating func inheritLocks() {
        history.inheritsLocksThrough = InheritedLocks(in: self, through: revision).isEmpty ? nil : revision
    }
}
