internal import Bytes
internal import Coordination
internal import Raft

/// Replicas compare their states.
///
///     leader: checkpoint entry ──► every member hashes its state there ──► reports ──► entry with all hashes
///                                                                                       └► members that differ from the majority stop serving
///
/// The results of entries are compared often, because that is cheap. The state in memory is scanned in parts.
extension ReplicaNode {
    /// Starts or completes a comparison if it is time. Only on a leader.
    mutating func keepChecking(_ effects: inout Effects) {
        guard raft.facts.isLeader, raft.mayServeReads, raft.transferTarget == nil, mode == .serving, !isDiskFull,
            options.checkpointTicks > 0
        else { return }
        if let collecting = checkpoints.collecting { return conclude(collecting, &effects) }
        guard checkpoints.requested == nil else { return }
        let isThorough = ticks - checkpoints.lastThoroughTick >= options.checkpointTicks
        let entries = appliedIndex.position - min(appliedIndex.position, checkpoints.lastIndex.position)
        guard isThorough || entries >= options.checkpointEntries else { return }
        var checkpoint = Checkpoint(round: checkpoints.round)
        if isThorough {
            checkpoint.key = checkpoints.firstKey(in: state)
            checkpoint.bytes = options.checkpointBytes
        }
        guard let sequence = proposeOwn(.checkpoint(checkpoint), &effects) else { return }
        checkpoints.requested(sequence, thorough: isThorough, at: ticks)
    }

    /// A checkpoint was applied on this member.
    mutating func began(_ checkpoint: Checkpoint, _ header: ProposalHeader?) {
        checkpoints.scrub = Indirect(StateScrub(state, checkpoint))
        guard raft.facts.isLeader, let header, header.origin == id, header.incarnationID == incarnationID,
            header.sequence == checkpoints.requested
        else { return }
        checkpoints.collect(at: appliedIndex, since: ticks)
    }

    /// Hashes the next part of the state. After the last part, reports the hash to the leader.
    mutating func scrub(_ effects: inout Effects) {
        guard var scrub = checkpoints.scrub?.value else { return }
        var budget = Self.scrubBudget
        guard let (hash, next) = scrub.advance(&budget) else {
            checkpoints.scrub = Indirect(scrub)
            return
        }
        checkpoints.scrub = nil
        let report = CheckpointReport(index: LogIndex(scrub.index), hash: hash)
        if raft.facts.isLeader {
            checkpoints.looked(to: next, at: scrub.index)
            take(report, from: id)
        } else if let leader = reachableLeader {
            effects.send.append(PeerEnvelope(to: leader, message: .checkpointReport(report)))
        }
    }

    /// Maximum bytes of the state that one step hashes.
    private static let scrubBudget = 128 << 10

    mutating func take(_ report: CheckpointReport, from member: MemberID) {
        guard raft.facts.isLeader else { return }
        checkpoints.report(report.hash, of: member, at: report.index)
    }

    /// Logs the members' hashes once all have reported, or after a timeout if a majority has.
    private mutating func conclude(_ collecting: (index: LogIndex, since: UInt64), _ effects: inout Effects) {
        let configuration = raft.configuration
        let hashes = checkpoints.hashes
        let isComplete = configuration.members.allSatisfy { hashes[$0] != nil }
        guard isComplete || ticks - collecting.since >= Self.timeoutInElections * UInt64(options.electionTicks) else {
            return
        }
        checkpoints.finish()
        let received = configuration.voters.count { hashes[$0] != nil }
        guard isComplete || 2 * received > configuration.voters.count else { return }
        var result = CheckpointResult(
            index: collecting.index.position, voters: UInt32(configuration.voters.count), values: [])
        for member in configuration.members {
            guard let hash = hashes[member] else { continue }
            let value = CheckpointResult.Value(member: member.rawValue, hash: hash)
            if configuration.voters.contains(member) {
                result.values.append(value)
            } else {
                result.others.append(value)
            }
        }
        _ = proposeOwn(.compareStates(result), &effects)
    }

    private static let timeoutInElections: UInt64 = 4

    /// Handles the result of a comparison. A member that differs from the majority gives up leadership.
    mutating func compared(_ result: CheckpointResult, _ effects: inout Effects) {
        let corrupt = result.corrupt
        guard !corrupt.isEmpty else { return }
        effects.events.append(.statesDiffer(result))
        applyAlarms(&effects)
    }

    /// A member with a corrupt state neither leads nor campaigns.
    mutating func applyAlarms(_ effects: inout Effects) {
        let isCorrupt = state.alarms.raised.contains { $0.alarm == Alarm(member: id.rawValue, kind: .corrupt) }
        allowLeading(!isCorrupt && !isSetBack && !lifecycle.isSteppingDown(at: ticks), &effects)
        if isCorrupt { giveUpLeadership(because: .corrupt, &effects) }
    }
}
