/// A read of the versions of some keys, in a given order.
public struct RangeQuery: Hashable, Sendable {
    public enum Order: UInt8, Hashable, Sendable {
        /// Ascending for every target, but see ``RangeQuery/cutsBeforeSorting``.
        case none = 0
        case ascending = 1
        case descending = 2
    }

    public enum Target: UInt8, Hashable, Sendable {
        case key = 0
        case version = 1
        case created = 2
        case modified = 3
        case value = 4
    }

    public var range: KeyRange
    /// Maximum number of keys to return. Zero or less returns all.
    public var limit: Int64
    /// The revision to read at. Zero or less reads the latest.
    public var revision: Revision
    public var order: Order
    public var target: Target
    /// Whether the state of the contacted member is sufficient, even if it is stale. The store ignores this.
    public var serializable: Bool
    public var keysOnly: Bool
    public var countOnly: Bool
    /// Inclusive limits; zero sets none.
    public var modifiedMin: Revision
    public var modifiedMax: Revision
    public var createdMin: Revision
    public var createdMax: Revision

    public init(
        _ range: KeyRange,
        limit: Int64 = 0,
        revision: Revision = .zero,
        order: Order = .none,
        target: Target = .key,
        serializable: Bool = false,
        keysOnly: Bool = false,
        countOnly: Bool = false,
        modifiedMin: Revision = .zero,
        modifiedMax: Revision = .zero,
        createdMin: Revision = .zero,
        createdMax: Revision = .zero
    ) {
        self.range = range
        self.limit = limit
        self.revision = revision
        self.order = order
        self.target = target
        self.serializable = serializable
        self.keysOnly = keysOnly
        self.countOnly = countOnly
        self.modifiedMin = modifiedMin
        self.modifiedMax = modifiedMax
        self.createdMin = createdMin
        self.createdMax = createdMax
    }

    /// The limit as a number of keys.
    var keysMax: Int { limit > 0 ? Int(clamping: limit) : .max }

    /// Whether revision filters may exclude keys of the range.
    public var hasFilters: Bool {
        modifiedMin != .zero || modifiedMax != .zero || createdMin != .zero || createdMax != .zero
    }

    /// Whether the limit is applied in order of keys, before at most one key more than the limit is sorted.
    /// Every release of etcd does this if a target but no order is given.
    public var cutsBeforeSorting: Bool { limit > 0 && order == .none && target != .key && !hasFilters }

    /// Whether the result is in ascending order of keys and needs no sorting.
    public var isInKeyOrder: Bool { target == .key && order != .descending }

    /// Whether it reads the current version of one key, and nothing else.
    @inline(__always)
    public var isLookup: Bool { range.isSingleKey && revision <= .zero && isInKeyOrder && !hasFilters && !countOnly }
}
