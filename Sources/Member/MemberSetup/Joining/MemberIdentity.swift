internal import Bytes
internal import Coordination
package import Raft
package import Replica
package import ServerConfiguration

/// A member's identity, and how it came to its cluster: decided at its first start, and stored in its directory.
///
/// Later starts do not need the flags for it. The list in `--initial-cluster` may be out of date,
/// and the ID of a member that was added to a cluster cannot be derived from flags.
package struct MemberIdentity: Hashable {
    package enum Way: UInt8, Hashable {
        /// The member is an initial member of the cluster.
        case bootstrapping = 1
        /// The member was added to an existing cluster.
        case joining = 2
        /// The member continued alone after its cluster was lost. The ID of the new cluster cannot be derived from
        /// flags.
        case forced = 3
        /// The member is an initial member of a cluster that was restored. The ID of the cluster also depends on the
        /// data.
        case restored = 4
        /// The member's data and the list of members are from a data directory of etcd.
        case imported = 5
        /// The member was founded from a ``ServerConfiguration/FoundingFile``, which may have another cluster token and
        /// member list than the flags.
        case founded = 6
    }

    package var clusterID: UInt64
    package var member: MemberID
    package var way: Way
    /// The initial members. For a member that joined: the members at that time, which it dials until its log has the current ones.
    package var configuration: Configuration

    /// An initial member of a new cluster; nil if the list does not contain it.
    package init?(bootstrapping cluster: InitialCluster, as name: String, way: Way = .bootstrapping) {
        guard let member = cluster.member(named: name) else { return nil }
        self.init(
            clusterID: cluster.clusterID, member: cluster.id(of: member), way: way,
            configuration: cluster.configuration)
    }

    init(clusterID: UInt64, member: MemberID, way: Way, configuration: Configuration) {
        self.clusterID = clusterID
        self.member = member
        self.way = way
        self.configuration = configuration
    }

    /// The ID of a new cluster that begins with this state. It differs from the ID of the cluster that the state is
    /// from, even if the flags are the same.
    static func clusterID(from other: UInt64, beginningWith state: CoordinationState) -> UInt64 {
        var hash = StableHash()
        hash.add(other)
        hash.add(state.hash)
        return max(hash.value, 1)
    }

    package var start: ClusterStart {
        switch way {
        case .bootstrapping, .forced, .restored, .imported, .founded: .newCluster(configuration)
        case .joining: .existingCluster
        }
    }

    /// The flags that contradict this identity, and so have no effect.
    package func overruledFlags(in settings: ServerSettings) -> [String] {
        let listed = settings.initialCluster.members.map { $0.peerURLs.map(\.description).sorted() }
        let isOtherList =
            settings.firstStartError != nil
            || settings.discovery == nil && Set(listed) != Set(configuration.addresses.map { $0.peerURLs.sorted() })
        switch way {
        case .bootstrapping:
            if isOtherList { return ["--initial-cluster"] }
            return settings.initialCluster.clusterID == clusterID ? [] : ["--initial-cluster-token"]
        case .restored, .imported: return isOtherList ? ["--initial-cluster"] : []
        case .joining:
            return (isOtherList ? ["--initial-cluster"] : [])
                + (settings.clusterState == .new ? ["--initial-cluster-state"] : [])
        // No flag describes a cluster that was started after another was lost.
        case .forced: return []
        // The flags are for a later start without data, which can only join.
        case .founded: return []
        }
    }

    /// The name of this directory's member in `list`, if `name` belongs to another member of its cluster.
    ///
    /// The directory is another member's only if both name and address say so: a member may have a new name, or a new address.
    package func otherMember(named name: String, in list: InitialCluster) -> String? {
        func member(at urls: [String]) -> MemberID? {
            configuration.addresses.first { $0.peerURLs.sorted() == urls.sorted() }?.member
        }
        guard let wanted = list.member(named: name).flatMap({ member(at: $0.peerURLs.map(\.description)) }),
            wanted != self.member
        else { return nil }
        return list.members.first { member(at: $0.peerURLs.map(\.description)) == self.member }?.name
    }
}
