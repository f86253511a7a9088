internal import Coordination
internal import Determinism
public import Raft

/// Members exchange ``HealthReport``s. From them each member determines whether it is impaired, and the leader whether
/// another voter should lead.
extension ReplicaNode {
    /// Why clients should prefer other members; nil if there is no reason.
    @inline(__always)
    public var impairment: Impairment? {
        raft.facts.leader == nil ? .noLeader : isDiskFull ? .diskFull : health.impairment
    }

    /// Whether the others have committed entries that this member cannot store, because its disk is full or hangs.
    ///
    /// A member that only lags does not count: it still makes progress, and may be the only one that its clients can
    /// reach.
    @inline(__always)
    public var isLeftBehind: Bool {
        (health.isStuck || isDiskFull && raft.commitIndex > appliedIndex) && !raft.facts.isLeader
    }

    /// Whether this member's disk or network is slow compared with another voter's. A flush that takes a quarter of an
    /// election timeout also counts, even if all members are that slow.
    public var slowness: Impairment? {
        guard !isDiskFull else { return nil }
        switch health.impairment {
        case .slowDisk: return health.impairment
        // A member that is not meant to lead may be distant on purpose.
        case .slowNetwork where options.leaderPriority > 0: return health.impairment
        default: break
        }
        let flush = Duration.microseconds(ownHealth.flushMicroseconds)
        return flush >= health.monitor.election / 4 ? .slowDisk(flush) : nil
    }

    /// Whether there is a leader, but no quorum that acknowledges writes.
    public var isWriteOutage: Bool { raft.facts.leader != nil && (isCommitStalled || health.isWriteOutage) }

    /// The transfer that made the present leader; nil if it was elected without one.
    public var leaderMove: LeaderMove? { health.lastMove.flatMap { $0.term.next == raft.term ? $0 : nil } }

    /// False if the member has reported that it acknowledges no writes, or that its disk is stalled.
    public func mayAcknowledgeWrites(_ member: MemberID) -> Bool {
        guard let report = member == id ? ownHealth : health.monitor[member] else { return true }
        return report.acknowledgesWrites && .microseconds(report.flushMicroseconds) < health.monitor.election * 2
    }

    mutating func take(_ report: HealthReport, from member: MemberID) {
        guard options.reportsHealth, raft.configuration.contains(member) else { return }
        health.monitor.take(report, from: member, at: now)
        if let move = report.move, move.from == member { health.announce(move, at: now) }
    }

    /// Call this in each tick. It measures time by the clock, because a slow member misses ticks.
    @inline(__always)
    mutating func keepHealth(_ effects: inout Effects) {
        guard options.reportsHealth, isAdmitted else { return }
        if health.announced != nil { followMove(&effects) }
        if now >= health.nextReportAt { assessHealth(&effects) }
    }

    private mutating func assessHealth(_ effects: inout Effects) {
        health.nextReportAt = now + health.monitor.election / 4
        health.monitor.forgetOldReports(at: now)
        let leader = raft.facts.leader
        let leaderReport = leader.flatMap { health.monitor[$0] }
        health.monitor.follow(applied: appliedIndex, leaderCommit: leaderReport?.commit, at: now)
        let (ranking, voters) = (ranking, raft.configuration.voters)
        health.placement.observe(ranking, voters: voters, leader: leader, at: now)
        health.impairment = ownImpairment(ranking, leaderReport)
        health.isStuck =
            health.monitor.isBehind && gate.oldestRequested.map { $0 + health.monitor.election <= now } == true
        health.isWriteOutage = raft.facts.isLeader ? lacksWriteQuorum : leaderReport?.isWriteOutage ?? false
        sendHealth(to: peers.connected, &effects)
        chooseSuccessor()
        guard raft.mayServeReads, raft.transferTarget == nil, mode == .serving, !raft.configuration.isJoint,
            !isCommitStalled,
            let move = health.placement.move(from: id, in: raft.term, ranking, statuses: raft.memberStatuses, at: now)
        else { return }
        transferLeadership(to: move.to, because: move.reason, &effects)
    }

    private var ownHealth: HealthReport {
        var report = HealthReport()
        (report.priority, report.commit, report.sentAt) = (
            options.leaderPriority, raft.commitIndex, now.nanoseconds / 1_000
        )
        report.mayLead = raft.mayLead && raft.promisedEnd == nil
        report.acknowledgesWrites = mode == .serving && !isDiskFull && !isSetBack
        report.isWriteOutage = raft.facts.isLeader && isWriteOutage
        report.flushMicroseconds = health.monitor.flushMicroseconds(waitingSince: gate.oldestRequested, at: now)
        report.worstFlushMicroseconds = health.monitor.worstFlushMicroseconds(
            waitingSince: gate.oldestRequested, at: now)
        health.monitor.describeLinks(of: id, in: &report, voters: raft.configuration.voters)
        report.move = health.announced.flatMap { $0.move.from == id ? $0.move : nil }
        return report
    }

    func sendHealth(to members: [MemberID], _ effects: inout Effects) {
        guard options.reportsHealth, isAdmitted else { return }
        var report = ownHealth
        for member in members {
            report.echo = health.monitor.echo(for: member, at: now)
            effects.send.append(PeerEnvelope(to: member, message: .health(report)))
        }
    }

    private var ranking: VoterRanking {
        var reports: [MemberID: HealthReport] = [:]
        for voter in raft.configuration.voters { reports[voter] = voter == id ? ownHealth : health.monitor[voter] }
        return VoterRanking(reports, election: health.monitor.election)
    }

    private func ownImpairment(_ ranking: VoterRanking, _ leaderReport: HealthReport?) -> Impairment? {
        if raft.facts.leader != nil, reachableLeader == nil || leaderReport?.heard.contains(id) == false {
            return .unheardByLeader
        }
        var own = ownHealth
        // No write waits for a learner, and its clients have chosen it for being near to them.
        if !raft.configuration.isVoter(id) { own.roundTripMicroseconds = 0 }
        let isSlow = ranking.isSlow(own)
        // Report a slow disk rather than the lag that it causes. But a member with a stalled disk serves nothing, so it
        // counts as behind.
        if health.monitor.isBehind || isSetBack, !isSlow || health.monitor.isStalled(own) { return .behind }
        guard isSlow else { return nil }
        return own.flushMicroseconds >= own.roundTripMicroseconds
            ? .slowDisk(.microseconds(own.flushMicroseconds))
            : .slowNetwork(roundTrip: .microseconds(own.roundTripMicroseconds))
    }

    /// Whether too few voters can store entries. The leader would not notice, because members with a full disk still
    /// respond to heartbeats.
    private var lacksWriteQuorum: Bool {
        let voters = raft.configuration.voters
        guard !voters.allSatisfy(mayAcknowledgeWrites) else { return false }
        let able = raft.memberStatuses.count { status in
            voters.contains(status.member) && (status.member == id || status.isRecentlyActive)
                && mayAcknowledgeWrites(status.member)
        }
        return able <= voters.count / 2
    }

    /// Whether this leader keeps its leadership although its disk is full. An election needs a quorum that can store
    /// its votes. Without one the cluster would have no leader, and serve no reads either.
    var leadsWithFullDisk: Bool { isDiskFull && raft.facts.isLeader && lacksWriteQuorum }

    // MARK: Transfers

    /// Sets the target of the leadership transfers that the consensus core starts by itself.
    private mutating func chooseSuccessor() {
        raft.succession = Succession()
        guard options.reportsHealth, raft.facts.isLeader else { return }
        let statuses = raft.memberStatuses
        raft.succession.successor = ranking.candidates(for: id, among: statuses).first
        let others = statuses.filter { $0.member != id && $0.isRecentlyActive && raft.configuration.isVoter($0.member) }
        // The core acts when a flush has taken an election timeout.
        let own = max(health.monitor.election, .microseconds(ownHealth.flushMicroseconds))
        raft.succession.toleratesStalledDisk =
            leadsWithFullDisk
            || !others.isEmpty
                && others.allSatisfy {
                    health.monitor[$0.member].map {
                        !$0.isEligible
                            || .microseconds(UInt64($0.worstFlushMicroseconds) * VoterRanking.slowFactor) > own
                    } == true
                }
    }

    /// Every transfer of the replica begins here. Without a target it goes to the best voter.
    mutating func transferLeadership(to target: MemberID?, because reason: LeaderMove.Reason, _ effects: inout Effects)
    {
        chooseSuccessor()
        let wanted = stepCore(.transferLeadership(to: target), &effects)
        announceTransfer(because: reason, &effects)
        carryOut(wanted, &effects)
    }

    /// Gives the other members the reason, so that each can log and show it.
    mutating func announceTransfer(because reason: LeaderMove.Reason, _ effects: inout Effects) {
        guard options.reportsHealth, let target = raft.transferTarget else { return }
        health.announce(LeaderMove(from: id, to: target, term: raft.term, reason: reason), at: now)
        sendHealth(to: peers.connected, &effects)
    }

    private mutating func followMove(_ effects: inout Effects) {
        guard let (move, until) = health.announced else { return }
        if raft.facts.leader == move.to, raft.term.number == move.term.number &+ 1 {
            (health.lastMove, health.announced) = (move, nil)
            if move.reason == .requested { health.placement.keepRequestedLeader(in: raft.term, at: now) }
            health.placement.moved(move, at: now)
            effects.events.append(.leaderMoved(move))
        } else if until <= now || (raft.facts.isLeader && move.from == id && raft.transferTarget == nil) {
            health.announced = nil
            health.placement.transferFailed(to: move.to)
        }
    }
}
