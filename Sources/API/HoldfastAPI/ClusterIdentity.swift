internal import EtcdAPI

/// Tells clusters apart. The ID alone does not: it follows from the flags, so a first member that has lost its disk starts a cluster with the same one.
public struct ClusterIdentity: Hashable, Sendable {
    public let cluster: UInt64
    /// Random. 0 from a member that is still starting.
    public let history: UInt64
    /// Restores, moves and takeovers keep it. 0 if the member names none.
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

    /// Whether neither cluster has followed from the other. Their members can then tell whose client calls them.
    public func isUnrelated(to other: ClusterIdentity) -> Bool {
        origin != 0 && other.origin != 0 && origin != other.origin
    }

    /// Whether one of the two members has yet to name its history, if they belong to one cluster.
    public func awaitsComparison(with other: ClusterIdentity?) -> Bool {
        guard let other, !differs(from: other) else { return false }
        return history != other.history
    }
}
