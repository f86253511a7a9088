public import Raft

/// Refinement: finds the actions of the reference member that make up a step of the real member. Throws if there are none.
extension ReferenceMember {
    /// Follows the real member from `before` to `after` with allowed actions only, or throws an error that names the violated rule.
    ///
    /// A step may consist of several actions: a vote arrives, and its receiver becomes leader and appends its first entry. No action at all is
    /// always allowed, because any message may be lost.
    public mutating func follow(
        _ input: Input, from before: MemberFacts, to after: MemberFacts, sent: [Envelope]
    ) throws(SpecificationViolation) {
        let hadLed = part == .leader ? term : nil
        let hadPromised = promised != nil
        if case .received(let message, let sender) = input { try recordContact(message, from: sender, after) }
        if case .abstain(let past) = input { try abstain(through: past) }
        if case .snapshotReceived(let metadata) = input { try install(metadata, after) }
        if case .recoveredEntries(let run) = input, after.log != log { try recall(run) }
        if case .lastKnownState(let known) = input { try compare(with: known, after) }
        if after.term > term { try timeOut() }
        if after.role == .leader, part != .leader { try becomeLeader(in: before.configuration) }
        try decide(before, after)
        if part == .leader { try reconfigure(before, after) }
        if after.log.base > log.base {
            guard after.log.base <= commit else { throw SpecificationViolation("what is not committed is compacted") }
            log.compact(through: after.log.base)
        }
        // A member may step down at any time.
        if Part(after.role) == .follower { part = .follower }
        if promised != nil, after.promised == nil { try endPromise(input, durable: after.durable) }
        try compare(after)
        for envelope in sent { try check(envelope, hadLed: hadLed, hadPromised: hadPromised) }
    }

    /// The leader's actions: it commits entries and appends new ones. A new configuration is in force as soon as it is appended.
    private mutating func decide(_ before: MemberFacts, _ after: MemberFacts) throws(SpecificationViolation) {
        guard part == .leader else { return }
        let isDecided = after.commit <= commit
        if !isDecided, log.lastIndex >= after.commit {
            let attempt = Result { () throws(SpecificationViolation) in
                var attempt = self
                try attempt.advanceCommit(to: after.commit, in: before.configuration, ownDurable: after.durable)
                return attempt
            }
            if case .success(let decided) = attempt { self = decided }
        }
        while log.lastIndex < after.log.lastIndex { try append() }
        if commit < after.commit {
            try advanceCommit(to: after.commit, in: after.configuration, ownDurable: after.durable)
        }
    }

    /// Only one change at a time, and the first one of a term only after an entry of the term is committed (Ongaro, raft-dev, July 2015).
    /// The end of a joint configuration is part of its change.
    private func reconfigure(_ before: MemberFacts, _ after: MemberFacts) throws(SpecificationViolation) {
        guard after.configurationIndex > before.configurationIndex else { return }
        guard before.configurationIndex <= commit else {
            throw SpecificationViolation("the membership is changed while a change is under way")
        }
        guard before.configuration.isJoint || log.term(at: commit) == term else {
            throw SpecificationViolation("the membership is changed before an entry of the leader's term is committed")
        }
    }

    private mutating func recordContact(_ message: Message, from sender: MemberID, _ after: MemberFacts)
        throws(SpecificationViolation)
    {
        if case .preVote = message.body { return }
        if message.term > term, after.term >= message.term { try adopt(message.term) }
        guard message.term <= term || message.body.mayBeIgnored else {
            throw SpecificationViolation("a newer term is ignored")
        }
        guard message.term == term else { return }
        guard part == .leader || !message.body.isOfLeader || after.role == .follower else {
            throw SpecificationViolation("the leader of the term is not followed")
        }
        switch message.body {
        case .requestVote(let lastIndex, let lastTerm, _):
            guard after.term == term, after.vote == sender, vote != sender else { return }
            try grant(to: sender, lastIndex: lastIndex, lastTerm: lastTerm)
        case .voteReply(granted: true):
            if part == .candidate { votes.insert(sender) }
        case .append(let append):
            guard part != .leader else { return }
            try accept(append, after)
        case .heartbeat(let commit, _, _):
            guard part != .leader else { return }
            try learnCommit(after.commit, leaderCommit: commit, agreed: log.lastIndex)
        case .installSnapshot(let chunk, _):
            guard part != .leader else { return }
            try learn(chunk.metadata, after)
        case .appendAccepted(let match): acknowledged(by: sender, through: match)
        case .preVote, .preVoteReply, .voteReply(granted: false), .appendRejected, .heartbeatReply, .snapshotReply,
            .timeoutNow, .readRequest, .readReply, .logLost:
            break
        }
    }

    private mutating func accept(_ append: Message.Append, _ after: MemberFacts) throws(SpecificationViolation) {
        guard after.log != log || after.commit > commit else { return }
        guard let agreed = try accept(append) else { return }
        try learnCommit(after.commit, leaderCommit: append.commit, agreed: agreed)
    }

    /// The log contains the entries that the snapshot covers, so they are committed.
    private mutating func learn(_ metadata: SnapshotMetadata, _ after: MemberFacts) throws(SpecificationViolation) {
        let agreed = log.term(at: metadata.index) == metadata.term ? metadata.index : commit
        try learnCommit(after.commit, leaderCommit: metadata.index, agreed: agreed)
    }

    private mutating func install(_ metadata: SnapshotMetadata, _ after: MemberFacts) throws(SpecificationViolation) {
        guard after.log.base == metadata.index, log.base != metadata.index else { return try learn(metadata, after) }
        guard metadata.index > commit else {
            throw SpecificationViolation("a snapshot takes the place of what is committed")
        }
        log = ReferenceLog(base: metadata.index, baseTerm: metadata.term)
        commit = metadata.index
    }

    private func compare(_ after: MemberFacts) throws(SpecificationViolation) {
        guard term == after.term else { throw SpecificationViolation("the term goes back") }
        guard vote == after.vote else { throw SpecificationViolation("the vote changes without a reason") }
        guard part == Part(after.role) else { throw SpecificationViolation("the role changes without a reason") }
        guard log == after.log else { throw SpecificationViolation("the log changes without a reason") }
        guard commit == after.commit else { throw SpecificationViolation("the commit index changes without a reason") }
        guard promised == after.promised else { throw SpecificationViolation("the promise changes without a reason") }
    }

    // MARK: Sent messages

    /// Checks that a message is correct at the moment when it is created.
    private func check(_ envelope: Envelope, hadLed: Term?, hadPromised: Bool) throws(SpecificationViolation) {
        let message = envelope.message
        guard message.term == term else { throw SpecificationViolation("a message of another term") }
        let leads = part == .leader || hadLed == term
        switch message.body {
        case .requestVote(let lastIndex, let lastTerm, _):
            guard part == .candidate, lastIndex == log.lastIndex, lastTerm == log.lastTerm else {
                throw SpecificationViolation("a request for votes that is not so")
            }
        case .voteReply(granted: true):
            guard vote == envelope.to else { throw SpecificationViolation("a vote is reported that was not given") }
        case .append(let append):
            guard leads, isOfLog(append) else {
                throw SpecificationViolation("an append that is not of the sender's log")
            }
            guard append.commit <= commit else {
                throw SpecificationViolation("a commit index is reported that is not so")
            }
        case .heartbeat(let reported, _, _):
            guard leads, reported <= min(commit, matches[envelope.to] ?? .zero) else {
                throw SpecificationViolation("a heartbeat names more than its receiver shares with the leader")
            }
        case .appendAccepted(let match):
            guard part != .leader, match <= log.lastIndex else {
                throw SpecificationViolation("an acknowledgement of what is not there")
            }
        case .installSnapshot(let chunk, _):
            guard leads, chunk.metadata.index <= commit else {
                throw SpecificationViolation("a snapshot of what is not committed")
            }
        case .logLost(let end):
            guard hadPromised, end == log.end else { throw SpecificationViolation("a loss is reported that is not so") }
        case .preVote, .preVoteReply, .voteReply(granted: false), .appendRejected, .heartbeatReply, .snapshotReply,
            .timeoutNow, .readRequest, .readReply:
            break
        }
    }

    private func isOfLog(_ append: Message.Append) -> Bool {
        log.term(at: append.previousIndex) == append.previousTerm
            && append.entries.allSatisfy { log.term(at: $0.index) == $0.term }
    }
}

extension Message.Body {
    /// Whether only the leader of a term sends this message.
    fileprivate var isOfLeader: Bool {
        switch self {
        case .append, .heartbeat, .installSnapshot: true
        case .preVote, .preVoteReply, .requestVote, .voteReply, .appendAccepted, .appendRejected, .heartbeatReply,
            .snapshotReply, .timeoutNow, .readRequest, .readReply, .logLost:
            false
        }
    }

    /// Whether a member may ignore the message's term: a member that is in contact with a leader ignores candidates (§4.2.3), and the sender of a
    /// pre-vote request has not started the term that it names.
    fileprivate var mayBeIgnored: Bool {
        switch self {
        case .preVote, .requestVote: true
        case .preVoteReply, .voteReply, .append, .appendAccepted, .appendRejected, .heartbeat, .heartbeatReply,
            .installSnapshot, .snapshotReply, .timeoutNow, .readRequest, .readReply, .logLost:
            false
        }
    }
}
