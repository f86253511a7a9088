internal import CommandCore
internal import Holdfast
internal import HoldfastAPI

/// A holder, waiter or candidate in a listing.
struct QueueEntry {
    let listed: ListedLockEntry
    /// Whether it is a key below the name.
    let isEtcd: Bool

    /// An ordinary key, which holds nothing.
    var isOtherKey: Bool { isEtcd && listed.mode == ListedLockEntry.otherKey }
    var lease: LeaseID { LeaseID(listed.lease) }
    var label: String { String(decoding: VisibleText.key(listed.label), as: UTF8.self) }
    var byLabel: String { label.isEmpty ? "" : " (\(label))" }
}

/// A lock with the entries of both kinds of clients, or an election.
struct LockQueue {
    let name: [UInt8]
    private(set) var length: UInt64
    private(set) var entries: [QueueEntry]
    private(set) var delayedMilliseconds: UInt64
    /// Whether all its entries are keys below the name.
    let isEtcd: Bool

    fileprivate init(_ lock: ListedLock) {
        (name, length, delayedMilliseconds, isEtcd) = (lock.name, lock.length, lock.delayedMilliseconds, lock.etcd)
        entries = lock.entries.map { QueueEntry(listed: $0, isEtcd: lock.etcd) }
    }

    /// Moves the entries of etcd's clients that wait in this queue from `keys` into it.
    fileprivate mutating func absorb(from keys: inout LockQueue) {
        let own = keys.entries.filter(\.listed.inherited)
        guard !own.isEmpty else { return }
        keys.entries.removeAll(where: \.listed.inherited)
        // The keys that the listing leaves out count as the same kind as those that it has.
        let count = keys.entries.isEmpty ? keys.length : UInt64(own.count)
        (length, keys.length) = (length + count, keys.length - count)
        entries = (entries + own).sorted { $0.listed.token < $1.listed.token }
    }
}

extension LockListing {
    /// For each name its lock, and then its election.
    var queues: [LockQueue] {
        var queues: [LockQueue] = []
        for lock in locks {
            var queue = LockQueue(lock)
            if lock.etcd, queues.last?.name == lock.name { queues[queues.count - 1].absorb(from: &queue) }
            if queue.length > 0 || queue.delayedMilliseconds > 0 { queues.append(queue) }
        }
        return queues
    }

    /// Why waiters do not get their locks, besides holders and delays.
    var obstacles: [String] {
        deadlocks.map { VisibleText.cell($0) }
            + (recoveryMilliseconds > 0 ? [RecoveryCommands.waiting(for: recoveryMilliseconds)] : [])
    }
}

extension HoldfastClient {
    /// The lock and the election of one name.
    func locks(named name: String) async throws -> LockListing {
        var request = InspectRequest()
        (request.name, request.exact, request.linearizable) = (Array(name.utf8), true, true)
        return try await inspect(.inspectLocks, request)
    }
}
