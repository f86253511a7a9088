public import Identifiers

/// The identity of a member towards its peers.
public struct PeerIdentity: Hashable, Sendable {
    /// The ID of the cluster. Frames of other clusters are rejected.
    public var cluster: UInt64
    public var member: MemberID
    /// A random ID that was chosen when the data directory was created. An empty or replaced disk has another one.
    public var store: UInt64
    /// Durably increased at every start.
    public var incarnation: UInt64
    /// A random number of the process. It distinguishes processes that were started from copies of one directory.
    public var nonce: UInt64

    public init(cluster: UInt64, member: MemberID, store: UInt64, incarnation: UInt64, nonce: UInt64) {
        self.cluster = cluster
        self.member = member
        self.store = store
        self.incarnation = incarnation
        self.nonce = nonce
    }
}
