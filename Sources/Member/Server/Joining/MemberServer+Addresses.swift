internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import Services
internal import PeerTransport

/// Finds peers that have moved to addresses which this member's log does not have yet.
extension MemberServer {
    /// Minimum time between two lookups. If a peer is just down, they are repeated all the time.
    private static let addressSearchPause: Duration = .seconds(2)

    /// A peer could not be reached: the others may know its new address.
    @_optimize(none)
    func searchAddresses() {
        guard addressSearch == nil, loop.now >= addressSearchNext, let links, let known = knownConfiguration else {
            return
        }
        addressSearchNext = loop.now + Self.addressSearchPause
        let others = known.addresses.filter { links.isLinked(to: $0.member) }.compactMap { places(of: $0).first }
        guard !others.isEmpty else { return }
        addressSearch = PeerAddressLookup(
            of: Array(others.prefix(PeerAddressLookup.membersMax)), in: clusterID, on: loop
        ) { [unowned self] account in
            addressSearch = nil
            if let account { follow(account) }
        }
    }

    /// If another member has a newer log, dials unreachable peers at the addresses in it.
    @_optimize(none)
    private func follow(_ account: ClusterInfo) {
        guard let node = host.node, let links, let known = knownConfiguration,
            account.commitIndex > node.raft.commitIndex
        else {
            return
        }
        for address in account.configuration.addresses where address.member != id && !links.isLinked(to: address.member)
        {
            let places = places(of: address)
            guard !places.isEmpty, known.addresses.first(where: { $0.member == address.member }) != address else {
                continue
            }
            log.info(
                "peer has new URLs, as another member reports",
                ["peer": .identifier(address.member.rawValue), "urls": .text(address.peerURLs.joined(separator: ","))])
            links.setPeer(address.member, at: places)
        }
    }
}
