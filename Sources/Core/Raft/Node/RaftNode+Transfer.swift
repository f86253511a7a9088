internal import Bytes

/// Leadership transfer: §3.10.
extension RaftNode {
    /// Starts a transfer. Ignored unless this member is the leader and the target is another voter.
    mutating func transferLeadership(to requested: MemberID?) {
        guard state.isLeader, let target = requested ?? successor, target != id,
            configuration.voters.contains(target), state.leadership.transfer?.target != target
        else { return }
        state.leadership.transfer = LeaderState.Transfer(target: target)
    }

    /// The best target for a transfer.
    var successor: MemberID? {
        succession.successor.flatMap { $0 != id && configuration.voters.contains($0) ? $0 : nil } ?? mostUpToDateVoter
    }

    /// A voter of the incoming half: recently active ones first, then the one with the longest log.
    private var mostUpToDateVoter: MemberID? {
        guard case .leader(let leadership) = state else { return nil }
        var best: Int?
        for slot in leadership.value.progress.indices {
            let progress = leadership.value.progress[slot]
            guard progress.member != id, progress.isIncomingVoter else { continue }
            guard let other = best else {
                best = slot
                continue
            }
            let rank = (progress.isActive ? 1 : 0, progress.match.position)
            let otherRank = (
                leadership.value.progress[other].isActive ? 1 : 0, leadership.value.progress[other].match.position
            )
            if rank > otherRank { best = slot }
        }
        return best.map { leadership.value.progress[$0].member }
    }

    /// Asks the target to campaign once it has the whole log.
    mutating func promptTransferTarget(_ effects: inout Effects) {
        guard case .leader(let leadership) = state, let transfer = leadership.value.transfer, !transfer.isRequested,
            let slot = leadership.value.slot(of: transfer.target),
            leadership.value.progress[slot].match == log.lastIndex
        else { return }
        state.leadership.transfer?.isRequested = true
        state.leadership.isLeaseSurrendered = true
        requestCampaign(transfer.target, &effects)
    }

    /// Aborts the transfer if the target has not taken over within an election timeout. The leader then accepts proposals again.
    mutating func tickTransfer() {
        guard state.leadership.transfer != nil else { return }
        state.leadership.transfer?.ticks += 1
        if let ticks = state.leadership.transfer?.ticks, ticks >= options.electionTicks {
            state.leadership.transfer = nil
        }
    }

    /// The leader asks this member to take over. The election skips the pre-vote, and the other members ignore their stickiness.
    mutating func timeoutNow(from sender: MemberID, _ effects: inout Effects) {
        guard case .follower(let leader) = state, leader == nil || leader == sender, mayCampaign else {
            return
        }
        startElection(isTransfer: true, &effects)
    }

    /// Sends the request without waiting for the disk. It contains no promise, and a leader with a full or slow disk must be able to send it.
    func requestCampaign(_ member: MemberID, _ effects: inout Effects) {
        effects.send.append(Envelope(to: member, message: Message(term: term, body: .timeoutNow(stamp: now))))
    }
}
