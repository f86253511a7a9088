public import Raft

/// One member of a minimal Raft: the state of dissertation figure 3.1 and its actions, each with its precondition.
///
/// It has no windows, hints, time or disk: votes are a set, acknowledgements a table, and one message may carry a whole log.
/// ``follow(_:from:to:sent:)`` checks a real step by finding the actions that it consists of.
public struct ReferenceMember: Hashable, Sendable {
    public enum Part: Hashable, Sendable {
        case follower
        case candidate
        case leader

        /// A pre-vote promises nothing, so a pre-candidate is still a follower.
        init(_ role: Role) {
            switch role {
            case .follower, .preCandidate: self = .follower
            case .candidate: self = .candidate
            case .leader: self = .leader
            }
        }
    }

    public let id: MemberID
    public internal(set) var term: Term
    public internal(set) var vote: MemberID?
    public internal(set) var part = Part.follower
    public internal(set) var log: ReferenceLog
    public internal(set) var commit: LogIndex
    /// Where the log ended before the disk lost entries. Set until the log ends there again.
    public internal(set) var promised: LogEnd?
    /// Members that voted for this member in its term.
    var votes: Set<MemberID> = []
    /// The last index that each member has acknowledged in this member's term.
    var matches: [MemberID: LogIndex] = [:]

    /// Creates a member from these facts only: one that starts and has lost its volatile state.
    public init(id: MemberID, facts: MemberFacts) {
        self.id = id
        term = facts.term
        vote = facts.vote
        part = Part(facts.role)
        log = facts.log
        commit = facts.commit
        promised = facts.promised
    }

    // MARK: Terms and votes

    mutating func adopt(_ newTerm: Term) throws(SpecificationViolation) {
        guard newTerm > term else { throw SpecificationViolation("a term is adopted that is not higher") }
        term = newTerm
        vote = nil
        part = .follower
        votes = []
        matches = [:]
    }

    mutating func timeOut() throws(SpecificationViolation) {
        guard part != .leader else { throw SpecificationViolation("a leader campaigns") }
        guard promised == nil else {
            throw SpecificationViolation("a member campaigns without entries that it acknowledged")
        }
        term = term.next
        vote = id
        part = .candidate
        votes = [id]
        matches = [:]
    }

    /// Votes for itself without a campaign, so that no candidate gets the vote.
    mutating func abstain(through past: Term) throws(SpecificationViolation) {
        guard past >= term else { return }
        if past > term { try adopt(past) }
        if vote == nil { vote = id }
    }

    mutating func grant(to candidate: MemberID, lastIndex: LogIndex, lastTerm: Term) throws(SpecificationViolation) {
        guard vote == nil || vote == candidate else { throw SpecificationViolation("a second vote in one term") }
        guard LogEnd(lastTerm, lastIndex) >= voteEnd else {
            throw SpecificationViolation("a vote for a log that is behind")
        }
        vote = candidate
    }

    mutating func becomeLeader(in configuration: Configuration) throws(SpecificationViolation) {
        guard part == .candidate else { throw SpecificationViolation("a leader that was no candidate") }
        guard configuration.isMajority(votes) else {
            throw SpecificationViolation("a leader without the votes of a majority")
        }
        part = .leader
        matches = [:]
    }

    // MARK: Log and commit

    mutating func append() throws(SpecificationViolation) {
        guard part == .leader else { throw SpecificationViolation("an entry is made by a member that does not lead") }
        log.append(term)
    }

    /// The receiver's part of AppendEntries. Nil if the logs do not match at the previous entry; otherwise the last index known to match.
    mutating func accept(_ append: Message.Append) throws(SpecificationViolation) -> LogIndex? {
        // Compacted entries are committed, and the same in every leader's log.
        if append.previousIndex >= log.base {
            guard log.term(at: append.previousIndex) == append.previousTerm else { return nil }
        }
        for entry in append.entries where entry.index > log.base && log.term(at: entry.index) != entry.term {
            guard entry.index > commit else { throw SpecificationViolation("a committed entry is replaced") }
            log.truncate(from: entry.index)
            log.append(entry.term)
        }
        return LogIndex(append.previousIndex.position + UInt64(append.entries.count))
    }

    mutating func acknowledged(by member: MemberID, through index: LogIndex) {
        guard part == .leader, index <= log.lastIndex else { return }
        matches[member] = max(matches[member] ?? .zero, index)
    }

    mutating func advanceCommit(
        to index: LogIndex, in configuration: Configuration, ownDurable: LogIndex
    ) throws(SpecificationViolation) {
        guard part == .leader else {
            throw SpecificationViolation("a commit is decided by a member that does not lead")
        }
        guard log.term(at: index) == term else {
            throw SpecificationViolation("an entry of an older term is committed by counting")
        }
        var holders = Set(matches.filter { $0.value >= index }.map(\.key))
        if ownDurable >= index { holders.insert(id) } else { holders.remove(id) }
        guard configuration.isMajority(holders) else { throw SpecificationViolation("a commit without a majority") }
        commit = index
    }

    /// A follower learns that entries are committed. `agreed` is the last index at which its log is known to equal the leader's.
    mutating func learnCommit(_ index: LogIndex, leaderCommit: LogIndex, agreed: LogIndex)
        throws(SpecificationViolation)
    {
        guard index <= max(commit, min(leaderCommit, agreed)) else {
            throw SpecificationViolation("a follower commits more than its leader says, or than it shares with it")
        }
        commit = index
    }
}

extension Configuration {
    /// Whether the members include a majority of the voters; in a joint configuration, of both halves.
    func isMajority(_ members: Set<MemberID>) -> Bool {
        func holds(_ voters: [MemberID]) -> Bool {
            2 * voters.count(where: members.contains) > voters.count
        }
        return holds(voters) && (outgoing.isEmpty || holds(outgoing))
    }
}

/// Rules for a member whose disk lost entries that it had acknowledged. The end of the old log stays promised until the log ends there again.
///
/// The dissertation does not cover such a member; the page of `Raft` explains these rules.
extension ReferenceMember {
    /// The minimum end of a candidate's log to get this member's vote: where this member's log would end if nothing had been lost.
    var voteEnd: LogEnd { max(log.end, promised ?? log.end) }

    /// Restores the lost entries: all entries between the log and the promised end, and no others.
    mutating func recall(_ run: EntryRun) throws(SpecificationViolation) {
        guard run.end == promised else { throw SpecificationViolation("entries are recalled that were not promised") }
        guard isOfLog(run) else { throw SpecificationViolation("entries are recalled that do not fit the log") }
        for entry in run.entries where entry.index > log.lastIndex {
            guard entry.index == log.lastIndex.next, entry.term >= log.lastTerm else {
                throw SpecificationViolation("entries are recalled that do not follow each other")
            }
            log.append(entry.term)
        }
    }

    /// Applies what another member knows about this member and its own disk has lost. It is always safe to cast no more votes in a term, and to
    /// reject candidates that lack an entry. But a leader must not continue without entries that it acknowledged.
    mutating func compare(with known: LastKnownState, _ after: MemberFacts) throws(SpecificationViolation) {
        if after.term > term || after.vote != vote { try abstain(through: max(known.acknowledgedIn, known.votedIn)) }
        guard let next = after.promised, next != promised else { return }
        guard next == known.acknowledged, next > voteEnd else {
            throw SpecificationViolation("a promise is made of what is there")
        }
        guard Part(after.role) == .follower else {
            throw SpecificationViolation("a member leads without entries that it acknowledged")
        }
        part = .follower
        promised = next
    }

    /// Ends a promise. This is allowed if the durable log has reached or passed the promised end, or if a leader has replaced the promised
    /// entries: a log that had lost nothing would have been truncated there.
    mutating func endPromise(_ input: Input, durable: LogIndex) throws(SpecificationViolation) {
        guard let promised else { throw SpecificationViolation("a promise is ended that was not given") }
        let durableEnd = LogEnd(log.term(at: durable) ?? .zero, durable)
        let isKept = durableEnd >= promised || min(commit, durable) >= promised.index
        guard isKept || isReplaced(promised, input) else { throw SpecificationViolation("a promise is forgotten") }
        self.promised = nil
    }

    private func isReplaced(_ promised: LogEnd, _ input: Input) -> Bool {
        guard case .recoveredEntries(let run) = input else { return false }
        return run.end == promised && run.previous.index <= log.lastIndex && !isOfLog(run)
    }

    /// Whether the entries connect to the log and agree with it where they overlap. Compacted entries are the same everywhere.
    private func isOfLog(_ run: EntryRun) -> Bool {
        let names = [run.previous] + run.entries.map { LogEnd($0.term, $0.index) }
        return run.previous.index <= log.lastIndex
            && names.allSatisfy { name in
                name.index < log.base || name.index > log.lastIndex || log.term(at: name.index) == name.term
            }
    }
}
