internal import Raft
internal import Replica

/// Checks each message when it is sent.
final class MessageChecker: WorldPart {
    unowned(unsafe) let world: World
    // Unchecked for speed: each message uses it.
    @exclusivity(unchecked) private(set) var promises = PromiseOracle()

    init(_ world: World) { self.world = world }

    /// Records the leader of a term. Returns the earlier leader of this term, if that was another member.
    func recordLeader(_ member: MemberID, _ term: Term) -> MemberID? { promises.leads(member, term) }

    /// S7, S8, S16: what a message promises is durable on the sender's disk.
    func checkPromises(of message: Message, from member: SimulatedMember, to receiver: MemberID) {
        let durable = member.oracle.durable
        switch message.body {
        case .preVoteReply(granted: false, _):
            recordPromiseKept(by: member, towards: receiver)
            return
        case .preVote, .preVoteReply: return
        case .voteReply(let granted) where granted:
            checkVote(member, for: receiver, in: message.term)
        case .requestVote: checkVote(member, for: member.id, in: message.term)
        case .appendAccepted(let match):
            checkAcknowledgement(of: match, in: message.term, from: member)
            let acknowledged = (term: message.term.number, index: match.position)
            if acknowledged > member.acknowledged { member.acknowledged = acknowledged }
            checkLogMatching(at: match, of: member, with: receiver, in: message.term)
        case .append(let append) where !append.entries.isEmpty:
            world.counters[.appends] += 1
        default: break
        }
        if durable.term < message.term.number {
            violate(
                .s8, "m\(member.index + 1) speaks in term \(message.term.number) while its disk knows \(durable.term)")
        }
        promises.recordMessage(member.id, in: message.term)
    }

    private func checkVote(_ member: SimulatedMember, for candidate: MemberID, in term: Term) {
        let durable = member.oracle.durable
        // A vote of an older term may be sent late. With a later term on its disk, the member no longer votes in the older one.
        if durable.term < term.number || (durable.term == term.number && durable.vote != candidate.rawValue) {
            violate(
                .s8,
                "m\(member.index + 1) votes for \(candidate) in term \(term.number) while its disk says vote \(durable.vote) in term \(durable.term)"
            )
        }
        checkCandidateLog(candidate, in: term, against: durable.promised, by: member)
        // A member that lost its disk may have voted for itself before. That vote ended with its candidacy,
        // and no other candidate can have counted it.
        if let other = promises.votes(member.id, for: candidate, in: term),
            other != member.id || member.lostOracle?.hasVote(for: other, in: term) != true
        {
            violate(.s7, "m\(member.index + 1) votes for \(candidate) in term \(term.number) after voting for \(other)")
        }
    }

    /// S16: a member that lost entries votes for no candidate that lacks them. The end of the old log identifies them.
    private func checkCandidateLog(
        _ candidate: MemberID, in term: Term, against promised: (term: UInt64, index: UInt64),
        by member: SimulatedMember
    ) {
        let place = Int(candidate.rawValue) - 1
        guard promised.index > 0, members.indices.contains(place), members[place].facts.term == term.number,
            members[place].process?.replica.raft.facts.role == .candidate
        else { return }
        let end = (term: members[place].facts.lastTerm, index: members[place].facts.last)
        guard end < promised else { return }
        violate(
            .s16,
            "m\(member.index + 1) votes for \(candidate), whose log ends with \(end.index)/\(end.term), and promises \(promised.index)/\(promised.term)"
        )
    }

    private func recordPromiseKept(by member: SimulatedMember, towards candidate: MemberID) {
        let promised = member.oracle.durable.promised
        let place = Int(candidate.rawValue) - 1
        guard promised.index > 0, members.indices.contains(place) else { return }
        let (own, other) = (member.facts, members[place].facts)
        let end = (term: other.lastTerm, index: other.last)
        if end < promised, end >= (own.lastTerm, own.last) { world.marks.hit(.promiseKept) }
    }

    /// An acknowledgement means that the logs of the leader and the member are equal up to this entry.
    private func checkLogMatching(
        at match: LogIndex, of member: SimulatedMember, with leader: MemberID, in term: Term
    ) {
        let place = Int(leader.rawValue) - 1
        // A member in a newer term may have a different entry there by now.
        guard member.facts.term == term.number, members.indices.contains(place), members[place].facts.isLeader,
            members[place].facts.term == term.number, let leading = members[place].process,
            match >= leading.replica.raft.facts.first, let known = member.process?.term(at: match.position)
        else { return }
        if leading.term(at: match.position) != known {
            violate(
                .s8,
                "m\(member.index + 1) acknowledges entry \(match.position)/\(known), which its leader m\(place + 1) does not have"
            )
        }
    }

    private func checkAcknowledgement(of match: LogIndex, in term: Term, from member: SimulatedMember) {
        let index = match.position
        guard index > member.oracle.durable.baseIndex, index > member.oracle.snapshotIndex else { return }
        let known = member.process?.term(at: index)
        guard let stored = member.oracle.durable.term(at: index) else {
            // The same batch may have removed the entry again, for the leader of a newer term.
            guard term.number == member.facts.term else { return }
            violate(
                .s8,
                "m\(member.index + 1) acknowledges entry \(index) while its disk has \(member.oracle.durable.lastIndex)"
            )
            return
        }
        // An acknowledgement of an older term may be sent late, after the log has changed. It refers to the entry on the disk.
        if let known, known != stored, term.number == member.facts.term {
            violate(
                .s8,
                "m\(member.index + 1) acknowledges entry \(index)/\(known) while its disk has \(index)/\(stored)"
            )
        }
    }
}
