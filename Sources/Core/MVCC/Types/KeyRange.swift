/// A range of keys in etcd's format. An empty `end` selects exactly `key`, and a single zero byte selects all keys from `key` on.
/// Otherwise it is the half-open range from `key` to `end`, which is empty if `end` is not above `key`.
public struct KeyRange: Hashable, Sendable {
    public var key: [UInt8]
    public var end: [UInt8]

    @inlinable
    public init(key: [UInt8], end: [UInt8] = []) {
        self.key = key
        self.end = end
    }

    /// Every key.
    public static let all = KeyRange(key: [0], end: [0])

    public static func from(_ key: [UInt8]) -> KeyRange { KeyRange(key: key, end: [0]) }

    /// All keys that start with `prefix`. An empty prefix selects every key.
    public static func prefix(_ prefix: [UInt8]) -> KeyRange {
        guard !prefix.isEmpty else { return .all }
        var end = prefix
        while let last = end.last {
            if last < 0xFF {
                end[end.count - 1] = last + 1
                return KeyRange(key: prefix, end: end)
            }
            end.removeLast()
        }
        return .from(prefix)
    }

    /// Adds each array in one call. `Array`'s own implementation would add the bytes one by one.
    public func hash(into hasher: inout Hasher) {
        hasher.combine(key.count)
        key.withUnsafeBytes { hasher.combine(bytes: $0) }
        end.withUnsafeBytes { hasher.combine(bytes: $0) }
    }

    @inlinable public var isSingleKey: Bool { end.isEmpty }
    @inlinable public var isOpenEnded: Bool { end.count == 1 && end[0] == 0 }

    /// The keys that are in both ranges; nil if there are none. Neither range may be a single key.
    public func overlap(_ other: KeyRange) -> KeyRange? {
        let start = Self.precedes(key, other.key) ? other.key : key
        let endsFirst = other.isOpenEnded || (!isOpenEnded && Self.precedes(end, other.end))
        let both = KeyRange(key: start, end: endsFirst ? end : other.end)
        return both.isOpenEnded || Self.precedes(start, both.end) ? both : nil
    }

    public func contains(_ other: [UInt8]) -> Bool {
        if isSingleKey { return other == key }
        return !Self.precedes(other, key) && (isOpenEnded || Self.precedes(other, end))
    }

    /// Whether `a` comes before `b` in the order of keys: byte by byte, with a prefix before longer keys.
    public static func precedes(_ a: [UInt8], _ b: [UInt8]) -> Bool {
        a.withUnsafeBytes { a in b.withUnsafeBytes { b in compareBytes(a, b) < 0 } }
    }
}
