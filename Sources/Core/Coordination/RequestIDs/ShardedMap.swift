internal import Bytes

/// A key of a ``ShardedMap``. Its shard is the same in every process.
protocol ShardedKey: Hashable, Comparable, Sendable {
    var shard: Int { get }
}

/// A dictionary in shards: a snapshot that is being written shares them, and each change copies at most one small shard.
struct ShardedMap<Key: ShardedKey, Value: Sendable>: Sendable {
    /// Empty until the first value.
    private(set) var shards: [[Key: Value]] = []
    private(set) var count = 0

    static var shardCount: Int { 256 }

    subscript(key: Key) -> Value? { shards.isEmpty ? nil : shards[key.shard][key] }

    /// Adds or replaces a value.
    mutating func set(_ key: Key, _ value: Value) {
        if shards.isEmpty { shards = Array(repeating: [:], count: Self.shardCount) }
        if shards[key.shard].updateValue(value, forKey: key) == nil { count += 1 }
    }

    /// Changes a value in place. Returns nil if there is none.
    mutating func change<Result>(_ key: Key, _ body: (inout Value) -> Result) -> Result? {
        guard !shards.isEmpty, let place = shards[key.shard].index(forKey: key) else { return nil }
        return body(&shards[key.shard].values[place])
    }

    @discardableResult
    mutating func remove(_ key: Key) -> Value? {
        guard !shards.isEmpty, let value = shards[key.shard].removeValue(forKey: key) else { return nil }
        count -= 1
        return value
    }
}

extension UInt64: ShardedKey {
    var shard: Int {
        var hash = StableHash()
        hash.add(self)
        return Int(hash.value % 256)
    }
}
