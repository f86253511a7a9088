internal import Raft
internal import ServerConfiguration

extension InitialCluster {
    /// The first configuration of the cluster: every member is a voter.
    var configuration: Configuration {
        let addresses = members.map { member in
            Configuration.Address(member: id(of: member), peerURLs: member.peerURLs.map(\.description))
        }.sorted { $0.member < $1.member }
        return Configuration(voters: addresses.map(\.member), addresses: addresses)
    }
}
