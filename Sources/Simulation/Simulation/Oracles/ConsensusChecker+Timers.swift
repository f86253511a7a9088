internal import Raft
internal import Replica

/// Checks of liveness that also apply during faults.
extension ConsensusChecker {
    /// V1: a member resets its election timer for a candidate only if it grants its vote.
    func checkElectionTimer(
        of member: SimulatedMember, before timer: Int?, _ message: PeerMessage, from sender: MemberID
    ) {
        guard let timer, case .raft(let message) = message, message.body.isVoteRequest,
            let raft = member.process?.replica.raft, raft.ticksUntilElection != timer
        else { return }
        if case .requestVote = message.body, raft.hardState.vote == sender { return }
        violate(.v1, "m\(member.index + 1) rejects its vote to \(sender), and resets its election timer")
    }

    /// V2: a leader without responses from a majority must step down (check-quorum, §6.2). Otherwise its clients wait in vain.
    ///
    /// Counts the member's own ticks, so that the time of a pause does not count.
    func checkQuorum(of member: SimulatedMember) {
        let span = Self.silentElections * UInt64(member.options.electionTicks)
        guard member.facts.isLeader, member.ticks % UInt64(member.options.electionTicks) == 0,
            member.ticks >= max(member.ledSince, member.configuredAt) + span,
            let configuration = member.process?.replica.raft.configuration
        else { return }
        let since = member.ticks - span
        let isReachable = { (voter: MemberID) in
            voter == member.id || member.lastContact[Int(voter.rawValue) - 1] >= since
        }
        guard !configuration.isMajority(where: isReachable) else { return }
        let reachable = (configuration.voters + configuration.outgoing).filter(isReachable)
        violate(
            .v2,
            "m\(member.index + 1) leads term \(member.facts.term) although of \(configuration.voters) \(configuration.outgoing) only \(reachable) responded in \(Self.silentElections) election timeouts"
        )
    }

    /// The leader's own check takes one election timeout, and messages from just before it count for another.
    private static let silentElections: UInt64 = 3
}

extension Message.Body {
    fileprivate var isVoteRequest: Bool {
        switch self {
        case .requestVote, .preVote: true
        default: false
        }
    }
}
