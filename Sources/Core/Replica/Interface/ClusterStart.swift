public import Raft

/// How a member with an empty directory starts. Ignored if the directory has a log.
public enum ClusterStart: Hashable, Sendable {
    /// The member is one of the initial members of a new cluster with this configuration.
    case newCluster(Configuration)
    /// The member was added to an existing cluster. It takes no action before it receives a log that contains it.
    case existingCluster

    var configuration: Configuration {
        switch self {
        case .newCluster(let configuration): configuration
        case .existingCluster: Configuration(voters: [])
        }
    }
}
