/// The cluster's own clock in nanoseconds. Leaders advance it, and it never goes back along the log.
///
/// It starts near 0 with the cluster and advances only while there is a leader. It is not related to wall-clock time.
public struct ClusterTime: Hashable, Comparable, Sendable {
    public var nanoseconds: UInt64

    @inlinable
    public init(nanoseconds: UInt64) { self.nanoseconds = nanoseconds }

    public static let zero = ClusterTime(nanoseconds: 0)

    @inlinable
    public static func < (a: ClusterTime, b: ClusterTime) -> Bool { a.nanoseconds < b.nanoseconds }
}
