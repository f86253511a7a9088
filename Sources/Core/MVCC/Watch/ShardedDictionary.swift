/// A dictionary that is divided into parts once it is large. When it grows, only the keys of one part are moved.
///
/// With a million keys a part has about four thousand. The assignment of keys to parts differs between processes,
/// so nothing may depend on the order of the parts. A single key is stored without a dictionary: most of a hundred thousand streams have one watcher.
struct ShardedDictionary<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private static var partsCount: Int { 256 }
    private static var wholeMax: Int { 2_048 }

    /// The only key, as long as there has never been more than one.
    private var only: (key: Key, value: Value)?
    /// No part, one part, or ``partsCount`` of them.
    private(set) var parts: [[Key: Value]] = []
    private(set) var count = 0

    var isEmpty: Bool { count == 0 }

    var keys: [Key] { (only.map { [$0.key] } ?? []) + parts.flatMap(\.keys) }

    /// The values that are in no part.
    var loose: [Value] { only.map { [$0.value] } ?? [] }

    subscript(key: Key) -> Value? {
        get {
            guard parts.isEmpty else { return parts[part(of: key)][key] }
            return only?.key == key ? only?.value : nil
        }
        set { update(key) { $0 = newValue } }
    }

    func forEach(_ body: (Value) -> Void) {
        if let only { body(only.value) }
        for part in parts { part.values.forEach(body) }
    }

    /// Changes a value in place.
    mutating func update<Result>(_ key: Key, _ body: (inout Value?) -> Result) -> Result {
        if parts.isEmpty {
            guard let first = only, first.key != key else { return updateOnly(key, body) }
            parts = [[first.key: first.value]]
            only = nil
        }
        let part = part(of: key)
        let before = parts[part].count
        let result = body(&parts[part][key])
        count += parts[part].count - before
        if parts.count == 1, count > Self.wholeMax { cut() }
        return result
    }

    private mutating func updateOnly<Result>(_ key: Key, _ body: (inout Value?) -> Result) -> Result {
        // Move the value out first, so that it is changed and not copied.
        var value = only.take()?.value
        let result = body(&value)
        only = value.map { (key, $0) }
        count = only == nil ? 0 : 1
        return result
    }

    private func part(of key: Key) -> Int {
        parts.count == 1 ? 0 : Int(truncatingIfNeeded: key.hashValue) & (Self.partsCount - 1)
    }

    private mutating func cut() {
        let whole = parts[0]
        parts = Array(repeating: [:], count: Self.partsCount)
        for (key, value) in whole { parts[part(of: key)][key] = value }
    }
}
