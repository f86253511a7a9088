internal import Raft

/// All votes that members sent, over all incarnations (S7), and the leader of each term (S1).
struct PromiseOracle {
    private struct Vote: Hashable {
        var member: MemberID
        var term: Term
    }

    private var votes: [Vote: MemberID] = [:]
    private var leaders: [Term: MemberID] = [:]
    /// For each member ID, the highest term in any message that relies on the member's disk. An array, because each message needs it.
    private var terms = [Term](repeating: .zero, count: RunOptions.membersMax + 1)

    /// Records a vote. Returns the candidate that the member voted for earlier in this term, if that was another one.
    mutating func votes(_ member: MemberID, for candidate: MemberID, in term: Term) -> MemberID? {
        let vote = Vote(member: member, term: term)
        if let earlier = votes[vote] { return earlier == candidate ? nil : earlier }
        votes[vote] = candidate
        return nil
    }

    /// Records the leader of a term. Returns the earlier leader of this term, if that was another member.
    mutating func leads(_ member: MemberID, _ term: Term) -> MemberID? {
        if let earlier = leaders[term] { return earlier == member ? nil : earlier }
        leaders[term] = member
        return nil
    }

    /// Records that a member sent a message in a term.
    mutating func recordMessage(_ member: MemberID, in term: Term) {
        let place = Int(member.rawValue)
        if terms[place] < term { terms[place] = term }
    }

    /// The highest term in which a member has sent a message, in any incarnation.
    func highestTerm(of member: MemberID) -> Term { terms[Int(member.rawValue)] }

    /// Number of terms that had a leader.
    var elections: Int { leaders.count }
}
