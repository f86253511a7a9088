/// The keys attached to each lease. This is an index: the current versions of the keys contain the same information.
public struct LeasedKeys: Sendable {
    private var keys: [LeaseID: AttachedKeys] = [:]

    public init() {}

    /// All leases that have a key, in no particular order.
    public var leases: some Collection<LeaseID> { keys.keys }

    /// The number of keys attached to the lease.
    public func count(of lease: LeaseID) -> Int { keys[lease]?.count ?? 0 }

    /// The number of them that are in a range, in logarithmic time.
    public func count(of lease: LeaseID, in range: KeyRange) -> Int { keys[lease]?.count(in: range) ?? 0 }

    /// The keys of a lease in a range, in ascending order. Here a range may contain keys of both keyspaces.
    public func keys(of lease: LeaseID, in range: KeyRange = .all) -> [[UInt8]] {
        keys[lease]?.keys(in: range, atMost: .max) ?? []
    }

    /// The first of the lease's keys that is in the range.
    public func first(of lease: LeaseID, in range: KeyRange) -> [UInt8]? {
        keys[lease]?.keys(in: range, atMost: 1).first
    }

    /// Whether `cover` returns a range for each key of the lease in `range`. It is not asked about the other keys in a range that it has returned.
    public func allKeys(
        of lease: LeaseID, in range: KeyRange, areCoveredBy cover: ([UInt8]) -> KeyRange?
    ) -> Bool {
        guard let attached = keys[lease] else { return true }
        var rest = range
        while let key = attached.keys(in: rest, atMost: 1).first {
            guard let covered = cover(key) else { return false }
            guard attached.count > 1, !covered.isOpenEnded else { break }
            rest.key = covered.isSingleKey ? key + [0] : covered.end
        }
        return true
    }

    /// Updates the index after a change of the store.
    @inlinable
    public mutating func note(_ change: ChangeSummary, of key: [UInt8]) {
        let (before, after) = (change.previous?.lease ?? .none, change.current?.lease ?? .none)
        if before != after { move(key, from: before, to: after) }
    }

    /// Updates the index in one step if the changes delete adjacent keys of one lease, and not all of them. Otherwise it returns false.
    public mutating func noteIfAdjacentDeletions(_ changes: [Change]) -> Bool {
        guard let first = changes.first?.previous, let last = changes.last?.current.key,
            case .several(var tree) = keys[first.lease], tree.count > changes.count,
            tree.count(KeyRange(key: first.key, end: last + [0])) == changes.count,
            changes.allSatisfy({ $0.kind == .delete && $0.previous?.lease == first.lease }),
            changes.indices.dropFirst().allSatisfy({
                KeyRange.precedes(changes[$0 - 1].current.key, changes[$0].current.key)
            })
        else { return false }
        // With a second reference the tree would copy its nodes.
        keys[first.lease] = .one([])
        first.key.withUnsafeBytes { tree.remove(changes.count, from: $0) }
        keys[first.lease] = .several(tree)
        return true
    }

    @usableFromInline
    mutating func move(_ key: [UInt8], from before: LeaseID, to after: LeaseID) {
        if before != .none, let place = keys.index(forKey: before), !keys.values[place].remove(key) {
            keys.remove(at: place)
        }
        attach(key, to: after)
    }

    mutating func attach(_ key: [UInt8], to lease: LeaseID) {
        if lease != .none { keys[lease, default: .one(key)].insert(key) }
    }

    /// Removes the lease and all its keys from the index.
    public mutating func remove(_ lease: LeaseID) { keys[lease] = nil }
}

/// The keys attached to one lease. Most leases have a single key (a lock, an election, a member's name), which needs no tree.
enum AttachedKeys: Sendable {
    case one([UInt8])
    /// A tree that is used as a set: its version IDs have no meaning.
    case several(OrderedTree)

    var count: Int {
        switch self {
        case .one: 1
        case .several(let keys): keys.count
        }
    }

    func count(in range: KeyRange) -> Int {
        switch self {
        case .one(let key): range.contains(key) ? 1 : 0
        case .several(let keys): keys.count(range)
        }
    }

    func keys(in range: KeyRange, atMost countMax: Int) -> [[UInt8]] {
        switch self {
        case .one(let key): return range.contains(key) ? [key] : []
        case .several(let keys):
            var (found, cursor) = ([[UInt8]](), TreeCursor(keys, at: range.key))
            while found.count < countMax, !cursor.isBehind(range) {
                found.append(cursor.key)
                cursor.advance()
            }
            return found
        }
    }

    mutating func insert(_ key: [UInt8]) {
        switch self {
        case .one(let only):
            guard only != key else { return }
            var keys = OrderedTree()
            for key in [only, key] { key.withUnsafeBytes { _ = keys.set(.none, for: $0) } }
            self = .several(keys)
        case .several(var keys):
            // Move the tree out first: with a second reference its nodes would be copied.
            self = .one(key)
            key.withUnsafeBytes { _ = keys.set(.none, for: $0) }
            self = .several(keys)
        }
    }

    /// Removes a key if it is attached. Returns whether any keys are left; if not, the caller removes the lease.
    mutating func remove(_ key: [UInt8]) -> Bool {
        switch self {
        case .one(let only): return only != key
        case .several(var keys):
            self = .one(key)
            key.withUnsafeBytes { _ = keys.remove($0) }
            self = .several(keys)
            return keys.count > 0
        }
    }
}
