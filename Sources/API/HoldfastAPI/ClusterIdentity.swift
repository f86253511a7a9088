internal import EtcdAPI

/// Distinguishes clusters. The cluster ID alone does not: it is derived from the flags, so a first member that has lost
/// its disk starts a new cluster with the same ID.
public struct ClusterIdentity: Hashable, Sendable {
    public let cluster: UInt64
    /// The random ID of the cluster's history; 0 from a member that is still starting.
    public let history: UInt64
    /// An ID that restores, moves and takeovers keep; 0 if the member reports none.
    public let origin: UInt32

    public init(cluster: UInt64, history: UInt64, origin: UInt32 = 0) {
        (self.cluster, self.history, self.origin) = (cluster, history, origin)
    }

    /// Nil for a cluster that serves no clients.
    public init?(_ status: MigrationResponse) {
        guard status.state != .copying, let cluster = status.header?.clusterID else { return nil }
        self.init(cluster: cluster, history: status.history, origin: status.origin)
    }

    /// Whether the other one is certainly another cluster.
    public func differs(from other: ClusterIdentity?) -> Bool {
        guard let other else { return false }
        return cluster != other.cluster || (history != other.history && history != 0 && other.history != 0)
    }

    /// Whether neither cluster descends from the other. Their members can then recognise each other's clients.
    public func isUnrelated(to other: ClusterIdentity) -> Bool {
        origin != 0 && other.origin != 0 && origin != other.origin
    }

    /// Whether the two members may belong to one cluster, but one has not reported its history yet.
    public func awaitsComparison(with other: ClusterIdentity?) -> Bool {
        guard let other, !differs(from: other) else { return false }
        return history != other.history
    }
}
