/// The size of some versions.
struct Footprint: Hashable, Sendable {
    private(set) var keyBytes = 0
    private(set) var valueBytes = 0
    /// The bytes of the values that a result has to copy.
    private(set) var inlineValueBytes = 0
    /// The memory that the versions take in the log.
    private(set) var storedBytes = 0
    /// The memory of the keys in ``LeasedKeys``.
    private(set) var leasedBytes = 0

    var bytes: Int { keyBytes + valueBytes }

    /// Counts a version; with `sign` -1, one that is removed.
    @inline(__always)
    mutating func add(key: Int, value: Int, size: Int, isLeased: Bool, sign: Int = 1) {
        keyBytes &+= sign &* key
        valueBytes &+= sign &* value
        if value <= VersionLayout.inlineValueBytesMax { inlineValueBytes &+= sign &* value }
        storedBytes &+= sign &* (size &+ VersionLog.memoryBytes(ofValue: value))
        if isLeased { leasedBytes &+= sign &* (key &+ Self.leasedKeyBytes) }
    }

    @inline(__always)
    mutating func add(_ layout: VersionLayout, sign: Int = 1) {
        let isLeased = layout.header.lease != 0
        add(key: layout.keyCount, value: layout.valueCount, size: layout.size, isLeased: isLeased, sign: sign)
    }

    private static let leasedKeyBytes = 80
}

/// The memory of a store, in bytes. It follows from counts, so it ignores what the allocator cannot use again.
public struct StoreMemory: Hashable, Sendable {
    /// The current keys and values.
    public var current = 0
    /// The part of `current` that belongs to registries.
    public var registries = 0
    /// Old versions and the lists of changes, of the users' keys and of the registries'. A compaction frees them.
    public var history = 0
    public var registryHistory = 0
    /// What the deletion of all keys at one revision would take in addition.
    public var deletion = 0

    public init() {}
}

extension StoreView {
    /// The memory of the store. It depends on the sweep, like ``historyBytes``: no decision may depend on it when an
    /// entry is applied.
    public var memory: StoreMemory {
        var memory = StoreMemory()
        memory.current = users.currentMemoryBytes + system.currentMemoryBytes
        (memory.history, memory.registryHistory) = (users.historyMemoryBytes, system.historyMemoryBytes)
        memory.registries = system.currentMemoryBytes
        let (keys, keyBytes) = (
            users.live.count + system.live.count, users.liveSize.keyBytes + system.liveSize.keyBytes
        )
        // For each key: its tombstone, which has the key again, its place among the deleted keys, and two lists of changes.
        memory.deletion = 18 * keys + keyBytes + OrderedTree.memoryBytes(keys: keys, keyBytes: keyBytes) + 40 * keys
        return memory
    }
}

extension Keyspace {
    /// The memory that a compaction would not free.
    fileprivate var currentMemoryBytes: Int {
        versions.memoryBytes - historySize.storedBytes + liveSize.leasedBytes
            + OrderedTree.memoryBytes(keys: live.count, keyBytes: liveSize.keyBytes)
    }

    fileprivate var historyMemoryBytes: Int {
        historySize.storedBytes + changes.memoryBytes
            + OrderedTree.memoryBytes(keys: deleted.count, keyBytes: deletedKeyBytes)
    }
}
