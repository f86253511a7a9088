public import HoldfastAPI

/// Keeps a client from using an endpoint that belongs to another cluster than most of its endpoints.
///
/// That is typically a member that lost its disk and was started as a new cluster. It would acknowledge writes and
/// grant locks. A second site has no vote before it takes over, so a client may have the endpoints of two sites.
public struct ClusterMajority: Sendable {
    public enum Verdict: Hashable, Sendable {
        case use
        /// The endpoints that have not responded yet could still decide against it.
        case wait
        /// Most endpoints have reported their cluster, and this one cannot be compared with them yet.
        case askAgain
        /// Most endpoints belong to the cluster with this ID, and this one does not.
        case reject(majority: UInt64)
    }

    private enum State { case undecided, identified, disconnected, unused }

    /// The cluster is the last one that the endpoint has reported; nil for etcd, and for a cluster that serves no
    /// clients.
    private var endpoints: [(state: State, cluster: ClusterIdentity?)]

    /// Nil for a single endpoint.
    public init?(endpoints count: Int) {
        guard count >= 2 else { return nil }
        endpoints = Array(repeating: (.undecided, nil), count: count)
    }

    private var count: Int { endpoints.count { $0.state != .unused } }

    public mutating func add(_ endpoint: EndpointID) {
        if endpoint.index == endpoints.count { endpoints.append((.unused, nil)) }
        endpoints[endpoint.index] = (.undecided, nil)
    }

    public mutating func remove(_ endpoint: EndpointID) { endpoints[endpoint.index] = (.unused, nil) }

    public mutating func connected(_ endpoint: EndpointID) { endpoints[endpoint.index].state = .undecided }

    public mutating func identified(_ endpoint: EndpointID, as cluster: ClusterIdentity?) {
        endpoints[endpoint.index] = (.identified, cluster)
    }

    public mutating func disconnected(_ endpoint: EndpointID) { endpoints[endpoint.index].state = .disconnected }

    /// Two endpoints of different clusters, if no cluster has most endpoints. A client that has no cluster yet cannot choose then.
    public var conflict: (EndpointID, EndpointID)? {
        let known = endpoints.enumerated().compactMap { index, endpoint in
            endpoint.state == .identified ? endpoint.cluster.map { (id: EndpointID(index: index), cluster: $0) } : nil
        }
        guard !known.contains(where: { hasMajority($0.cluster) }) else { return nil }
        for one in known {
            if let other = known.first(where: { $0.cluster.differs(from: one.cluster) }) { return (one.id, other.id) }
        }
        return nil
    }

    private func hasMajority(_ cluster: ClusterIdentity) -> Bool {
        isMajority(endpoints.filter { $0.cluster != nil && !cluster.differs(from: $0.cluster) })
    }

    /// - Parameter hasCluster: whether the client already belongs to a cluster. Unrelated clusters then reject its
    ///   calls, and have no vote.
    public func verdict(on endpoint: EndpointID, hasCluster: Bool = true) -> Verdict {
        let own = endpoints[endpoint.index]
        let others = endpoints.indices.filter { $0 != endpoint.index }.map { endpoints[$0] }
        guard own.state == .identified else {
            return isMajority(others.filter { $0.cluster?.history ?? 0 != 0 }) ? .askAgain : .wait
        }
        guard let cluster = own.cluster else { return .use }
        let undecided = endpoints.count { $0.state == .undecided }
        var mostVotes = 0
        for other in endpoints.compactMap(\.cluster) where other.differs(from: cluster) {
            if hasCluster, other.isUnrelated(to: cluster) { continue }
            let voters = endpoints.filter { cluster.differs(from: $0.cluster) && !other.differs(from: $0.cluster) }
            if isMajority(voters) {
                return .reject(majority: other.cluster)
            }
            mostVotes = max(mostVotes, voters.count { $0.state != .undecided })
        }
        let doubters = others.filter { cluster.awaitsComparison(with: $0.cluster) }
        if isMajority(doubters) { return .askAgain }
        mostVotes = max(mostVotes, doubters.count { $0.state != .undecided })
        if !hasCluster, undecided > 0, !hasMajority(cluster) { return .wait }
        return undecided > 0 && mostVotes + undecided > count / 2 ? .wait : .use
    }

    /// A majority needs at least one reachable endpoint: a cluster that is entirely gone may have been restored with
    /// fewer members.
    private func isMajority(_ voters: [(state: State, cluster: ClusterIdentity?)]) -> Bool {
        voters.count > count / 2 && voters.contains { $0.state == .identified }
    }

    /// Whether the endpoint may know more now than in its last response.
    public func lacksHistory(_ endpoint: EndpointID) -> Bool {
        endpoints[endpoint.index].state == .identified && endpoints[endpoint.index].cluster?.history == 0
    }
}
