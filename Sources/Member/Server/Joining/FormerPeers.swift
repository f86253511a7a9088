internal import PeerTransport
internal import Reactor
internal import ServerConfiguration

/// Listens on the peer URLs of a member that is about to found a cluster alone.
///
/// The first member of a cluster that has grown still has the flags of a single member. If it loses its disk, it knows
/// no peer that it could ask, and would found a second cluster. But its former peers keep dialing it, which reveals the
/// existing cluster.
final class FormerPeerListener {
    /// How long to listen: longer than the longest pause between two attempts of a peer.
    private static let duration = TransportLimits().backoffLast * 3 / 2

    private let loop: EventLoop
    private let links: PeerLinks
    /// Gets the member that has dialed this one, or nil. The ports are closed by then.
    private let completion: (PeerIdentity?) -> Void
    private var timer: TimerID?

    init(as origin: MemberIdentity, _ process: MemberProcess, completion: @escaping (PeerIdentity?) -> Void)
        throws(StartError)
    {
        (loop, self.completion) = (process.loop, completion)
        links = PeerLinks(
            PeerIdentity(cluster: origin.clusterID, member: origin.member, store: 0, incarnation: 0, nonce: 0),
            on: process.loop, seed: 0)
        try process.listenForPeers(with: links)
        end(after: Self.duration, caller: nil)
        // End in a later turn, because the links cannot be closed while they call this.
        links.observeCaller = { [unowned self] in end(after: .zero, caller: $0) }
    }

    func cancel() {
        if let timer = timer.take() { loop.cancel(timer) }
        links.close()
    }

    private func end(after delay: Duration, caller: PeerIdentity?) {
        if let timer { loop.cancel(timer) }
        timer = loop.schedule(after: delay) { [weak self] in
            guard let self else { return }
            timer = nil
            links.close()
            completion(caller)
        }
    }
}
