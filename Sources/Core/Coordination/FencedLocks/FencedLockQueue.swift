#if Mutations
    internal import Mutations
#endif

internal import Bytes
public import MVCC

/// The entries of one fenced lock, in the order in which they were added. This order determines the holders:
/// the first entry, and those directly behind it that are compatible with it.
///
/// The entries are keys below `\0holdfast/lock/`, each attached to its client's lease. Granting the lock needs no log entry.
/// These locks are independent of those of etcd's Lock service, even with the same name.
public struct FencedLockQueue: Hashable, Sendable {
    /// Contains no zero byte.
    public let name: [UInt8]

    public init?(_ name: [UInt8]) {
        guard (1...FencedLockLimits.nameBytesMax).contains(name.count), !name.contains(0) else { return nil }
        self.name = name
    }

    /// The prefix of the entries of all locks.
    public static let places = SystemKeyspace.prefix + Array("lock/".utf8)
    static let delays = SystemKeyspace.prefix + Array("lock-delay/".utf8)

    /// The keys of all entries.
    public var range: KeyRange { .prefix(prefix) }

    /// The prefix of all entries' keys, with capacity for a token behind it.
    var prefix: [UInt8] {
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

    /// The key that stores until when no client can acquire the lock.
    var delayKey: [UInt8] { Self.delays + name }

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

    /// Cluster time until which no client can acquire the lock, because the lease of a holder expired.
    public func delayedUntil(in store: StoreView) -> UInt64 {
        guard let value = store.get(delayKey)?.value else { return 0 }
        return value.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            return cursor.readBigEndian(UInt64.self) ?? 0
        }
    }

    /// Whether an entry holds the lock.
    public enum Standing: Hashable, Sendable {
        case holds
        /// The number of entries ahead of it; 0 if it waits only for a delay.
        case waits(behind: Int)
        /// It was released, or its lease has ended.
        case gone
    }

    /// The standing of the entry with this token at `time`.
    public func standing(of token: Int64, in store: StoreView, at time: UInt64) -> Standing {
        let key = key(of: token)
        guard let keyValue = store.get(key), let own = FencedLockEntry(keyValue) else {
            #if Mutations
                if store.count(KeyRange(key: prefix, end: key)) == 0, hasMutation(.grantsLockToRemovedWaiter) {
                    return .holds
                }
            #endif
            return .gone
        }
        if case .exclusive = own.mode {
            // Count the entries ahead without reading them: there may be thousands.
            let count = store.count(KeyRange(key: prefix, end: key))
            return count == 0 && delayedUntil(in: store) <= time ? .holds : .waits(behind: count)
        }
        let before = places(in: store).prefix { $0.token < token }
        let holders = Self.holders(of: Array(before))
        guard holders.count == before.count, own.fits(beside: holders) else { return .waits(behind: before.count) }
        return delayedUntil(in: store) <= time ? .holds : .waits(behind: 0)
    }

    /// The tokens of the entries that hold the lock at `time`.
    public func holders(in store: StoreView, at time: UInt64) -> [Int64] {
        guard delayedUntil(in: store) <= time, let first = places(in: store, atMost: 1).first else { return [] }
        // There may be thousands of entries behind an exclusive holder, which need not be read.
        return first.mode == .exclusive ? [first.token] : Self.holders(of: places(in: store)).map(\.token)
    }

    /// The entries that hold the lock, unless a delay is in effect. No entry overtakes an earlier one.
    public static func holders(of places: [FencedLockEntry]) -> [FencedLockEntry] {
        var holders: [FencedLockEntry] = []
        for place in places {
            guard place.fits(beside: holders) else { break }
            holders.append(place)
        }
        return holders
    }
}
