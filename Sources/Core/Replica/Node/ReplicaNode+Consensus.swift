internal import Bytes
internal import Coordination
internal import Determinism
internal import Raft
internal import Storage

/// Passes inputs to the consensus core and carries out its effects.
extension ReplicaNode {
    /// Steps the core and carries out its effects.
    mutating func consensus(_ input: Raft.Input, _ effects: inout Effects) {
        let wanted = stepCore(input, &effects)
        carryOut(wanted, &effects)
    }

    /// Steps the core and keeps the leadership and its lease up to date. The caller must carry out the returned effects.
    mutating func stepCore(_ input: Raft.Input, _ effects: inout Effects) -> Raft.Effects {
        reportLease()
        let wanted = stepRaft(input, &effects)
        if let change = wanted.leadership {
            leadership = change.role == .leader ? Leadership(of: change.term, since: ticks) : nil
        }
        followLease(wanted)
        return wanted
    }

    mutating func allowLeading(_ isAllowed: Bool, _ effects: inout Effects) {
        if isAllowed != raft.mayLead { _ = stepRaft(.allowLeading(isAllowed), &effects) }
    }

    mutating func requireLogEnd(_ end: LogEnd?, _ effects: inout Effects) {
        _ = stepRaft(.requireLogEnd(end), &effects)
    }

    /// The only place that steps the core.
    @inline(__always)
    private mutating func stepRaft(_ input: Raft.Input, _ effects: inout Effects) -> Raft.Effects {
        let wanted = raft.step(input, at: clock.reading(at: now))
        if options.reportsConsensusSteps {
            effects.consensusSteps.append(
                ConsensusStep(input: input, after: raft, sent: wanted.send + wanted.sendAfterPersist))
        }
        return wanted
    }

    mutating func carryOut(_ wanted: Raft.Effects, _ effects: inout Effects) {
        send(wanted.send, &effects)
        // Do this before anything that may step the core again, so that later entries are queued after these.
        if let metadata = wanted.restore { restore(metadata, &effects) }
        if !wanted.apply.isEmpty {
            applying.append(wanted.apply)
            if options.reportsCommittedEntries { effects.events.append(.committed(wanted.apply)) }
        }
        if let request = wanted.persist {
            gate.requested(request.id, at: now)
            record(storage.step(.persist(request.id, request.persist)), &effects)
        }
        if !wanted.sendAfterPersist.isEmpty, !gate.hold(wanted.sendAfterPersist) {
            invariant(raft.facts.durableTerm == raft.facts.term, "a promise leaves only when its term is durable")
            invariant(raft.durableIndex == raft.facts.last, "a promise leaves only when the log before it is durable")
            send(wanted.sendAfterPersist, &effects)
        }
        if wanted.persist != nil || wanted.restore != nil { reportConfiguration(&effects) }
        for ready in wanted.readsReady { pending.reads.ready(ready.id.number, at: ready.index) }
        for read in wanted.readsDropped { hold(pending.reads.take(read.number), &effects) }
        if wanted.snapshotWanted { snapshotWanted(&effects) }
        for request in wanted.readSnapshotChunks { readChunk(request, &effects) }
        for chunk in wanted.storeSnapshotChunks { storeChunk(chunk, &effects) }
        if wanted.diskIsStuck, let requested = gate.oldestRequested {
            effects.events.append(.diskSlow(nanoseconds: now.nanosecondsSince(requested)))
            announceTransfer(because: .slowDisk, &effects)
        }
        if let change = wanted.leadership { leadershipChanged(change, &effects) }
    }

    /// A configuration is in force once it is appended, until its entry is replaced. Both cases come with a persist, so the check runs only then.
    private mutating func reportConfiguration(_ effects: inout Effects) {
        let configuration = raft.configuration
        guard configuration != configurationReported else { return }
        configurationReported = configuration
        effects.events.append(.configurationChanged(configuration))
    }

    private func send(_ envelopes: [Envelope], _ effects: inout Effects) {
        for envelope in envelopes {
            effects.send.append(PeerEnvelope(to: envelope.to, message: .raft(envelope.message)))
        }
    }

    mutating func tick(_ effects: inout Effects) {
        ticks += 1
        if isAdmitted { consensus(.tick, &effects) } else { seekAdmission(&effects) }
        endAbstention(&effects)
        clearRequiredLogEnd(&effects)
        requestKnownStates(&effects)
        endFailedTransfers(&effects)
        keepHealth(&effects)
        if ticks % Self.housekeepingTicks == 0 {
            expireRequests(&effects)
            followCommits(&effects)
            // Retry requests that the leader or the consensus core rejected.
            handOverHeld(&effects)
            checkLeadership()
            recordFollowerProgress()
            // Retry the preallocation of a segment that failed earlier for lack of space.
            // Otherwise the member could lose its leadership when it needs the segment.
            if isDiskFull || storage.lacksSpare { record(storage.step(.retry), &effects) }
            if mode == .leaving || (isDiskFull && !leadsWithFullDisk) {
                giveUpLeadership(because: isDiskFull ? .diskFull : .stopping, &effects)
            }
            checkOwnRecord(&effects)
            keepRecorded(&effects)
            keepFeatureLevel(&effects)
            keepTimeOfDay(&effects)
            keepPledge(&effects)
            keepLeases(&effects)
            keepDeadlines(&effects)
            keepSweeping(&effects)
            extendLogForRewrite(&effects)
            if !state.alarms.raised.isEmpty || !raft.mayLead { applyAlarms(&effects) }
            keepChecking(&effects)
        }
        if ticks % max(1, UInt64(options.electionTicks) / 4) == 0 { reportOwnState(&effects) }
        if lifecycle.isRemoved(forAtLeast: UInt64(options.electionTicks), at: ticks) { return close(&effects) }
        if ticks % UInt64(options.electionTicks) == 0 {
            callIfForgotten(&effects)
            record(storage.step(.seal), &effects)
        }
        verifyIfDue(&effects)
    }

    /// Checks the invariants between a leader's separate pieces of state. Runs with the housekeeping, not in every
    /// step.
    private func checkLeadership() {
        guard raft.facts.isLeader else { return invariant(leadership == nil, "only the leader has a leadership") }
        invariant(leadership?.term == raft.term, "a leadership is of the current term")
        invariant(clock.isLeading(in: raft.term), "the leader produces cluster time")
        invariant(clock.reading(at: now) >= raft.lastStamp, "the leader's cluster time is not behind its log")
    }

    mutating func recordFollowerProgress() {
        let statuses = raft.memberStatuses
        leadership?.followers.note(statuses, at: ticks)
    }

    /// The interval in ticks at which deadlines are checked.
    static let housekeepingTicks: UInt64 = 5

    mutating func receive(_ messages: [PeerMessage], from origin: Sender, _ effects: inout Effects) {
        guard mayListen(to: origin, &effects) else { return }
        let sender = origin.member
        for message in messages {
            switch message {
            case .raft(let message):
                guard isAdmitted, fitsLog(message) else { continue }
                if setBackGuard.isSetBack {
                    if case .append(let append) = message.body {
                        endAbstention(ifCommitted: append.commit, in: message.term, by: sender, &effects)
                    }
                    continue
                }
                // Observe the stamp before the step, for a message that ends the sender's term, and again after the
                // step, for one that starts the term.
                observe(message, from: sender)
                consensus(.received(message, from: sender), &effects)
                observe(message, from: sender)
                recordKnownState(message, from: origin, &effects)
            case .forward(let forward): take(forward, from: sender, &effects)
            case .forwardRejection(let rejection): take(rejection, from: sender, &effects)
            case .operation(let operation): take(operation, from: sender, &effects)
            case .operationRejection(let rejection): take(rejection, from: sender, &effects)
            case .registration(let registration): take(registration, from: origin, &effects)
            case .registrationReply(let reply): take(reply, from: sender, &effects)
            case .checkpointReport(let report): take(report, from: sender)
            case .knownState(let report): take(report, from: origin, &effects)
            case .health(let report): take(report, from: sender)
            case .repairRequest(let request): respond(request, from: sender, &effects)
            case .repairReply(let reply): take(reply, from: sender, &effects)
            }
        }
    }

    /// Stores the cluster time of a message from the current leader. Ignores other members' messages.
    private mutating func observe(_ message: Message, from sender: MemberID) {
        guard let stamp = message.leaderStamp, message.term == raft.term, sender == raft.facts.leader else { return }
        clock.observe(stamp, in: message.term)
    }

    /// Whether the log can store the appended entries. A peer with other limits must not stop this member.
    @inline(__always)
    private func fitsLog(_ message: Message) -> Bool {
        guard case .append(let append) = message.body else { return true }
        return append.entries.allSatisfy { $0.payload.count <= storage.options.payloadBytesMax }
    }

    private mutating func leadershipChanged(_ change: LeadershipChange, _ effects: inout Effects) {
        if change.role == .leader {
            clock.lead(change.term, lastStamp: raft.lastStamp, at: now)
            levelRequests.forgetSent()
            checkpoints.lead(at: ticks, appliedIndex)
            leaseWatch.lead(since: clock.reading(at: now).nanoseconds)
        } else {
            clock.follow(at: now)
            snapshots.isWanted = false
        }
        // These conditions were detected under the previous leader.
        health.isWriteOutage = false
        if health.impairment == .unheardByLeader { health.impairment = nil }
        failLostWaiters(&effects)
        settleTransfers(after: change, &effects)
        effects.events.append(.leadershipChanged(change))
        keepTimeOfDay(&effects)
        if change.leader != nil {
            levelRequests.learnedOfLeader(at: ticks)
            handOverHeld(&effects)
        }
    }

    /// Starts a leadership transfer to another voter, unless one is in progress. Called again after a failed attempt.
    mutating func giveUpLeadership(because reason: LeaderMove.Reason, _ effects: inout Effects) {
        guard raft.facts.isLeader, raft.transferTarget == nil else { return }
        transferLeadership(to: nil, because: reason, &effects)
    }

    /// Becomes a follower at once, even if there is no other voter.
    mutating func stepDown(for duration: Duration, _ effects: inout Effects) {
        lifecycle.stepDown(until: ticks + (Instant(nanoseconds: 0) + duration).nanoseconds / options.tickNanoseconds)
        allowLeading(false, &effects)
        consensus(.abstain(through: raft.term.next), &effects)
    }

    mutating func handOver(_ effects: inout Effects) {
        lifecycle.leave()
        pending.rejectHeld(&effects)
        giveUpLeadership(because: .stopping, &effects)
    }

    /// Closes the log. Requests that were handed over can still get a result until it is closed.
    mutating func close(_ effects: inout Effects) {
        lifecycle.beginClosing()
        pending.rejectAll(includingHandedOver: false, &effects)
        record(storage.step(.close), &effects)
    }

    mutating func closed(_ effects: inout Effects) {
        lifecycle.finishClosing()
        pending.rejectAll(includingHandedOver: true, &effects)
        effects.events.append(.closed)
    }

    mutating func fail(_ failure: ReplicaError, _ effects: inout Effects) {
        lifecycle.fail()
        effects.events.append(.failed(failure))
    }
}

extension Effects {
    /// Drops all other effects of the step in which the member failed, so that only the failure is reported.
    mutating func withdraw() {
        disk = []
        send = []
        rejectedPeers = []
        results = []
        hasMoreWork = false
    }

    mutating func reject(_ id: RequestID, _ rejection: RequestFailureReason) {
        results.append(RequestResult(id: id, result: .rejected(rejection)))
    }
}
