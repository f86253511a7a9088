internal import Bytes
internal import Coordination
internal import Raft
internal import Storage

/// Requests that members forward to the leader, and the leader's rejections.
extension ReplicaNode {
    /// Appends the requests that the member has not forwarded before in this term.
    ///
    /// A forward for another term is ignored, not rejected: this member cannot know whether it appended the requests then, and after a rejection the
    /// origin would send them again. Rejected requests are remembered like appended ones, so a forward that the network duplicates has no effect.
    mutating func take(_ forward: Forward, from sender: MemberID, _ effects: inout Effects) {
        guard raft.facts.isLeader, raft.term == forward.term else { return }
        var proposals: [Proposal] = []
        var sequences: [UInt64] = []
        var last = leadership?.lastForwarded(by: sender)
        for payload in forward.payloads {
            guard let header = ProposalHeader(frontOf: payload), header.origin == sender, isExecutable(payload) else {
                return
            }
            if let last, !last.precedes(header) { continue }
            last = ForwardedSequence(incarnationID: header.incarnationID, sequence: header.sequence)
            proposals.append(Proposal(id: ProposalID(header.sequence), payload: payload))
            sequences.append(header.sequence)
        }
        guard !proposals.isEmpty, let last else { return }
        leadership?.recordForwarded(last, by: sender, in: forward.term)
        var isTaken = false
        if mode == .serving, !isDiskFull, !holdsWrites {
            keepTimeOfDay(beforeWrites: true, &effects)
            let wanted = stepCore(.propose(proposals), &effects)
            isTaken = wanted.dropped.isEmpty
            invariant(isTaken || wanted.accepted.isEmpty, "no part of a rejected forward was appended")
            carryOut(wanted, &effects)
            // The forward may be the rise to the floor, and the time of day precedes the first request of a client.
            if isBelowFloor { keepTimeOfDay(&effects) }
        }
        if !isTaken {
            let rejection = ForwardError(term: forward.term, incarnationID: last.incarnationID, sequences: sequences)
            effects.send.append(PeerEnvelope(to: sender, message: .forwardRejection(rejection)))
        }
    }

    /// Forwards a command of this member's own to the leader. The command must be allowed by `mayLog(_:)`. There is no response:
    /// the caller checks the state and retries.
    mutating func forwardOwn(_ command: Command, to leader: MemberID, _ effects: inout Effects) {
        let header = nextHeader()
        forward([header.payload(with: command.encode())], to: leader, &effects)
    }

    /// Whether the log can store the entry and the state machine can decode it. An undecodable entry would stop every member, at every start.
    func isExecutable(_ payload: [UInt8]) -> Bool {
        guard payload.count <= storage.options.payloadBytesMax else { return false }
        let commands = EntryCommands(payload.dropFirst(ProposalHeader.byteCount))
        return commands.allSatisfy { Command.isDecodable($0) && (commands.count == 1 || CommandBatch.mayContain($0)) }
    }

    /// Holds the requests that the leader did not append, so that they are handed over again.
    mutating func take(_ rejection: ForwardError, from sender: MemberID, _ effects: inout Effects) {
        guard rejection.incarnationID == incarnationID else { return }
        hold(pending.takeBack(rejection, from: sender), &effects)
    }
}
