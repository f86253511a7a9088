internal import EtcdAPI
internal import HoldfastAPI

/// A queue of items, each of which one worker processes. Get it with ``HoldfastClient/queue(_:)``.
///
/// With ``work(_:timeToLive:isolation:_:)`` an item stays in the queue until its worker has completed it. Workers need a Holdfast cluster. See <doc:Queues>.
///
///     NAME/ID                   the item
///     NAME.taken/ID             exists while a worker has it, or until it may be retried
///     NAME.attempts/ID          its version counts the attempts
///     NAME.failed/ID            the item after its last attempt
///     NAME.attempts/failed/ID   the error of a failed item that is too large to be moved. It stays taken
///
/// Only keys with an ID that Holdfast has chosen are items, unless you ask for ``withOwnIDs()``. An ID has no slash, so `mail` and `mail/urgent` are separate queues. No part of a name can end with `.taken`, `.attempts` or `.failed`.
public struct WorkQueue: Sendable {
    let name: Key
    let client: HoldfastClient
    var hasOwnIDs = false
    let hints = QueueHints()

    var items: Key { Key(name.bytes + "/".utf8) }
    var taken: Key { Key(name.bytes + ".taken/".utf8) }

    /// The name of the lock in which the workers have entries. Use it with a client without a prefix.
    var lockName: String {
        let bytes = client.absolute(name).bytes
        return QueueLayout.workersLock + (String(validating: bytes, as: UTF8.self) ?? FencingToken.escaped(bytes))
    }

    public func put(_ value: Value) async throws(HoldfastError) {
        try checkNameForNewItems()
        try await client.put(newKey(), value)
    }

    func newKey() -> Key { Key(items.bytes + ItemID.make()) }

    /// Adds the item only once, however often it is sent with this ID.
    public func put(_ value: Value, id: RequestID) async throws(HoldfastError) {
        try checkNameForNewItems()
        _ = try await client.writing(addsItems: true) { () throws(HoldfastError) in
            try await client.put(newKey(), value, id: id)
        }
    }

    /// The same queue for producers that write `NAME/ID` themselves: every key directly below `NAME/` is an item, unless it has a lease.
    ///
    /// It needs permission for the whole prefix `NAME/`.
    public func withOwnIDs() -> WorkQueue { WorkQueue(name: name, client: client, hasOwnIDs: true) }

    /// Rejects names whose items would collide with the records of another queue, or with the positions of feeds.
    func checkName() throws(HoldfastError) {
        if let suffix = QueueLayout.reservedSuffix(in: name.bytes) {
            throw HoldfastError(.invalidArgument, .notApplied, "no part of a queue's name can end with \(suffix)")
        }
        guard !client.absolute(items).bytes.starts(with: FeedPosition.prefix) else {
            throw HoldfastError(
                .invalidArgument, .notApplied, "the keys below holdfast/feeds/ are those of change feeds")
        }
        guard !items.bytes.starts(with: TopicRelay.keyPrefix.utf8) else {
            throw HoldfastError(.invalidArgument, .notApplied, "the keys below holdfast/relays/ are those of relays")
        }
    }

    /// Rejects names such as `mail/t19`. The permission for a queue is a range of keys, and that of `mail` would cover
    /// their items.
    fileprivate func checkNameForNewItems() throws(HoldfastError) {
        try checkName()
        let range = Key(ItemID.newRange.start)..<Key(ItemID.newRange.end)
        for part in name.bytes.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).dropFirst()
        where range.contains(Key(Array(part) + "/".utf8)) {
            throw HoldfastError(
                .invalidArgument, .notApplied,
                "the keys of queue \(name) would lie among the items of another: change \(Key(Array(part))) to a word that sorts before t18 or after t1f"
            )
        }
    }
}

extension HoldfastClient {
    /// The queue whose items are the keys below this name.
    public func queue(_ name: Key) -> WorkQueue { WorkQueue(name: name, client: self) }
}

extension WorkQueue {
    /// Rejects a queue of a client with another prefix, because a transaction adds its own client's prefix to each key.
    func check(isOf other: HoldfastClient) throws(HoldfastError) {
        try checkNameForNewItems()
        guard client.prefix.utf8.elementsEqual(other.prefix.utf8) else {
            throw HoldfastError(
                .invalidArgument, .notApplied,
                "queue \(name) belongs to a client with another prefix than this transaction")
        }
    }
}

extension Transaction.Operations {
    /// Adds an item to a queue of the same client, together with the other operations.
    public mutating func put(_ value: some ValueConvertible, into queue: WorkQueue) {
        queues.append(queue)
        put(queue.newKey(), value.asValue)
    }
}

extension TransactionScope {
    /// Adds an item to a queue of the same client, together with the other writes.
    public func put(_ value: some ValueConvertible, into queue: WorkQueue) {
        do { try queue.check(isOf: client) } catch { reject(error) }
        put(queue.newKey(), value)
    }
}

/// The number of items of a queue in each state.
public struct QueueStatus: Hashable, Sendable {
    public var waiting: Int
    /// The items that a worker has, or that wait for their next attempt.
    public var taken: Int
    public var failed: Int
    /// Keys below `NAME/` and `NAME.failed/` that are items only with ``WorkQueue/withOwnIDs()``.
    public var otherKeys = 0
    /// Up to ten of the keys that ``otherKeys`` counts.
    public var firstOtherKeys: [Key] = []
}
