internal import MVCC

/// Reads the sizes of the keys that a prefix had before its quota. Many keys take a ``Sweep``.
///
/// Until its end, the record of the sweep has the first key that is not read yet, and only the bytes of the keys before it count.
/// So the usage still follows from the store alone. The keys of the registries come first, then the ordinary ones.
struct QuotaCount {
    static let records = Sweep.Kind.quota.prefix
    /// The position at which a count begins. It precedes all keys.
    static let start = SystemKeyspace.prefix

    let recordKey: [UInt8]
    private let ranges: [KeyRange]

    init(of prefix: [UInt8]) {
        (recordKey, ranges) = (Self.records + prefix, RegistryNames.ranges(of: prefix) + [.prefix(prefix)])
    }

    static func precedes(_ a: [UInt8], _ b: [UInt8]) -> Bool {
        let isOfRegistry = SystemKeyspace.contains(a)
        return isOfRegistry == SystemKeyspace.contains(b) ? KeyRange.precedes(a, b) : isOfRegistry
    }

    /// The keys of the prefix from one key on, and before another one.
    func ranges(from first: [UInt8] = Self.start, before end: [UInt8]? = nil) -> [KeyRange] {
        ranges.compactMap { range in
            func has(_ key: [UInt8]) -> Bool {
                SystemKeyspace.contains(key) == SystemKeyspace.contains(range.key) && range.contains(key)
            }
            let key = Self.precedes(range.key, first) ? first : range.key
            guard has(key), end.map({ Self.precedes(key, $0) }) ?? true else { return nil }
            return KeyRange(key: key, end: end.flatMap { has($0) ? $0 : nil } ?? range.end)
        }
    }

    /// The change that reads the next keys. ``QuotaTable`` adds their sizes when it sees the new record.
    func step(keysMax: Int, in store: StoreView) -> [MVCC.Operation] {
        guard let first = store.get(recordKey)?.value else { return [] }
        var left = keysMax
        for range in ranges(from: first) {
            if let next = store.key(at: left, in: range) { return [.put(PutOperation(key: recordKey, value: next))] }
            left -= store.count(range)
        }
        return [.deleteRange(DeleteRangeOperation(KeyRange(key: recordKey)))]
    }
}
