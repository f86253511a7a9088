public import MVCC

/// Adds a lease to an ``EtcdLockQueue``, once. One log entry creates the lease's key if it does not exist.
///
/// etcd's clients create the same key themselves, so they can share a queue with this service.
/// A second execution changes nothing more, so an acquisition with an unknown outcome can be retried.
public struct EtcdLockAcquisition: Hashable, Sendable {
    public enum Aim: Hashable, Sendable {
        case lock
        /// A candidacy in an election, with the value to announce. A candidate that already exists announces the new
        /// value.
        case leadership(value: [UInt8])
    }

    /// The result of an acquisition.
    public struct Standing: Hashable, Sendable {
        public var place: EtcdLockEntry
        /// Whether this acquisition created the key.
        public var isNew: Bool
    }

    public let aim: Aim
    public let queue: EtcdLockQueue
    public let lease: LeaseID

    public init(_ aim: Aim, of queue: EtcdLockQueue, lease: LeaseID) {
        self.aim = aim
        self.queue = queue
        self.lease = lease
    }

    public var key: [UInt8] { queue.key(of: lease) }

    public var transaction: Transaction {
        let key = key
        let range = KeyRange(key: key)
        var transaction = Transaction(comparisons: [Comparison(range, .equal, .created(.zero))])
        switch aim {
        case .lock:
            transaction.success = [.put(PutOperation(key: key, value: [], lease: lease))]
        case .leadership(let value):
            let put = Operation.put(PutOperation(key: key, value: value, lease: lease))
            transaction.success = [put]
            transaction.failure = [
                .transaction(Transaction(comparisons: [Comparison(range, .notEqual, .value(value))], success: [put]))
            ]
        }
        // With this read, the entry needs permission to see the queue.
        transaction.success.insert(.range(RangeQuery(queue.range, limit: 1, keysOnly: true)), at: 0)
        transaction.failure.append(.range(RangeQuery(range, keysOnly: true)))
        return transaction
    }

    /// Reads the result of ``transaction``; nil for the result of another one.
    public func standing(in result: TransactionResult) -> Standing? {
        let created: Revision
        switch result.results.last {
        case .put(_, let revision): created = revision
        case .range(let own, _): created = own.keyValues.first?.created ?? .zero
        case .deleteRange, .transaction, nil: return nil
        }
        guard created > .zero else { return nil }
        return Standing(place: EtcdLockEntry(key: key, created: created), isNew: result.succeeded)
    }
}

/// An entry in an ``EtcdLockQueue``: a key with its create revision. If the key is deleted and created again, that is another entry.
public struct EtcdLockEntry: Hashable, Sendable {
    public var key: [UInt8]
    /// The create revision. It is the fencing token once this is the oldest entry.
    public var created: Revision

    public init(key: [UInt8], created: Revision) {
        self.key = key
        self.created = created
    }

    /// Whether the entry still exists.
    public func exists(in view: StoreView) -> Bool { view.get(key)?.created == created }

    /// Removes the entry. Deletes nothing if the entry no longer exists, even if the key was created again.
    public var release: Transaction {
        Transaction(comparisons: [isUnchanged], success: [.deleteRange(DeleteRangeOperation(KeyRange(key: key)))])
    }

    /// Writes a value to the key, and attaches it to the lease; without a lease, the key keeps its own. Fails if the entry no longer exists.
    public func proclaim(_ value: [UInt8], lease: LeaseID) -> Transaction {
        let put = PutOperation(key: key, value: value, lease: lease, ignoresLease: lease == .none)
        return Transaction(comparisons: [isUnchanged], success: [.put(put)])
    }

    private var isUnchanged: Comparison { Comparison(KeyRange(key: key), .equal, .created(created)) }
}
