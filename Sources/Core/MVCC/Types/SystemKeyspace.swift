/// The second keyspace, which holds the state of the registries: all keys that start with ``prefix``.
///
/// It shares the revision counter, transactions, hash and snapshot with the users' keys and is separate otherwise.
/// A client's request reaches it only if the request's own `key` starts with the prefix, and then only for reads.
public enum SystemKeyspace {
    /// `\0holdfast/`
    public static let prefix: [UInt8] = [0] + Array("holdfast/".utf8)
    /// All its keys.
    public static let range = KeyRange.prefix(prefix)
    /// All other keys: those before its own, and those after them.
    public static let outside = [KeyRange(key: [0], end: prefix), KeyRange.from(range.end)]

    @inlinable
    public static func contains(_ key: [UInt8]) -> Bool {
        guard let first = key.first, first == 0 else { return false }
        return key.begins(with: prefix)
    }
}
