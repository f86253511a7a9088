internal import EtcdAPI

/// Tells clusters apart. The ID alone does not: it follows from the flags, so a first member that has lost its disk starts a cluster with the same one.
public struct ClusterIdentity: Hashable, Sendable {
    public let cluster: UInt64
    /// Random. 0 in the first moments of a cluster, and if it began below feature level 6.
    public let data: UInt64

    public init(cluster: UInt64, data: UInt64) { (self.cluster, self.data) = (cluster, data) }

    /// Nil for a cluster that serves no clients.
    public init?(_ status: MigrationResponse) {
        guard status.state != .copying, let cluster = status.header?.clusterID else { return nil }
        self.init(cluster: cluster, data: status.dataID)
    }

    /// Whether the other one is certainly another cluster.
    public func differs(from other: ClusterIdentity?) -> Bool {
        guard let other else { return false }
        return cluster != other.cluster || (data != other.data && data != 0 && other.data != 0)
    }
}
