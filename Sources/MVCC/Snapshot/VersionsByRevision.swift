/// One version of a key with its position among the changes of its revision. A deletion has version 0.
public struct StoredVersion: Hashable, Sendable {
    public var keyValue: KeyValue
    public var order: UInt32

    public init(_ keyValue: KeyValue, order: UInt32) {
        self.keyValue = keyValue
        self.order = order
    }

    public var isDeletion: Bool { keyValue.version == 0 }

    /// Whether the users' keyspace of a store can have this version.
    public var isValid: Bool { isValidInItsKeyspace && !SystemKeyspace.contains(keyValue.key) }

    /// The same, but it may also be a version of a registry's key.
    public var isValidInItsKeyspace: Bool {
        let (key, modified) = (keyValue.key, keyValue.modified.number)
        return (1...SnapshotFormat.numberMax).contains(modified) && !key.isEmpty
            && key.count + keyValue.value.count <= SnapshotFormat.lengthMax
            && (0...SnapshotFormat.numberMax).contains(keyValue.version)
            && (isDeletion || (1...modified).contains(keyValue.created.number))
    }
}

/// All readable versions of the users' keys, in the order in which they were written. ``KeyspaceImport`` is the reverse.
///
/// The trees are ordered by key, so this sorts references into them first: 20 bytes for each version, of which 4 stay.
/// A copy that is made after ``prepare(budget:)`` shares the order.
public struct VersionsByRevision: Sendable {
    private struct Reference: Sendable {
        var modified: Int64
        var order: UInt32
        /// The index in `leaves`, followed by ``VersionsByRevision/slotBits`` bits for the index in that leaf.
        var place: UInt32
    }

    private struct Order: RunOrder {
        func precedes(_ a: Reference, _ b: Reference) -> Bool { (a.modified, a.order) < (b.modified, b.order) }
    }

    private static let slotBits = UInt32(Int.bitWidth - Node.keysMax.leadingZeroBitCount)

    private let keyspace: Keyspace
    private var live: TreeCursor
    private var history: TreeCursor
    private var leaves: [Node] = []
    private var sorted = SortedRuns(Order())
    /// The places of the versions in order, and how many of them were returned.
    private var places: [UInt32] = []
    private var returned = 0

    public init(_ view: StoreView) {
        keyspace = view.users
        live = TreeCursor(keyspace.live)
        history = TreeCursor(keyspace.history)
    }

    /// Collects or sorts up to `budget` versions. Returns whether all are sorted, and ``next()`` may be called.
    public mutating func prepare(budget: Int) -> Bool {
        var key: [UInt8] = []
        for _ in 0..<budget {
            if !live.isAtEnd {
                add(live.place)
                live.advance()
                continue
            }
            guard !history.isAtEnd else {
                guard let reference = sorted.next() else {
                    sorted = SortedRuns(Order())
                    return true
                }
                places.append(reference.place)
                continue
            }
            let (place, record) = (history.place, history.record)
            history.readKey(into: &key)
            history.advance()
            // The history also has compacted versions until they are swept.
            let isReadable = key.withUnsafeBytes {
                keyspace.isReachable($0, record, next: history.modifiedIfSame(key: $0), at: keyspace.floor)
            }
            if isReadable { add(place) }
        }
        return false
    }

    public mutating func next() -> StoredVersion? {
        guard returned < places.count else { return nil }
        let place = places[returned]
        returned += 1
        let (leaf, slot) = (leaves[Int(place >> Self.slotBits)], Int(place & (1 << Self.slotBits - 1)))
        let record = leaf.records[slot]
        return StoredVersion(record.keyValue(leaf.withKey(slot) { Array($0) }), order: record.order)
    }

    private mutating func add(_ place: (leaf: Node, index: Int)) {
        if leaves.last !== place.leaf { leaves.append(place.leaf) }
        let (modified, order) = (place.leaf.records[place.index].modified, place.leaf.records[place.index].order)
        let number = UInt32((leaves.count - 1) << Self.slotBits | place.index)
        sorted.add(Reference(modified: modified, order: order, place: number))
    }
}
