#if Mutations
    internal import Determinism
    internal import Mutations
#endif

internal import Bytes
internal import Coordination
internal import MVCC
internal import Raft

/// Applies committed entries in order, in limited amounts per step, and serves the requests that wait for them.
extension ReplicaNode {
    /// Applies entries up to the budget of one step, then serves the reads for which the state is now recent enough.
    mutating func apply(_ effects: inout Effects) {
        var budget = options.applyBudget
        while budget > 0, mode != .failed, !snapshots.isRestoring, !applying.isEmpty {
            var last: LogIndex?
            while budget > 0, let entry = applying.first {
                guard execute(entry, &budget, &effects) else { break }
                last = entry.index
                applying.removeFirst()
                retained.applied(entry)
                snapshots.applied(entry)
            }
            if let last { consensus(.applied(through: last), &effects) }
            if isApplyUnfinished { break }
        }
        // The consensus core counts a received snapshot as applied at once, but the state contains it only after it is restored.
        guard mode != .failed, !snapshots.isRestoring else { return }
        for request in reads.takeReadable(at: appliedIndex) {
            effects.results.append(RequestResult(id: request.id, result: .readable))
        }
        var isSwept = false
        if !isApplyUnfinished {
            scrub(&effects)
            isSwept = isSweepingLate || state.sweep(budget: max(Self.sweepBudget, 2 * (options.applyBudget - budget)))
            takeSnapshotIfDue(&effects)
            writeSnapshot(&effects)
            trimLog(&effects)
        }
        effects.hasMoreWork = !applying.isEmpty || !isSwept || maySnapshotGoOn() || checkpoints.scrub != nil
    }

    /// Whether a watcher has not received all events up to the compacted revision yet. Their versions must not be removed.
    private var isSweepingLate: Bool {
        let compacted = max(state.view.compacted, state.view.changesFloor(ofKeysLike: SystemKeyspace.prefix))
        let isLate = watchedFrom.map { $0 <= compacted } ?? false
        #if Mutations
            if isLate, hasMutation(.sweepsUndeliveredVersions) { return false }
        #endif
        return isLate
    }

    /// How many old versions one step removes after a compaction. A step that has applied much removes more, so that the sweep keeps up.
    private static let sweepBudget = 2_000

    /// Applies one entry or a part of it. Returns false while the entry is unfinished.
    private mutating func execute(_ entry: Entry, _ budget: inout Int, _ effects: inout Effects) -> Bool {
        budget -= 1
        let (index, term, stamp) = (entry.index.position, entry.term.number, time(of: entry))
        switch entry.kind {
        case .command: break
        case .noOperation:
            state.skip(index: index, term: term, stamp: stamp)
            return true
        case .configuration:
            guard let decoded = ConfigurationEntry(decoding: entry.payload) else {
                unreachable("the consensus core appends only configurations that it understands")
            }
            let members = decoded.configuration.members.map(\.rawValue)
            state.configure(index: index, term: term, stamp: stamp, memberIDs: members)
            respond(decoded, &effects)
            incarnations = incarnations.filter { decoded.configuration.contains($0.key) }
            earliestIncarnations = earliestIncarnations.filter { decoded.configuration.contains($0.key) }
            return true
        }
        let progress: ApplyProgress
        let command = entry.payload.dropFirst(ProposalHeader.byteCount)
        if isApplyUnfinished {
            progress = state.continueApply(budget: &budget)
        } else if let failure = options.commandSet.decodingError(of: command) {
            progress = .unknownCommand(failure)
        } else {
            progress = state.apply(index: index, term: term, stamp: stamp, payload: command, budget: &budget)
        }
        switch progress {
        case .unfinished:
            isApplyUnfinished = true
            budget = 0
            return false
        case .unknownCommand(let failure):
            fail(.commandNotUnderstood(entry.index, failure), &effects)
            budget = 0
            return false
        case .done(let outcome):
            isApplyUnfinished = false
            if case .success(let result) = outcome.result { follow(result, of: entry, &effects) }
            let results = effects.results.count
            respond(entry, outcome, &effects)
            if mode == .failed { budget = 0 }
            // Such a result keeps this state until its owner has it, and later entries would copy what they change.
            if effects.results.count > results, case .success(let result) = outcome.result, result.readSize.hasDeferred
            {
                budget = 0
            }
            return true
        }
    }

    /// The cluster time of the entry: its leader's stamp, not the time of this member's clock.
    private func time(of entry: Entry) -> UInt64 {
        #if Mutations
            if hasMutation(.appliesWithLocalClock) { return now.nanoseconds }
            if MutationChoice.mutation == .expiresLeasesByLocalClock, Self.isExpiry(entry),
                hasMutation(.expiresLeasesByLocalClock)
            {
                return clock.reading(at: now).nanoseconds
            }
        #endif
        return entry.stamp.nanoseconds
    }

    #if Mutations
        private static func isExpiry(_ entry: Entry) -> Bool {
            guard case .success(.expireLeases) = Command.decode(entry.payload.dropFirst(ProposalHeader.byteCount))
            else { return false }
            return true
        }
    #endif

    /// Handles results that affect the member itself.
    @inline(__always)
    private mutating func follow(_ response: CommandResult, of entry: Entry, _ effects: inout Effects) {
        switch response {
        case .checkpoint(let checkpoint): began(checkpoint, ProposalHeader(frontOf: entry.payload))
        case .compareStates(let result): compared(result, &effects)
        case .raiseFeatureLevel: applyFeatureLevel(&effects)
        case .pledgeVote: pledgesApplied(through: entry.index)
        default: break
        }
    }

    private mutating func respond(_ entry: Entry, _ outcome: Outcome, _ effects: inout Effects) {
        guard let header = ProposalHeader(frontOf: entry.payload), header.origin == id,
            header.incarnationID == incarnationID
        else { return }
        if leaseWatch.isUnderway { leaseWatch.applied(header.sequence) }
        guard let waiter = waiters.remove(header.sequence) else { return }
        effects.results.append(RequestResult(id: waiter.id, result: .applied(outcome)))
    }

    /// Drops applied entries from memory that only a member far behind would need. Such a member gets a snapshot instead.
    private mutating func trimLog(_ effects: inout Effects) {
        // Without a leader, a member that has lost entries can get them only from the logs of other members.
        guard retained.isOverfull, raft.facts.leader != nil, repair == nil,
            let through = retained.trim(notBeyond: trimCeiling)
        else { return }
        consensus(.compact(through: through), &effects)
    }

    /// The highest index that may be dropped. Entries that members need to catch up stay in memory up to a limit.
    /// Without them, a member would need one snapshot after another while there are writes.
    @inline(__always)
    private var trimCeiling: LogIndex {
        guard raft.facts.isLeader, retained.bytes < options.retainedStretch * options.retainedBytesMax else {
            return raft.appliedIndex
        }
        var ceiling = raft.appliedIndex
        if snapshots.isWanted, let writing = snapshots.writing { ceiling = min(ceiling, writing.value.metadata.index) }
        for status in raft.memberStatuses where status.member != id && isMoving(status.member) {
            switch status.flow {
            case .snapshot(let index, offset: _): ceiling = min(ceiling, index)
            case .replicate, .probe: ceiling = min(ceiling, status.match)
            }
        }
        return ceiling
    }

    /// Whether a member made progress within two election timeouts.
    @inline(__always)
    func isMoving(_ member: MemberID) -> Bool {
        followers.isMoving(member, at: ticks, timeLimit: 2 * UInt64(options.electionTicks))
    }
}
