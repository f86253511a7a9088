/// A dictionary with integer keys, for tables that every request passes through. `Dictionary` spends most of its time on SipHash.
///
/// Open addressing with linear probing, at most half full.
public struct IntegerMap<Value> {
    @usableFromInline var keys: [UInt64] = []
    /// Nil for an empty place. The number of places is 0 or a power of two.
    @usableFromInline var places: [Value?] = []
    @usableFromInline let seed: UInt64
    @usableFromInline var used = 0

    /// A map with more places than this frees them when it becomes empty.
    @inlinable static var placesKept: Int { 4_096 }

    /// If clients can choose keys, pass a random `seed`, so that they cannot make them collide.
    @inlinable
    public init(seed: UInt64 = 0) { self.seed = seed }

    @inlinable public var count: Int { used }
    @inlinable public var isEmpty: Bool { used == 0 }

    @inlinable
    public subscript(key: UInt64) -> Value? { isEmpty ? nil : places[place(of: key)] }

    /// Adds a value, or replaces that of the key.
    @inlinable
    public mutating func set(_ value: consuming Value, for key: UInt64) {
        if used &* 2 >= places.count { grow() }
        let place = place(of: key)
        if places[place] == nil { used &+= 1 }
        keys[place] = key
        places[place] = consume value
    }

    /// Changes the value of the key in place. Adds `initial` first if there is none.
    @inlinable @inline(__always)
    public mutating func change(_ key: UInt64, default initial: @autoclosure () -> Value, _ body: (inout Value) -> Void)
    {
        var place = isEmpty ? 0 : place(of: key)
        if isEmpty || places[place] == nil {
            set(initial(), for: key)
            place = self.place(of: key)
        }
        guard var value = places[place].take() else { unreachable("the key was added") }
        body(&value)
        places[place] = consume value
    }

    @inlinable
    public mutating func remove(_ key: UInt64) -> Value? {
        guard !isEmpty else { return nil }
        var hole = place(of: key)
        guard let value = places[hole].take() else { return nil }
        used &-= 1
        // Entries behind the hole move into it if their search would otherwise end there.
        let mask = places.count &- 1
        var next = (hole &+ 1) & mask
        while places[next] != nil {
            if (next &- home(of: keys[next])) & mask >= (next &- hole) & mask {
                keys[hole] = keys[next]
                places.swapAt(hole, next)
                hole = next
            }
            next = (next &+ 1) & mask
        }
        if isEmpty, places.count > Self.placesKept { (keys, places) = ([], []) }
        return value
    }

    /// The keys of the matching entries, in ascending order.
    @inlinable
    public func keys(where matches: (UInt64, Value) -> Bool) -> [UInt64] {
        guard !isEmpty else { return [] }
        var found: [UInt64] = []
        for place in places.indices {
            if let value = places[place], matches(keys[place], value) { found.append(keys[place]) }
        }
        return found.sorted()
    }

    @inlinable
    func home(of key: UInt64) -> Int {
        let product = (key ^ seed).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
        return Int(truncatingIfNeeded: product.high ^ product.low ^ product.low >> 32) & (places.count &- 1)
    }

    /// The place of the key, or the empty one where it belongs.
    @inlinable
    func place(of key: UInt64) -> Int {
        var place = home(of: key)
        while places[place] != nil, keys[place] != key { place = (place &+ 1) & (places.count &- 1) }
        return place
    }

    @inlinable
    mutating func grow() {
        let old = zip(keys, places)
        let size = max(16, 2 * places.count)
        (keys, places) = (Array(repeating: 0, count: size), Array(repeating: nil, count: size))
        for case (let key, let value?) in old {
            let place = place(of: key)
            (keys[place], places[place]) = (key, value)
        }
    }
}

extension IntegerMap: Sendable where Value: Sendable {}
