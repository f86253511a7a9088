/// The keys attached to each lease. This is an index: the current versions of the keys contain the same information.
public struct LeasedKeys: Sendable {
    private var keys: [LeaseID: AttachedKeys] = [:]

    public init() {}

    /// All leases that have a key, in no particular order.
    public var leases: some Collection<LeaseID> { keys.keys }

    /// The number of keys attached to the lease.
    public func count(of lease: LeaseID) -> Int { keys[lease]?.count ?? 0 }

    /// The keys of a lease, in ascending order.
    public func keys(of lease: LeaseID) -> [[UInt8]] {
        keys[lease]?.sorted ?? []
    }

    /// The first of the lease's keys that is in the range.
    public func first(of lease: LeaseID, in range: KeyRange) -> [UInt8]? {
        keys[lease]?.first(in: range)
    }

    /// Updates the index after a change of the store.
    @inlinable
    public mutating func note(_ change: ChangeSummary, of key: [UInt8]) {
        let (before, after) = (change.previous?.lease ?? .none, change.current?.lease ?? .none)
        if before != after { move(key, from: before, to: after) }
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

/// The keys attached to one lease. Most leases have a single key (a lock, an election, a member's name), which needs no set.
enum AttachedKeys: Sendable {
    case one([UInt8])
    case several(Set<[UInt8]>)

    var count: Int {
        switch self {
        case .one: 1
        case .several(let keys): keys.count
        }
    }

    /// The keys in ascending order.
    var sorted: [[UInt8]] {
        switch self {
        case .one(let key): [key]
        case .several(let keys): keys.sorted { KeyRange.precedes($0, $1) }
        }
    }

    func first(in range: KeyRange) -> [UInt8]? {
        switch self {
        case .one(let key): range.contains(key) ? key : nil
        case .several(let keys): keys.lazy.filter(range.contains).min { KeyRange.precedes($0, $1) }
        }
    }

    mutating func insert(_ key: [UInt8]) {
        switch self {
        case .one(let only): if only != key { self = .several([only, key]) }
        case .several(var keys):
            // Move the set out first: with a second reference it would be copied.
            self = .one(key)
            keys.insert(key)
            self = .several(keys)
        }
    }

    /// Removes a key if it is attached. Returns whether any keys are left; if not, the caller removes the lease.
    mutating func remove(_ key: [UInt8]) -> Bool {
        switch self {
        case .one(let only): return only != key
        case .several(var keys):
            self = .one(key)
            keys.remove(key)
            self = .several(keys)
            return !keys.isEmpty
        }
    }
}
