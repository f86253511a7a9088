internal import Bytes

/// Hashes the keys of a store with all their versions, starting at a given key, in steps. Each hash covers a part of the store,
/// so checking a larger store takes more checks, not longer ones.
public struct ContentHash: Sendable {
    private var encoder: SnapshotEncoder
    private var hash = StableHash()
    private var bytesLeft: Int

    /// - Parameters:
    ///   - key: the first key; empty for the start of the store.
    ///   - bytes: the size of the part. It ends with the key that reaches this size.
    public init(_ view: StoreView, from key: [UInt8], bytes: Int) {
        encoder = SnapshotEncoder(view, from: key)
        bytesLeft = bytes
    }

    /// Hashes about `budget` more bytes. Once the part is complete, returns its hash and the first key of the next part,
    /// which is empty after the last part.
    public mutating func advance(_ budget: inout Int) -> (hash: UInt64, next: [UInt8])? {
        while true {
            if bytesLeft <= 0, let next = encoder.nextKey { return (hash.value, next) }
            guard budget > 0 else { return nil }
            guard let count = encoder.hashNext(&hash) else { return (hash.value, []) }
            bytesLeft -= count
            budget -= max(count, 16)
        }
    }
}
