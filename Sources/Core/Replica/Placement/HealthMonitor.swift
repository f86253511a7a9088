internal import Determinism
internal import Raft

/// What a member has measured of its disk, its links and its lag, and the latest report of each peer.
struct HealthMonitor: Sendable {
    private struct Peer: Sendable {
        var report: HealthReport
        var receivedAt: Instant
        /// The latest round-trip times, in microseconds.
        var roundTrips: [UInt64] = []

        /// The median, so that a busy moment does not count, and retransmissions do.
        var roundTrip: UInt64 { roundTrips.isEmpty ? 0 : roundTrips.sorted()[roundTrips.count / 2] }
    }

    private static let roundTripsKept = 8
    /// For how many election timeouts a link does not count after it has failed. A link that loses packets would
    /// otherwise flap.
    private static let distrustTimeouts = 10

    /// The election timeout, which is also how long a report stays valid.
    let election: Duration
    private var peers: [MemberID: Peer] = [:]
    private var distrustedUntil: [MemberID: Instant] = [:]
    /// The times of the last flushes in nanoseconds, as a ring.
    private var flushes: [UInt64] = []
    private var flushCount = 0
    private static let flushesKept = 5
    /// A commit index of the leader that this member has yet to apply, and when it learned of it.
    private var goal: (index: LogIndex, since: Instant)?
    private(set) var isBehind = false

    init(election: Duration) { self.election = election }

    // MARK: The own disk

    @inline(__always)
    mutating func flushed(nanoseconds: UInt64) {
        if flushes.count < Self.flushesKept {
            flushes.append(nanoseconds)
        } else {
            flushes[flushCount % Self.flushesKept] = nanoseconds
        }
        flushCount += 1
    }

    /// The median of the last flushes, so that a single slow one does not count. One that is still in progress counts once the disk looks stalled.
    func flushMicroseconds(waitingSince: Instant?, at now: Instant) -> UInt32 {
        let median = flushes.isEmpty ? 0 : flushes.sorted()[(flushes.count - 1) / 2]
        let waited = waitingSince.flatMap { $0 + election / 2 <= now ? now.nanosecondsSince($0) : nil } ?? 0
        return UInt32(clamping: max(median, waited) / 1_000)
    }

    func worstFlushMicroseconds(waitingSince: Instant?, at now: Instant) -> UInt32 {
        UInt32(clamping: max(flushes.max() ?? 0, waitingSince.map(now.nanosecondsSince) ?? 0) / 1_000)
    }

    func isStalled(_ report: HealthReport) -> Bool { .microseconds(report.flushMicroseconds) >= election / 2 }

    // MARK: Peers

    mutating func take(_ report: HealthReport, from member: MemberID, at now: Instant) {
        var peer = Peer(report: report, receivedAt: now, roundTrips: peers[member]?.roundTrips ?? [])
        let time = now.nanoseconds / 1_000
        if report.echo > 0 {
            peer.roundTrips = peer.roundTrips.suffix(Self.roundTripsKept - 1) + [time - min(time, report.echo)]
        }
        peers[member] = peer
    }

    /// Drops what is known about a member whose process has ended. That is no failure of the link.
    mutating func forget(_ member: MemberID) { (peers[member], distrustedUntil[member]) = (nil, nil) }

    mutating func forgetOldReports(at now: Instant) {
        distrustedUntil = distrustedUntil.filter { now < $0.value }
        for (member, peer) in peers where peer.receivedAt + election <= now {
            (peers[member], distrustedUntil[member]) = (nil, now + election * Self.distrustTimeouts)
        }
    }

    subscript(member: MemberID) -> HealthReport? { peers[member]?.report }

    /// The value of ``HealthReport/echo`` for a peer.
    func echo(for member: MemberID, at now: Instant) -> UInt64 {
        peers[member].map { $0.report.sentAt &+ now.nanosecondsSince($0.receivedAt) / 1_000 } ?? 0
    }

    /// Sets what the report of `member` says about its links.
    func describeLinks(of member: MemberID, in report: inout HealthReport, voters: [MemberID]) {
        report.heard = peers.keys.sorted()
        let linked = report.heard.filter { voters.contains($0) && self[$0]?.heard.contains(member) == true }
        report.trusted = report.heard.filter { distrustedUntil[$0] == nil }
        report.reached = linked.filter { distrustedUntil[$0] == nil && self[$0]?.trusted.contains(member) == true }
        let times = linked.map { peers[$0]?.roundTrip ?? 0 }.sorted()
        report.roundTripMicroseconds = UInt32(clamping: times.prefix(voters.count / 2).last ?? 0)
    }

    // MARK: Lag

    /// Updates whether this member is behind. It stays behind until it applies a commit index of the leader within an
    /// election timeout again.
    mutating func follow(applied: LogIndex, leaderCommit: LogIndex?, at now: Instant) {
        if let (index, since) = goal {
            let isLate = since + election <= now
            guard applied >= index else { return isBehind = isBehind || isLate }
            isBehind = isLate
        }
        goal = leaderCommit.flatMap { $0 > applied ? ($0, now) : nil }
        if goal == nil { isBehind = false }
    }
}
