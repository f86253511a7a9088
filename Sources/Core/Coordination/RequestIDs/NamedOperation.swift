internal import Bytes

/// The text of a named request ID.
struct OperationName: ShardedKey {
    var text: [UInt8]

    var shard: Int {
        var hash = StableHash()
        hash.add(text)
        return Int(hash.value % UInt64(ShardedMap<Self, [NamedOperation]>.shardCount))
    }

    static func < (a: Self, b: Self) -> Bool { a.text.lexicographicallyPrecedes(b.text) }
}

/// A named request that was executed, until it expires. Several users can use the same name independently.
struct NamedOperation: Equatable, Sendable {
    /// Empty if the request was executed while authentication was off.
    var user: UserName
    var expires: UInt64
    var record: ClientRequestRecord
}

extension UserName {
    /// Whether a request of one user can be a retry of the other's. While authentication is off, users are not distinguished,
    /// and a request can be retried after authentication was turned on or off.
    func mayBe(_ other: UserName) -> Bool { self == other || isEmpty || other.isEmpty }
}
