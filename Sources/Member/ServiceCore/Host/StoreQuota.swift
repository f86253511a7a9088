public import MVCC

/// Maximum size of the store, in bytes of current data and old revisions.
public struct StoreQuota: Hashable {
    /// Nil for no limit.
    public internal(set) var bytesMax: Int?

    /// The size of the audit log. It counts for the quota, and no compaction frees it.
    var auditBytes = 0

    /// The higher of two quota settings, where 0 means no limit.
    public static func higher(_ one: UInt64, _ other: UInt64) -> UInt64 { min(one, other) == 0 ? 0 : max(one, other) }

    public func bytes(of view: StoreView) -> Int { view.liveBytes + view.historyBytes + auditBytes }

    /// Whether there is room for this many more bytes.
    package func hasRoom(for bytes: Int, in view: StoreView) -> Bool {
        guard let bytesMax else { return true }
        return self.bytes(of: view) + bytes < bytesMax
    }
}
