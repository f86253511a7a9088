/// Limits of fenced locks.
public enum FencedLockLimits {
    public static let nameBytesMax = 1_024
    public static let labelBytesMax = 1_024
    /// Locks that one request takes: as many as a write can have tokens.
    public static let namesMax = Fence.countMax
    /// Entries in the queue of one lock, including holders.
    public static let placesMax = 10_000
    /// Entries of one lease in all locks and elections. One log entry ends them all, and begins their delays.
    public static let entriesPerLeaseMax = 4_096
    /// Ten minutes.
    public static let delayMillisecondsMax: UInt64 = 600_000
    /// 31 days.
    public static let keptMillisecondsMax: UInt64 = 31 * 86_400_000
}
