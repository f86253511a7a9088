/// A read of keys in ascending order.
public struct StoreRange: Hashable, Sendable {
    public var keys: StoreKeySelection
    /// The maximum number of keys in the response; 0 for all. The count in the response ignores this limit.
    public var limit: Int
    /// The response contains only the count.
    public var isCountOnly: Bool

    public init(_ keys: StoreKeySelection, limit: Int = 0, isCountOnly: Bool = false) {
        self.keys = keys
        self.limit = limit
        self.isCountOnly = isCountOnly
    }
}
