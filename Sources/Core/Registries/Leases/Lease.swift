/// A lease, as the log entries define it.
public struct Lease: Hashable, Sendable {
    /// The number of this grant in the lifetime of the cluster, starting with 1. It is a fencing token, and distinguishes leases with the same ID.
    public var generation: UInt64
    public var timeToLive: TimeToLive
    /// Cluster time in nanoseconds from which on the lease can be ended.
    public var deadline: UInt64
    /// Whether a new leader has extended the lease, which happens only once until the next renewal.
    public var isDeferred: Bool
    /// Whether its tokens are stale, and it cannot be renewed. See ``Command/breakLease(_:)``.
    public var isBroken = false
    /// Whether it ends with the write that deletes or replaces its last key. See ``KeyCommand``.
    public var endsWithKeys = false

    package init(generation: UInt64, timeToLive: TimeToLive, deadline: UInt64, isDeferred: Bool = false) {
        self.generation = generation
        self.timeToLive = timeToLive
        self.deadline = deadline
        self.isDeferred = isDeferred
    }

    /// Cluster time of the grant or of the last renewal.
    public var renewedAt: UInt64 { deadline - min(deadline, timeToLive.nanoseconds) }

    /// The grace period with which a lease from etcd waits for its first renewal, or for `recovery finish`. Cluster
    /// time never gets this far.
    public static var unlimitedGrace: TimeToLive { TimeToLive(milliseconds: TimeToLive.millisecondsMax) }

    /// Whether the lease is in the ``unlimitedGrace``, because etcd may still renew it.
    public var waitsForEtcd: Bool { renewedAt >= Self.unlimitedGrace.nanoseconds }

    package static func deadline(_ timeToLive: TimeToLive, from stamp: UInt64) -> UInt64 {
        let (sum, overflow) = stamp.addingReportingOverflow(timeToLive.nanoseconds)
        return overflow ? .max : sum
    }
}
