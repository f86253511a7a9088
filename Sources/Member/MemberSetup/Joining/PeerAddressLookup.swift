internal import LinuxSystem
package import PeerTransport
internal import Raft
package import Reactor

/// Asks members once for the addresses of the others: for a member whose log is older than the last change of addresses.
///
/// Such a member receives messages from a leader that has moved, and cannot respond. So it would never get the log entry with the new address.
/// It does not need to trust the responses: every peer must prove its identity when it is dialed.
package final class PeerAddressLookup {
    private var infoRequests: [ClusterInfoRequest] = []
    private var withoutResponse: Int
    private var freshest: ClusterInfo?
    private let clusterID: UInt64
    private let completion: (ClusterInfo?) -> Void

    /// Maximum number of members to ask, each at its first address.
    package static let membersMax = 8

    /// `completion` receives the newest response from this cluster.
    package init(
        of places: [PeerEndpoint], in clusterID: UInt64, on loop: EventLoop,
        completion: @escaping (ClusterInfo?) -> Void
    ) {
        self.clusterID = clusterID
        self.completion = completion
        withoutResponse = places.count
        for place in places {
            infoRequests.append(ClusterInfoRequest(of: place, on: loop) { [weak self] in self?.take($0) })
        }
    }

    private func take(_ outcome: ClusterInfoRequest.Outcome) {
        if case .account(let bytes) = outcome, let account = ClusterInfo(decoding: bytes),
            account.clusterID == clusterID, freshest.map({ $0.commitIndex < account.commitIndex }) ?? true
        {
            freshest = account
        }
        withoutResponse -= 1
        if withoutResponse == 0 { completion(freshest) }
    }
}
