/// The size of the records in one tree.
struct Footprint: Hashable, Sendable {
    private(set) var keyBytes = 0
    private(set) var valueBytes = 0
    /// The number of values that are not empty. Each is an allocation.
    private var values = 0
    /// The memory of the keys in ``LeasedKeys``.
    private var leasedBytes = 0

    var bytes: Int { keyBytes + valueBytes }

    /// Counts a record; with `sign` -1, one that is removed.
    @inline(__always)
    mutating func add(_ record: VersionRecord, keyBytes count: Int, sign: Int = 1, isLive: Bool) {
        keyBytes &+= sign &* count
        valueBytes &+= sign &* record.value.count
        if !record.value.isEmpty { values &+= sign }
        if isLive, record.lease != 0 { leasedBytes &+= sign &* (count &+ Self.leasedKeyBytes) }
    }

    mutating func remove(_ other: Footprint) {
        keyBytes -= other.keyBytes
        valueBytes -= other.valueBytes
        values -= other.values
    }

    /// The memory of a tree with so many records. Arrays in nodes have a quarter of spare capacity on average.
    func memoryBytes(records: Int, suffix: Int) -> Int {
        records * (Self.recordBytes + suffix) + keyBytes + keyBytes / 4 + valueBytes + values * Self.allocationBytes
            + leasedBytes
    }

    /// A record and its slot, with their share of the node.
    private static let recordBytes = 76
    /// The header of an array, and what the allocator adds to it.
    private static let allocationBytes = 48
    private static let leasedKeyBytes = 80
}

/// The memory of a store, in bytes. It follows from counts, so it ignores what the allocator cannot use again.
public struct StoreMemory: Hashable, Sendable {
    /// The current keys and values.
    public var current = 0
    /// Old versions and the lists of changes, of the users' keys and of the registries'. A compaction frees them.
    public var history = 0
    public var registryHistory = 0
    /// What the deletion of all keys at one revision would take in addition, with its delivery to watchers.
    public var deletion = 0

    public init() {}
}

extension StoreView {
    /// It depends on the sweep, like ``historyBytes``: no decision may depend on it when an entry is applied.
    public var memory: StoreMemory {
        var memory = StoreMemory()
        memory.current = users.currentMemoryBytes + system.currentMemoryBytes
        (memory.history, memory.registryHistory) = (users.historyMemoryBytes, system.historyMemoryBytes)
        // For each key: its version and tombstone in the history, its entry in the lists of changes, and a watcher's copy of that.
        memory.deletion =
            520 * (users.live.count + system.live.count) + 5 * (users.liveSize.keyBytes + system.liveSize.keyBytes)
        return memory
    }
}

extension Keyspace {
    fileprivate var currentMemoryBytes: Int { liveSize.memoryBytes(records: live.count, suffix: 0) }

    fileprivate var historyMemoryBytes: Int {
        historySize.memoryBytes(records: history.count, suffix: OrderedTree.versionSuffix) + changes.memoryBytes
    }
}
