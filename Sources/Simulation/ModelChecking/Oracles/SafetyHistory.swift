internal import Raft

/// What the cluster as a whole has decided: leaders, votes and committed entries. It is stored outside the members, as part of the state.
struct SafetyHistory: Hashable, Sendable {
    struct Item: Hashable, Sendable {
        /// The node in the log tree: identifies the entry and everything before it.
        var node: UInt32
        /// The term of the leader that committed it first.
        var term: Term
        /// The configuration whose majority committed it.
        var configuration: Configuration
    }

    /// A vote that the voter has sent to any member.
    private struct Vote: Hashable {
        var term: Term
        var voter: MemberID
        var candidate: MemberID
    }

    private struct Leader: Hashable {
        var term: Term
        var member: MemberID
    }

    /// Sorted by term.
    private var leaders: [Leader] = []
    /// Sorted by term and voter.
    private var votes: [Vote] = []
    /// Sorted by index, from 1.
    private(set) var committed: [Item] = []

    /// S1: records the leader of a term. Returns the leader recorded before, if that was another member.
    mutating func note(leader: MemberID, of term: Term) -> MemberID? {
        let place = leaders.firstIndex { $0.term >= term } ?? leaders.count
        if place < leaders.count, leaders[place].term == term {
            return leaders[place].member == leader ? nil : leaders[place].member
        }
        leaders.insert(Leader(term: term, member: leader), at: place)
        return nil
    }

    /// S7: records a vote. Returns the candidate that the voter chose before in this term, if that was another one.
    mutating func note(vote candidate: MemberID, of voter: MemberID, in term: Term) -> MemberID? {
        let place = votes.firstIndex { ($0.term, $0.voter) >= (term, voter) } ?? votes.count
        if place < votes.count, votes[place].term == term, votes[place].voter == voter {
            return votes[place].candidate == candidate ? nil : votes[place].candidate
        }
        votes.insert(Vote(term: term, voter: voter, candidate: candidate), at: place)
        return nil
    }

    /// Removes the votes and leaders of terms that every member has durably left: no member can vote or lead in them again.
    mutating func forget(before term: Term) {
        votes.removeAll { $0.term < term }
        leaders.removeAll { $0.term < term }
    }

    mutating func commit(_ item: Item) { committed.append(item) }
}
