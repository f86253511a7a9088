/// The options of `cluster up`; nil for those that were not given.
public struct UpOptions: Hashable, Sendable {
    public var data = ClusterCommand.defaultData
    public var memberCount: Int?
    public var clientPortBase: Int?
    public var peerPortBase: Int?
    public var timing = MemberTiming()
    /// Whether to delete an earlier cluster in the directory.
    public var isFresh = false

    public init() {}

    /// The layout to run.
    ///
    /// The members' data contains their names and peer addresses. If the directory already holds a cluster, the number of members and their peer
    /// ports are therefore fixed, and only the client ports may change.
    public func layout(stored: ClusterLayout?) throws(CommandError) -> ClusterLayout {
        if let stored { try check(against: stored) }
        do throws(LayoutError) {
            guard let stored else { return try newLayout() }
            guard let clientPortBase else { return stored }
            return try stored.withClientPortBase(clientPortBase)
        } catch {
            throw CommandError("cluster up: \(error)", exitCode: CommandError.usageCode)
        }
    }

    private func newLayout() throws(LayoutError) -> ClusterLayout {
        let memberCount = memberCount ?? ClusterLayout.defaultMemberCount
        if clientPortBase == nil, peerPortBase == nil { return try .forNewCluster(memberCount: memberCount) }
        return try ClusterLayout(
            memberCount: memberCount, clientPortBase: clientPortBase ?? ClusterLayout.defaultClientPortBase,
            peerPortBase: peerPortBase)
    }

    private func check(against stored: ClusterLayout) throws(CommandError) {
        let remedy = "use --fresh to delete it with its data, or choose another directory with --data"
        if let memberCount, memberCount != stored.memberCount {
            throw CommandError(
                "cluster up: --members \(memberCount): \(data) contains a cluster of \(stored.memberCount); \(remedy)")
        }
        if let peerPortBase, peerPortBase != stored.peerPortBase {
            let known = stored.peerPortBase.map { [$0] } ?? stored.peerPorts
            throw CommandError(
                "cluster up: --peer-port \(peerPortBase): the cluster in \(data) uses the peer ports"
                    + " \(known.map(String.init).joined(separator: ", ")); \(remedy)")
        }
    }
}
