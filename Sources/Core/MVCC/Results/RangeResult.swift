/// The result of a ``RangeQuery``.
public struct RangeResult: Equatable, Sendable {
    public var found: FoundKeys
    /// Whether the limit excluded keys.
    public var more: Bool
    /// The number of keys in the range at that revision, regardless of the limit and the filters.
    public var count: Int64

    public init(keyValues: [KeyValue] = [], more: Bool = false, count: Int64 = 0) {
        found = .ready(keyValues)
        self.more = more
        self.count = count
    }

    /// The keys and values. If they are deferred, this reads them.
    @inlinable
    public var keyValues: [KeyValue] {
        get { found.all }
        set { found = .ready(newValue) }
    }
}
