internal import Bytes
internal import EtcdAPI
internal import LinuxSystem

/// The members as the cluster itself lists them. They differ from the layout after `holdfast member add` or `remove`.
struct Membership: Equatable {
    private let members: [Member]

    /// The list of the member that has applied the most. Nil if no report has one.
    init?(_ reports: [MemberReport]) {
        let latest = reports.filter { !$0.members.isEmpty }
            .max { $0.status?.raftAppliedIndex ?? 0 < $1.status?.raftAppliedIndex ?? 0 }
        guard let latest else { return nil }
        members = latest.members
    }

    func member(_ spec: MemberSpec) -> Member? { members.first { $0.peerURLs.contains(spec.proxyURL) } }

    /// The members that were added by hand.
    func others(than layout: ClusterLayout) -> [Member] {
        members.filter { layout.member(atPeerURLs: $0.peerURLs) == nil }.sorted { $0.shownName < $1.shownName }
    }
}

extension Member {
    var shownName: String { name.isEmpty ? String(id, radix: 16) : name.printable }

    /// An added member has no name until it has started, and no vote until it has caught up.
    var isVoter: Bool { !isLearner && !name.isEmpty }

    /// Nil if no client URL is without TLS and has a numeric address or `localhost`.
    var clientAddress: SocketAddress? {
        clientURLs.lazy.filter { $0.hasPrefix("http://") }
            .compactMap {
                SocketAddress($0.dropFirst("http://".count).replacing("localhost:", with: "127.0.0.1:").description)
            }
            .first
    }
}
