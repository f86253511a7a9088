internal import Observability
package import PeerTransport
internal import Raft

/// The network faults that `cluster` has injected, as they affect one member.
package struct InjectedLinkFaults: Sendable {
    /// One sentence for each fault of the cluster, for the overview.
    let descriptions: [String]
    /// Peers are identified by their URLs, because a member that is cut off may not know their names yet.
    let fault: @Sendable (_ peerURLs: [String]) -> LinkFault?

    package init(descriptions: [String], fault: @escaping @Sendable (_ peerURLs: [String]) -> LinkFault?) {
        (self.descriptions, self.fault) = (descriptions, fault)
    }
}

extension MemberServer {
    @_optimize(none)
    func applyLinkFaults(in configuration: Configuration? = nil) {
        guard let injected = process.limitChanges.readLinkFaults?() else { return }
        var faults: [MemberID: LinkFault] = [:]
        for address in (configuration ?? knownConfiguration).addresses where address.member != id {
            faults[address.member] = injected.fault(address.peerURLs)
        }
        links.inject(faults)
        guard injected.descriptions != reporter.injectedFaults else { return }
        reporter.injectedFaults = injected.descriptions
        let text =
            injected.descriptions.isEmpty ? "the network is healed" : injected.descriptions.joined(separator: "; ")
        log.warn("injected network faults have changed", ["what": .text(text)])
        reporter.noteEvent(text)
    }
}
