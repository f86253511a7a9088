internal import Bytes
internal import Raft

/// Detects that this member's disk was reset to an earlier copy, and decides how long the member abstains then.
///
///     started: the vote is kept ──► all voters have reported, or an election timeout has passed
///     a report shows more than the disk has ──► set back ──► enough voters have reported, or a new entry is committed ──► takes part again
///
/// Ticks count from the start of the process. Nothing of this is stored, so after another restart the member detects the reset again.
struct SetBackGuard: Sendable {
    private struct Peer: Sendable {
        var report: KnownStateReport
        /// The index at which the peer's log ended when it first reported it to this process.
        let firstEnd: LogIndex
    }

    /// In election timeouts. The last entries of a peer's log may not be committed, so the cluster must be able to continue without that peer.
    private static let requiredLogEndTimeouts: UInt64 = 10

    /// Whether the member abstains. Its lost votes and acknowledgements may have counted in elections and commits that it does not know.
    private(set) var isSetBack = false
    private let member: MemberID
    private let electionTicks: UInt64
    /// What the peers have reported since this member's start about their logs and this member's.
    private var peers: [MemberID: Peer] = [:]
    /// The voters that have not reported yet, and are not known to be down.
    private var awaited: Set<MemberID>
    /// The tick at which ``Raft/RaftNode/requiredLogEnd`` is lifted.
    private var requiredLogEndUntil: UInt64 = 0
    /// The members named in the last ``ReplicaEvent/abstaining(until:)``.
    private var missingReported: [MemberID] = []
    /// The end of the own log that this member last reported as a leader, in any term.
    private var ownEndReported = LogEnd(.zero, .zero)

    /// `voters` are those that may know of earlier votes and acknowledgements of the member.
    init(member: MemberID, voters: [MemberID], electionTicks: Int) {
        self.member = member
        self.electionTicks = UInt64(electionTicks)
        awaited = Set(voters.filter { $0 != member })
    }

    // MARK: Reports

    /// Whether the member still keeps its vote after its start, because voters have not reported. Limited to an election timeout.
    func awaitsReports(at tick: UInt64) -> Bool { !awaited.isEmpty && tick < electionTicks }

    func awaitsReport(of peer: MemberID) -> Bool { awaited.contains(peer) }

    func hasReport(of peer: MemberID) -> Bool { peers[peer] != nil }

    mutating func stopWaiting(for peer: MemberID) { awaited.remove(peer) }

    mutating func record(_ report: KnownStateReport, from peer: MemberID) {
        let firstEnd = peers[peer]?.firstEnd ?? max(report.end.index, report.state.acknowledged.index)
        peers[peer] = Peer(report: report, firstEnd: firstEnd)
        awaited.remove(peer)
    }

    /// Records the end of the own log that a leader reports. Returns false if it was reported before.
    mutating func recordOwnEnd(_ end: LogEnd) -> Bool {
        defer { ownEndReported = end }
        return end != ownEndReported
    }

    // MARK: The required log end

    mutating func requireLogEnd(at tick: UInt64) {
        requiredLogEndUntil = tick + Self.requiredLogEndTimeouts * electionTicks
    }

    func requiresLogEnd(at tick: UInt64) -> Bool { tick < requiredLogEndUntil }

    // MARK: Abstention

    mutating func beginAbstention() {
        invariant(!peers.isEmpty, "only a report shows that the disk was set back")
        isSetBack = true
    }

    /// The member abstains for at least an election timeout, so that elections end in which it voted before.
    func mayEndAbstention(at tick: UInt64) -> Bool { isSetBack && tick >= electionTicks }

    /// The members that have not reported, if the abstention must continue for them; nil if enough voters have reported.
    ///
    /// The member may have voted in terms that these voters do not know, and acknowledged entries that they lack.
    /// Such a vote or acknowledgement counted only as part of a majority. As long as this member and the silent voters form a majority,
    /// they may have elected a leader or committed entries without the others.
    func missingReports(in configuration: Configuration) -> [MemberID]? {
        let missing = configuration.members.filter { $0 != member && peers[$0] == nil }
        let mayHaveDecided = [configuration.voters, configuration.outgoing].contains { voters in
            voters.count { $0 == member || missing.contains($0) } > voters.count / 2
        }
        return mayHaveDecided ? missing : nil
    }

    /// Whether the leader appended the entry at `index` after this member was started.
    func isAppendedAfterStart(_ index: LogIndex, by leader: MemberID) -> Bool {
        peers[leader].map { index > $0.firstEnd } ?? false
    }

    /// Records the members that an event names as missing. Returns false if the last event named the same.
    mutating func recordMissing(_ missing: [MemberID]) -> Bool {
        invariant(isSetBack, "only a member that abstains waits for missing reports")
        defer { missingReported = missing }
        return missing != missingReported
    }

    /// Returns the last report of each peer, in the order of their IDs. The member must compare its disk with all of them.
    mutating func endAbstention(at tick: UInt64) -> [KnownStateReport] {
        invariant(isSetBack, "only an abstention that has begun ends")
        invariant(tick >= electionTicks, "an abstention lasts until an election timeout after the start")
        isSetBack = false
        missingReported = []
        return peers.sorted { $0.key < $1.key }.map(\.value.report)
    }
}
