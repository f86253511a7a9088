internal import Bytes
public import MVCC

/// The number and the hash of the keys in a range, with their values, revisions, versions and leases. A migration compares both sides by these.
public struct RangeDigest: Hashable, Sendable {
    /// The first key after the range; `[0]` if the range is open-ended, as in etcd's requests.
    public var end: [UInt8]
    public var count: Int
    public var hash: UInt64

    /// The start of the first range, and the end of the last one.
    public static let unbounded: [UInt8] = [0]
    private static let keysMax = 4_096
    private static let bytesMax = 2 << 20

    public init(end: [UInt8], count: Int, hash: UInt64) {
        self.end = end
        self.count = count
        self.hash = hash
    }

    /// - Parameter keys: all keys of the range, in ascending order.
    public init(end: [UInt8], keys: [KeyValue]) {
        var hash = StableHash()
        for pair in keys {
            for number in [pair.created.number, pair.modified.number, pair.version, pair.lease.rawValue] {
                hash.add(UInt64(bitPattern: number))
            }
            for bytes in [pair.key, pair.value] {
                hash.add(UInt64(bytes.count))
                hash.add(bytes)
            }
        }
        self.init(end: end, count: keys.count, hash: hash.value)
    }

    /// The digest of the range that begins at `start`, and is as long as fits into one response of the source.
    public init(_ view: StoreView, from start: [UInt8]) {
        var (end, count, bytes) = (Self.unbounded, 0, 0)
        view.scan(KeyRange(key: start, end: Self.unbounded)) { key, value in
            let isFull = count == Self.keysMax || bytes >= Self.bytesMax
            if isFull { end = Array(key) }
            (count, bytes) = (count + 1, bytes + key.count + value.count)
            return !isFull
        }
        // A read of the latest revision cannot fail.
        let result = try? view.range(RangeQuery(KeyRange(key: start, end: end)))
        self.init(end: end, keys: result?.keyValues ?? [])
    }
}
