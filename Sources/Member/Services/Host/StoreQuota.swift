public import MVCC

/// Maximum size of the store, in bytes of current data and old revisions.
public struct StoreQuota: Hashable {
    /// Nil for no limit.
    public internal(set) var bytesMax: Int?

    /// The size of the audit log, as of the last second. It counts for the quota, and no compaction frees it.
    var auditBytes = 0

    enum Level: Comparable {
        case comfortable
        /// Old revisions are deleted from here on, if the settings allow that.
        case tight
        /// All old revisions are deleted.
        case critical
        case reached

        init(_ bytes: Int, of bytesMax: Int) {
            self =
                switch bytes {
                case bytesMax...: .reached
                case (bytesMax / 10 * 9)...: .critical
                case (bytesMax / 5 * 4)...: .tight
                default: .comfortable
                }
        }
    }

    /// Bytes that a write counts in addition to its key and value, as in etcd.
    static let putOverheadBytes = 256
    static let leaseBytes = 64

    /// Of two settings, where 0 is no limit.
    public static func higher(_ one: UInt64, _ other: UInt64) -> UInt64 { min(one, other) == 0 ? 0 : max(one, other) }

    public func bytes(of view: StoreView) -> Int { view.liveBytes + view.historyBytes + auditBytes }

    func level(_ view: StoreView) -> Level { bytesMax.map { Level(bytes(of: view), of: $0) } ?? .comfortable }

    func isTight(_ view: StoreView) -> Bool { bytes(of: view) >= (bytesMax ?? .max) / 5 * 4 }

    func isWorthCompacting(_ historyBytes: Int) -> Bool { historyBytes > (bytesMax ?? .max) / 32 }

    /// By how much the workers of queues may exceed the quota.
    var reserveBytes: Int { (bytesMax ?? 0) / 16 }

    /// Whether there is room for this many more bytes.
    func hasRoom(for bytes: Int, in view: StoreView) -> Bool {
        guard let bytesMax else { return true }
        return self.bytes(of: view) + bytes < bytesMax
    }

    static func cost(of put: PutOperation) -> Int { putOverheadBytes + put.key.count + put.value.count }

    /// The larger of the two branches counts.
    static func cost(of transaction: Transaction) -> Int {
        max(cost(of: transaction.success), cost(of: transaction.failure))
    }

    private static func cost(of operations: [Operation]) -> Int {
        operations.reduce(0) { sum, operation in
            switch operation {
            case .put(let put): sum + cost(of: put)
            case .transaction(let nested): sum + cost(of: nested)
            case .range, .deleteRange: sum
            }
        }
    }
}
