internal import Determinism
internal import LinuxSystem
internal import Observability
internal import PeerTransport
internal import Raft
internal import Reactor
internal import Replica
internal import Services

/// Finds peers that have moved to addresses which this member's log does not have yet.
final class PeerAddressSearch: MemberPart {
    unowned let member: MemberServer
    /// Set while the other members are asked.
    private var lookup: PeerAddressLookup?
    private var nextLookup = Instant(nanoseconds: 0)

    /// The last peer that has connected to this member while this member cannot reach it. All addresses in the log may
    /// be outdated.
    private var caller: Configuration.Address?

    /// The new addresses of peers whose links still use a former one.
    private var trials: [Configuration.Address: PeerAddressLookup] = [:]
    private var responding: Set<Configuration.Address> = []

    init(_ member: MemberServer) { self.member = member }

    /// Minimum time between two lookups. If a peer is just down, they are repeated all the time.
    private static let pause: Duration = .seconds(2)

    func note(_ peerURLs: [String], of peer: MemberID) {
        caller = Configuration.Address(member: peer, peerURLs: Array(peerURLs.prefix(Configuration.addressesMax)))
        // Nothing dials a peer that the log lacks, so no failed attempt would start the search.
        if !member.knownConfiguration.addresses.contains(where: { $0.member == peer }) { begin() }
    }

    /// The former URLs in use, for this member's report. A member that has joined since the update does not know them
    /// otherwise.
    var formerURLsInUse: [String] { peersAtFormerURL.map { member.formerURLs.line(of: $0.member) } }

    /// Records the former URLs that another member reports, and dials unreachable peers there too.
    func note(formerURLsInUse lines: [String]) {
        for line in lines {
            guard let found = FormerPeerURLs.address(in: line[...]), !links.isLinked(to: found.member),
                let dialed = member.dialedURLs[found.member], dialed.count <= 2 * Configuration.addressesMax,
                case let new = found.peerURLs.filter({ !dialed.contains($0) }), !new.isEmpty
            else { continue }
            member.dial(Configuration.Address(member: found.member, peerURLs: dialed + new))
        }
    }

    /// The peers that are linked at a former URL, and have not responded at their new ones.
    var peersOnlyAtFormerURL: [Configuration.Address] { peersAtFormerURL.filter { !responding.contains($0) } }

    private var peersAtFormerURL: [Configuration.Address] {
        member.knownConfiguration.addresses.filter {
            links.isLinked(to: $0.member) && !member.formerURLs[$0.member].isEmpty
        }
    }

    /// Probes the new URLs; call this once a second. A link is kept while it works, so it does not show whether the new
    /// URL works too.
    func tryNewURLs() {
        responding.formIntersection(peersAtFormerURL)
        for peer in peersOnlyAtFormerURL where trials[peer] == nil {
            let places = peer.peerURLs.compactMap(member.process.certificates.place)
            guard !places.isEmpty else { continue }
            trials[peer] = PeerAddressLookup(of: places, in: member.clusterID, on: loop) { [unowned self] account in
                trials[peer] = nil
                if account != nil { responding.insert(peer) }
            }
        }
    }

    /// A peer could not be reached: the others may know its new address.
    func begin() {
        let known = member.knownConfiguration
        guard lookup == nil, loop.now >= nextLookup else { return }
        nextLookup = loop.now + Self.pause
        let reachable = (caller.take().map { [$0] } ?? []) + known.addresses.filter { links.isLinked(to: $0.member) }
        let others = reachable.compactMap { member.places(of: $0).first }
        guard !others.isEmpty else { return }
        lookup = PeerAddressLookup(
            of: Array(others.prefix(PeerAddressLookup.membersMax)), in: member.clusterID, on: loop
        ) { [unowned self] account in
            lookup = nil
            if let account { follow(account) }
        }
    }

    /// If another member has a newer log, dials unreachable peers at the addresses in it.
    private func follow(_ account: ClusterInfo) {
        let node = host.node
        let known = member.knownConfiguration
        guard account.commitIndex > node.raft.commitIndex else { return }
        for address in account.configuration.addresses where address.member != id && !links.isLinked(to: address.member)
        {
            let places = member.places(of: address)
            guard !places.isEmpty, known.addresses.first(where: { $0.member == address.member }) != address else {
                continue
            }
            log.info(
                "peer has new URLs, as another member reports",
                ["peer": .identifier(address.member.rawValue), "urls": .text(address.peerURLs.joined(separator: ","))])
            member.dial(address)
        }
    }
}
