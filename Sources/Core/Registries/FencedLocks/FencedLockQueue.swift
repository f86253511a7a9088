internal import Bytes
public import MVCC

/// The entries of one fenced lock, in the order in which they were added. This order determines the holders:
/// the first entry, and those directly behind it that are compatible with it.
///
/// The entries are keys below `\0holdfast/lock/`, each attached to its client's lease. Granting the lock needs no log entry.
/// The keys of etcd's locks with the same name are in the same queue: see ``LockView``.
public struct FencedLockQueue: Hashable, Sendable {
    /// Contains no zero byte.
    public let name: [UInt8]

    public init?(_ name: [UInt8]) {
        guard (1...FencedLockLimits.nameBytesMax).contains(name.count), !name.contains(0) else { return nil }
        self.name = name
    }

    /// For the name of a record of delays, which may also be that of an election.
    package init(unchecked name: [UInt8]) { self.name = name }

    /// The prefix of the entries of all locks.
    public static let places = SystemKeyspace.prefix + Array("lock/".utf8)
    public static let delays = SystemKeyspace.prefix + Array("lock-delay/".utf8)
    /// Begins the names of the locks that the clients take for consumers, queues, feeds and the like.
    public static let internalPrefix = Array("holdfast/".utf8)

    /// The keys of all entries.
    public var range: KeyRange { .prefix(prefix) }

    /// The prefix of all entries' keys, with capacity for a token behind it.
    package var prefix: [UInt8] {
        var prefix: [UInt8] = []
        prefix.reserveCapacity(Self.places.count + name.count + 9)
        prefix += Self.places
        prefix += name
        prefix.append(0)
        return prefix
    }

    /// The key of an entry. Keys have the same order as tokens.
    public func key(of token: Int64) -> [UInt8] {
        var key = prefix
        key.appendBigEndian(token)
        return key
    }

    /// The key of its ``LockDelays``.
    package var delayKey: [UInt8] { Self.delays + name }

    /// The queue and the token of an entry's key; nil for other keys.
    public static func place(ofKey key: [UInt8]) -> (queue: FencedLockQueue, token: Int64)? {
        guard key.starts(with: places), key.count > places.count + 9,
            let queue = FencedLockQueue(Array(key[places.count..<(key.count - 9)]))
        else { return nil }
        return (queue, Int64(bitPattern: key.suffix(8).reduce(0) { $0 << 8 | UInt64($1) }))
    }

    /// The entries, oldest first, at most `countMax`.
    public func places(in store: StoreView, atMost countMax: Int = FencedLockLimits.placesMax) -> [FencedLockEntry] {
        guard let found = try? store.range(RangeQuery(range, limit: Int64(countMax))) else { return [] }
        return found.keyValues.compactMap(FencedLockEntry.init)
    }

    package func count(before token: Int64, in store: StoreView) -> Int {
        store.count(KeyRange(key: prefix, end: key(of: token)))
    }

    /// The lock to which the key of delays belongs; nil for other keys.
    public init?(delayKey key: [UInt8]) {
        guard key.starts(with: Self.delays) else { return nil }
        self.init(Array(key.dropFirst(Self.delays.count)))
    }

    public func delays(in store: StoreView) -> LockDelays {
        store.get(delayKey).map { LockDelays($0.value) } ?? LockDelays()
    }

    /// The delays at `time` whose holders have left.
    public func delays(in store: StoreView, at time: UInt64) -> [LockDelays.Delay] {
        delays(delays(in: store), in: store, at: time)
    }

    private func delays(_ delays: LockDelays, in store: StoreView, at time: UInt64) -> [LockDelays.Delay] {
        delays.all.filter { $0.end > time && store.get(key(of: $0.token)) == nil }
    }

    /// The delays as entries that precede all others. Each occupies only its own holder's place, so the other holders
    /// keep the lock.
    func formerHolders(_ delays: LockDelays, in store: StoreView, at time: UInt64) -> [FencedLockEntry] {
        self.delays(delays, in: store, at: time).map { delay in
            return FencedLockEntry(token: delay.token, mode: delay.mode, delayMilliseconds: 0, label: [])
        }
    }

    /// The change that stores these delays.
    package func storing(_ delays: LockDelays) -> MVCC.Operation {
        delays.all.isEmpty
            ? .deleteRange(DeleteRangeOperation(KeyRange(key: delayKey)))
            : .put(PutOperation(key: delayKey, value: delays.encoded))
    }
}
