package import PeerTransport

/// The network faults that `cluster` has injected, as they affect one member.
package struct InjectedLinkFaults: Sendable {
    /// One sentence for each fault of the cluster, for the overview.
    package let descriptions: [String]
    /// Peers are identified by their URLs, because a member that is cut off may not know their names yet.
    package let fault: @Sendable (_ peerURLs: [String]) -> LinkFault?

    package init(descriptions: [String], fault: @escaping @Sendable (_ peerURLs: [String]) -> LinkFault?) {
        (self.descriptions, self.fault) = (descriptions, fault)
    }
}
