internal import Observability
internal import PeerTransport
internal import Raft

extension MemberServer {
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
