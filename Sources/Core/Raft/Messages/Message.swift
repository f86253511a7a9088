/// A message between members. `term` is the sender's current term.
public struct Message: Hashable, Sendable {
    public var term: Term
    public var body: Body

    public init(term: Term, body: Body) {
        self.term = term
        self.body = body
    }

    public enum Body: Hashable, Sendable {
        /// Asks whether the recipient would vote for the sender in the sender's next term. Dissertation §9.6.
        case preVote(lastIndex: LogIndex, lastTerm: Term)
        /// `campaign` is the term that the pre-vote request was about.
        case preVoteReply(granted: Bool, campaign: Term)
        /// Dissertation figure 3.1, RequestVote. `isTransfer`: the leader requested this election (§4.2.3).
        case requestVote(lastIndex: LogIndex, lastTerm: Term, isTransfer: Bool)
        case voteReply(granted: Bool)
        /// Dissertation figure 3.1, AppendEntries.
        case append(Append)
        /// All entries up to `match` are durable on the sender and equal to the leader's log.
        case appendAccepted(match: LogIndex)
        case appendRejected(Rejection)
        /// Prevents elections, carries the commit index, and confirms reads (§6.4). Round 0 needs no response.
        case heartbeat(commit: LogIndex, stamp: ClusterTime, round: UInt64)
        /// With round 0 also the response to a leader of an older term, which then steps down.
        case heartbeatReply(round: UInt64)
        /// Dissertation figure 5.3, InstallSnapshot.
        case installSnapshot(SnapshotChunk, stamp: ClusterTime)
        /// The follower requests the snapshot of `index` and `snapshotTerm` from `offset` on.
        case snapshotReply(index: LogIndex, snapshotTerm: Term, offset: UInt64)
        /// Asks the recipient to start an election at once. Dissertation §3.10.
        case timeoutNow(stamp: ClusterTime)
        /// A follower requests the index at which these reads are linearizable.
        case readRequest([ReadID])
        /// The response to a read request, with the same batch. Without an index the leader did not accept the reads.
        case readReply([ReadID], index: LogIndex?)
        /// The sender's disk has lost entries that it had acknowledged. `end` is the last entry that it still has.
        case logLost(end: LogEnd)
    }

    /// Entries that follow the one at `previousIndex`.
    public struct Append: Hashable, Sendable {
        public var previousIndex: LogIndex
        public var previousTerm: Term
        /// The leader's commit index.
        public var commit: LogIndex
        /// The leader's cluster time when it sent this.
        public var stamp: ClusterTime
        public var entries: [Entry]

        public init(
            previousIndex: LogIndex, previousTerm: Term, commit: LogIndex, stamp: ClusterTime, entries: [Entry]
        ) {
            self.previousIndex = previousIndex
            self.previousTerm = previousTerm
            self.commit = commit
            self.stamp = stamp
            self.entries = entries
        }
    }

    /// The follower's log has no entry at `previousIndex`, or one of another term. The logs may agree at `hintIndex` or before.
    public struct Rejection: Hashable, Sendable {
        public var previousIndex: LogIndex
        public var hintIndex: LogIndex
        public var hintTerm: Term

        public init(previousIndex: LogIndex, hintIndex: LogIndex, hintTerm: Term) {
            self.previousIndex = previousIndex
            self.hintIndex = hintIndex
            self.hintTerm = hintTerm
        }
    }

    /// The leader's cluster time; nil if the message does not carry it.
    public var leaderStamp: ClusterTime? {
        switch body {
        case .append(let append): append.stamp
        case .heartbeat(_, let stamp, _): stamp
        case .installSnapshot(_, let stamp): stamp
        case .timeoutNow(let stamp): stamp
        case .preVote, .preVoteReply, .requestVote, .voteReply, .appendAccepted, .appendRejected, .heartbeatReply,
            .snapshotReply, .readRequest, .readReply, .logLost:
            nil
        }
    }
}

extension Message {
    /// The first byte of every message. A member ignores messages of other versions.
    static let version: UInt8 = 1

    /// The second byte, which identifies the body. Values are never reused.
    enum Tag: UInt8 {
        case preVote = 1
        case preVoteReply = 2
        case requestVote = 3
        case voteReply = 4
        case append = 5
        case appendAccepted = 6
        case appendRejected = 7
        case heartbeat = 8
        case heartbeatReply = 9
        case installSnapshot = 10
        case snapshotReply = 11
        case timeoutNow = 12
        case readRequest = 13
        case readReply = 14
        case logLost = 15
    }
}
