/// A range of consecutive keys.
public struct KeyRange: Hashable, Sendable {
    let start: [UInt8]
    /// As in etcd's requests: empty for `start` alone, one zero byte for all keys from `start` on.
    let end: [UInt8]

    /// One key.
    public static func key(_ key: Key) -> Self { Self(start: key.bytes, end: []) }

    /// All keys that begin with this prefix; all keys if it is empty.
    public static func prefix(_ prefix: Key) -> Self {
        guard !prefix.bytes.isEmpty else { return .all }
        var end = prefix.bytes
        while let last = end.popLast() {
            guard last == .max else {
                end.append(last + 1)
                return Self(start: prefix.bytes, end: end)
            }
        }
        return .from(prefix)
    }

    /// All keys from the first one up to, but not including, the second.
    public static func range(_ range: Range<Key>) -> Self {
        let (start, end) = (range.lowerBound.bytes, range.upperBound.bytes)
        // No key lies below these two ends, which have other meanings in a request.
        return end.isEmpty || end == [0]
            ? Self(start: [1], end: [1]) : Self(start: start.isEmpty ? [0] : start, end: end)
    }

    /// This key and all keys after it.
    public static func from(_ key: Key) -> Self { Self(start: key.bytes.isEmpty ? [0] : key.bytes, end: [0]) }

    public static let all = Self(start: [0], end: [0])

    /// The key and range end for etcd's requests.
    package var bounds: (key: [UInt8], end: [UInt8]) { (start, end) }
}

extension KeyRange {
    public func contains(_ key: Key) -> Bool {
        // A client with a prefix can have the empty key, for which a range begins with a zero byte.
        let key = key.bytes.isEmpty && !end.isEmpty && end != [1] ? Key([0]) : key
        return switch form {
        case .key(let only): key == only
        case .range(let keys): keys.contains(key)
        case .from(let first): key >= first
        }
    }

    /// The part of this range after `key`, which is in it, for reading the next page.
    ///
    /// No range begins between the empty key, which a client with a prefix can have, and the key of one zero byte.
    /// So after the empty key the result still contains it. ``HoldfastClient/pages(of:at:keysPerPage:)`` handles that.
    public func after(_ key: Key) -> KeyRange {
        let next = Key(key.bytes + [0])
        return switch form {
        case .key: .range(next..<next)
        case .range(let keys): .range(next..<max(next, keys.upperBound))
        case .from: .from(next)
        }
    }
}

/// A string literal means a single key.
extension KeyRange: ExpressibleByStringLiteral, ExpressibleByStringInterpolation {
    public init(stringLiteral text: String) { self = .key(Key(text)) }
}

extension KeyRange {
    /// The forms of a range.
    public enum Form: Hashable, Sendable {
        case key(Key)
        case range(Range<Key>)
        /// This key and all keys after it.
        case from(Key)
    }

    public var form: Form {
        guard !end.isEmpty else { return .key(Key(start)) }
        return end == [0] ? .from(Key(start)) : .range(Key(start)..<max(Key(start), Key(end)))
    }
}
