/// The keys and values in a result.
///
/// Every member applies a write, but only one responds to the client. So a write keeps only a few of the keys that it
/// reads; for more, it keeps the state from which they can be read. Values of more than 256 bytes are shared with the
/// store and take no memory of their own.
public enum FoundKeys: Sendable {
    case ready([KeyValue])
    indirect case deferred(DeferredRead)

    /// The default for the bytes of keys that one request keeps, with ``overheadBytes`` for each.
    public static let keyBytesKept = 16 << 10
    /// The minimum size of an encoded key and its version, beyond the key's own bytes.
    static let overheadBytes = 6

    /// Reads deferred keys in one step, whatever time and memory that takes.
    @inlinable
    public var all: [KeyValue] {
        switch self {
        case .ready(let keyValues): keyValues
        case .deferred(let read): read.all()
        }
    }
}

extension FoundKeys: Equatable {
    /// Not inlined, because each result that contains keys would get a copy of the deferred read.
    @inline(never)
    public static func == (a: Self, b: Self) -> Bool { a.all == b.all }
}

/// How much a result has read.
public struct ReadSize: Hashable, Sendable {
    /// The keys that are ready, and their bytes with those of the values.
    public private(set) var keys = 0
    public private(set) var bytes = 0
    public private(set) var hasDeferred = false

    public init() {}

    public mutating func add(_ keyValue: KeyValue) {
        keys += 1
        bytes += keyValue.key.count + keyValue.value.count
    }

    public mutating func add(_ found: FoundKeys) {
        switch found {
        case .ready(let keyValues): for keyValue in keyValues { add(keyValue) }
        case .deferred: hasDeferred = true
        }
    }

    public mutating func add(_ result: TransactionResult) {
        result.forEachResult { step in
            switch step {
            case .range(let range, _): add(range.found)
            case .put(let put, _): if let previous = put.previous { add(previous) }
            case .deleteRange(let delete, _): add(delete.found)
            case .transaction(let nested): add(nested)
            }
        }
    }
}
