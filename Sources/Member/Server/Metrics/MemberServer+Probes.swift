internal import LinuxSystem
internal import PeerTransport
internal import Raft

/// Measures round-trip times and clock offsets of the peers.
extension MemberServer {
    private static let probeFrame = FrameKind(rawValue: 17)
    private static let probeResponseFrame = FrameKind(rawValue: 18)

    func probePeers() {
        let peers = links.peers
        metrics.probes.keepOnly(peers)
        for peer in peers where links.isLinked(to: peer) {
            let payload = metrics.probes.ask(peer, monotonic: Clocks.monotonic())
            links.send(payload, kind: Self.probeFrame, group: Self.group, to: peer)
        }
    }

    /// Returns true if the frame was a probe or the response to one.
    /// A probe gets its response at once, because waiting for the end of the turn would be measured too.
    func takeProbe(_ bytes: UnsafeRawBufferPointer, _ kind: FrameKind, from member: MemberID) -> Bool {
        switch kind {
        case Self.probeFrame:
            if let response = PeerProbes.respond(to: bytes, realtime: Clocks.realtime()) {
                links.send(response, kind: Self.probeResponseFrame, group: Self.group, to: member)
            }
            return true
        case Self.probeResponseFrame:
            metrics.probes.responded(
                bytes, by: member, monotonic: Clocks.monotonic(), realtime: Clocks.realtime())
            return true
        default: return false
        }
    }
}
