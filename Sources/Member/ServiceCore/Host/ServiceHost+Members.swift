internal import Coordination
package import EtcdAPI
public import Raft
internal import Replica
internal import ServerConfiguration

/// Names and addresses of the members.
extension ServiceHost {
    package func members(of configuration: Configuration) -> [EtcdAPI.Member] {
        configuration.addresses.map { address in
            let published = attributes(of: address.member)
            return EtcdAPI.Member(
                id: address.member.rawValue, name: name(of: address.member) ?? "", peerURLs: address.peerURLs,
                clientURLs: published?.clientURLs ?? [], isLearner: configuration.learners.contains(address.member))
        }
    }

    /// The attributes that a member has published. This member's own are available before it has published them.
    private func attributes(of member: MemberID) -> MemberAttributes? {
        node.state.members[member.rawValue] ?? (member == id ? node.attributes : nil)
    }

    /// The name of a member; nil if it was added and has not been started yet.
    /// Members of a new cluster have the names in `--initial-cluster` until they publish their own, as in etcd.
    public func name(of member: MemberID) -> String? {
        let initial = settings.initialCluster
        return attributes(of: member)?.name ?? initial.members.first { initial.id(of: $0) == member }?.name
    }
}
