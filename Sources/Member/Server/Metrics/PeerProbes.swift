internal import Bytes
internal import Determinism
internal import Observability
internal import Raft

/// Asks each peer regularly for its time, to measure the round-trip time and the offset of its clock.
struct PeerProbes {
    static let interval: Duration = .seconds(2)

    private struct Peer {
        var roundTrips = Histogram(doublingFrom: 100_000, count: 16)
        /// The monotonic time of the last probe; nil once its response has arrived.
        var requested: UInt64?
        /// How far the peer's clock is ahead, in nanoseconds.
        var clockOffset: Int64?
    }

    private var peers: [MemberID: Peer] = [:]

    /// The payload of a probe.
    mutating func ask(_ member: MemberID, monotonic: UInt64) -> [UInt8] {
        peers[member, default: Peer()].requested = monotonic
        var payload: [UInt8] = []
        payload.appendBigEndian(monotonic)
        return payload
    }

    /// The payload of the response to a probe; nil if `probe` is malformed.
    static func respond(to probe: UnsafeRawBufferPointer, realtime: UInt64) -> [UInt8]? {
        guard probe.count == 8 else { return nil }
        var payload = [UInt8](probe)
        payload.appendBigEndian(realtime)
        return payload
    }

    mutating func responded(
        _ response: UnsafeRawBufferPointer, by member: MemberID, monotonic: UInt64, realtime: UInt64
    ) {
        guard response.count == 16, let requested = peers[member]?.requested,
            requested == UInt64(bigEndian: response.loadUnaligned(as: UInt64.self)), monotonic >= requested
        else { return }
        let theirs = UInt64(bigEndian: response.loadUnaligned(fromByteOffset: 8, as: UInt64.self))
        let roundTrip = monotonic - requested
        peers[member]?.requested = nil
        peers[member]?.roundTrips.observe(roundTrip)
        // The peer read its clock half a round trip ago.
        let (then, isTooLarge) = theirs.addingReportingOverflow(roundTrip / 2)
        let difference = Int64(clamping: isTooLarge ? .max : then).subtractingReportingOverflow(
            Int64(clamping: realtime))
        peers[member]?.clockOffset = difference.overflow ? nil : difference.partialValue
    }

    mutating func keepOnly(_ members: [MemberID]) { peers = peers.filter { members.contains($0.key) } }

    func write(_ text: inout MetricsText) {
        let known = peers.keys.sorted()
        text.begin(
            "etcd_network_peer_round_trip_time_seconds", .histogram, "Round-trip time to each peer, in seconds.")
        for member in known { if let peer = peers[member] { text.sample(peer.roundTrips, [.to(member)]) } }
        text.begin(
            "holdfast_peer_clock_offset_seconds", .gauge,
            "How far the clock of each peer is ahead of this member's clock, in seconds.")
        for member in known {
            if let offset = peers[member]?.clockOffset { text.sample(signedNanoseconds: offset, [.to(member)]) }
        }
    }
}

extension MetricsText.Label {
    /// A member's ID as in etcd's labels.
    static func to(_ member: MemberID) -> Self { Self("To", String(member.rawValue, radix: 16)) }
    static func from(_ member: MemberID) -> Self { Self("From", String(member.rawValue, radix: 16)) }
}
