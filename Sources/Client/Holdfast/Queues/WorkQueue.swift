internal import Bytes
internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf

/// A queue of items, each of which one worker processes. Get it with ``HoldfastClient/queue(_:)``.
///
/// With ``work(_:timeToLive:isolation:_:)`` an item stays in the queue until its worker has completed it. See <doc:Queues>.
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
    var mayUseService = true
    let hints = QueueHints()

    var items: Key { Key(name.bytes + "/".utf8) }
    var taken: Key { Key(name.bytes + ".taken/".utf8) }
    var attempts: Key { Key(name.bytes + ".attempts/".utf8) }
    var failed: Key { Key(name.bytes + ".failed/".utf8) }
    var failedInPlace: Key { Key(name.bytes + ".attempts/failed/".utf8) }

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
        _ = try await client.writeItems(named: id) { id, derivesItems throws(HoldfastError) in
            guard derivesItems else { return try await client.put(newKey(), value, id: id) }
            let (time, random) = try await firstID(of: id)
            return try await client.put(Key(items.bytes + ItemID.make(at: time, random)), value, id: id)
        }
    }

    /// The parts of the ID of the first item that a request adds. They are the same for each retry with this expiry.
    func firstID(of id: RequestID) async throws(HoldfastError) -> (time: UInt64, random: UInt64) {
        let name = SHA256.of(Array(id.text.utf8)).bytes.prefix(16).reduce(into: (UInt64(0), UInt64(0))) { name, byte in
            name = (name.1, name.0 << 8 | UInt64(byte))
        }
        // Each expiry gets its own stored time, because the time stored for a rejected attempt may expire before the
        // request does.
        var timeID = RequestID(
            "holdfast/queue/\(QueueLayout.digits(name.0))\(QueueLayout.digits(name.1))/\(id.expiry ?? 0)")
        timeID.expiry = id.expiry
        return (try await timeOfFirstRequest(timeID), name.0)
    }

    /// Returns the time at which the request was first sent. The key of an item begins with that time, and a retry must
    /// have the same key. So the time is stored first, as the result of another request: the ID of a short lease, which
    /// every user may choose.
    private func timeOfFirstRequest(_ id: RequestID) async throws(HoldfastError) -> UInt64 {
        let now = Int64(Clocks.realtime() & ~0xFFF | SystemRandom.seed() & 0xFFF)
        do throws(HoldfastError) {
            let request = LeaseGrantRequest(ttl: 1, id: now)
            return UInt64(clamping: (try await client.write(.leaseGrant, request, id: id) as LeaseGrantResponse).id)
        } catch {
            guard error.code == .requestMismatch else { throw error }
            let result: [UInt8]
            do throws(HoldfastError) {
                result = try await client.report(on: id).result
            } catch var failure {
                // The request ID was used before, so an earlier write may have been applied.
                failure.outcome = .unknown
                throw failure
            }
            guard let first = try? LeaseGrantResponse(decoding: result), first.id > 0 else {
                throw HoldfastError(
                    .unavailable, .unknown, "cannot read when this request ID was first used; retry later")
            }
            return UInt64(first.id)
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
        let key = queue.newKey()
        items.append((queue, key))
        put(key, value.asValue)
    }
}

extension Transaction {
    /// The request, with the keys of new items derived from its request ID, so that a retry has the same contents.
    func request(namingItemsAfter id: RequestID?) async throws(HoldfastError) -> TxnRequest {
        guard let id, let (time, random) = try await items.first?.queue.firstID(of: id) else { return request }
        var keys: [[UInt8]: [UInt8]] = [:]
        for (index, item) in items.enumerated() {
            keys[item.key.bytes] = item.queue.items.bytes + ItemID.make(at: time + UInt64(index), random)
        }
        func renamed(_ operation: RequestOp) -> RequestOp {
            guard case .put(var put) = operation.request, let key = keys[put.key] else { return operation }
            put.key = key
            return RequestOp(request: .put(put))
        }
        var named = request
        (named.success, named.failure) = (request.success.map(renamed), request.failure.map(renamed))
        return named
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

/// The keys of one item.
struct ItemKeys {
    /// The value of ``taken`` for an item that has failed in place.
    static let failedMark = Value(QueueLayout.failedMark)

    /// Whether a producer has chosen the ID, and so may use it again.
    let isOwn: Bool
    let id: [UInt8]
    let queue: Key
    let item: Key
    let taken: Key
    let attempts: Key
    let failed: Key
    let failedInPlace: Key

    init(_ id: [UInt8], in queue: WorkQueue) {
        (self.id, self.queue, isOwn) = (id, queue.name, !QueueLayout.isChosenByHoldfast(id))
        (item, taken) = (Key(queue.items.bytes + id), Key(queue.taken.bytes + id))
        (attempts, failed) = (Key(queue.attempts.bytes + id), Key(queue.failed.bytes + id))
        failedInPlace = Key(queue.failedInPlace.bytes + id)
    }

    /// Different IDs give different texts, also in an environment variable.
    static func text(of id: [UInt8]) -> String {
        (id.contains(0) ? nil : String(validating: id, as: UTF8.self)) ?? FencingToken.escaped(id)
    }
}
