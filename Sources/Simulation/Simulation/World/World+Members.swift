internal import Coordination
internal import Determinism
internal import MVCC
internal import Raft
internal import Replica
internal import Storage
internal import StorageTestKit

/// Processes: start, steps, stop and crash.
extension World {
    // MARK: Start

    func start(_ member: SimulatedMember) {
        guard member.isDown, !member.isBarred, member.holds == 0 else { return }
        // A machine that starts a process is awake. Otherwise the member would run with a clock that stands still.
        member.clock.resume(at: Instant(nanoseconds: now))
        member.incarnation &+= 1
        member.failure = nil
        member.isClosed = false
        member.isProceeding = false
        member.facts = MemberFacts()
        member.comparedIndex = 0
        member.ticks = 0
        member.lastContact = [UInt64](repeating: 0, count: RunOptions.membersMax)
        member.configuredAt = 0
        member.oracle.beginStart()
        trace.happened(now, .started, member.index)
        let identity = Identity(
            clusterID: Self.clusterID, memberID: member.id, storeID: random.members.next() | 1)
        var replicaOptions = member.options
        replicaOptions.commandSet = commandSet(of: member)
        replicaOptions.clockStepNanoseconds = UInt64(member.clock.granularity)
        var recovery = ReplicaRecovery(
            member: member.id, options: replicaOptions,
            storage: DurableLog(options: options.storage, identity: identity),
            start: member.isJoiner ? .existingCluster : .newCluster(bootstrap), seed: random.members.next())
        let progress = recovery.begin(now: member.reading(at: now))
        member.recovery = recovery
        go(on: progress, member)
        scheduleRetry(member)
    }

    static let clusterID: UInt64 = 0xC0

    /// The commands that the member's release knows. Joining members run the newer one.
    func commandSet(of member: SimulatedMember) -> CommandSet {
        guard options.upgrade != nil else { return .current }
        return member.isOlderRelease ? .olderInRehearsal : .newerInRehearsal
    }

    private func scheduleRetry(_ member: SimulatedMember) {
        guard member.recovery != nil else { return }
        events.insert(
            .retryRecovery(member: member.index, incarnation: member.incarnation),
            due: later(2 * options.electionNanoseconds))
    }

    func retryRecovery(_ member: SimulatedMember) {
        guard let progress = member.recovery?.retry(now: member.reading(at: now)) else { return }
        go(on: progress, member)
        scheduleRetry(member)
    }

    func go(on progress: ReplicaRecovery.Progress, _ member: SimulatedMember) {
        switch progress {
        case .working(let operations): submit(operations, of: member)
        case .failed(let failure):
            counters[.failedStarts] += 1
            failed(member, failure)
        case .ready(let node, let recovered, let operations):
            member.recovery = nil
            consensus.disks.checkRecovery(recovered, of: member)
            member.facts = MemberFacts(node.raft.facts)
            member.configuration = node.raft.configuration
            member.process = SimulatedMember.Process(node)
            consensus.beginRefinement(of: member, node.raft)
            incarnations[member.index, default: []].append((now, node.sender))
            counters[.starts] += 1
            if recovered.hadTornTail {
                counters[.tornTails] += 1
                marks.hit(.tornTailCut)
            }
            submit(operations, of: member)
            events.insert(
                .tick(member: member.index, incarnation: member.incarnation),
                due: later(random.members.draw(below: member.options.tickNanoseconds)))
            connectToPeers(member)
        }
    }

    // MARK: Steps

    func tick(_ member: SimulatedMember) {
        events.insert(
            .tick(member: member.index, incarnation: member.incarnation),
            due: nextTick(of: member))
        member.ticks += 1
        step(member, .tick)
        if options.replica.pledgesVote, member.process?.replica.holdsLeaderLease == true { marks.hit(.leaderLease) }
        consensus.checkQuorum(of: member)
    }

    /// When the member's own clock has advanced by a tick.
    private func nextTick(of member: SimulatedMember) -> Instant {
        let tick = member.options.tickNanoseconds
        if ticksTogether { return Instant(nanoseconds: (now / tick + 1) * tick) }
        let reading = member.reading(at: now).nanoseconds
        return member.clock.moment(reaching: Instant(nanoseconds: reading + tick), from: later(0)) ?? later(tick)
    }

    func step(_ member: SimulatedMember, _ input: Replica.Input) {
        var input = input
        // Real services also hold requests until the cluster has the minimum feature level.
        if case .requests(var requests) = input {
            for index in requests.indices { requests[index].needsFloor = true }
            input = .requests(requests)
        }
        guard
            let effects = member.process?.replica.step(
                input, now: member.reading(at: now), boottime: member.clock.boottime(at: Instant(nanoseconds: now)))
        else { return }
        counters[.steps] += 1
        if member.stepNanoseconds > 0 { member.busyUntil = now + member.stepNanoseconds }
        // Check the member's new state before the messages that depend on it.
        consensus.checkStep(of: member, effects.consensusSteps)
        carryOut(effects, of: member)
        for observer in observers { observer.didStep(member) }
    }

    /// Executes the effects of a step one by one. A crash may happen between any two.
    private func carryOut(_ effects: Replica.Effects, of member: SimulatedMember) {
        let incarnation = member.incarnation
        for operation in effects.disk where goesOn(member, incarnation) { submit(operation, of: member) }
        for envelope in effects.send where goesOn(member, incarnation) { send(envelope, from: member) }
        for peerRejection in effects.rejectedPeers where goesOn(member, incarnation) {
            reject(peerRejection, by: member)
        }
        for response in effects.results where goesOn(member, incarnation) { deliver(response, from: member) }
        for event in effects.events where member.incarnation == incarnation { happened(event, at: member) }
        guard effects.hasMoreWork, !member.isProceeding, member.incarnation == incarnation else { return }
        member.isProceeding = true
        events.insert(.proceed(member: member.index, incarnation: incarnation), due: later(Self.turnNanoseconds))
    }

    /// Whether the process still runs for the next effect. It may lose power here.
    private func goesOn(_ member: SimulatedMember, _ incarnation: UInt32) -> Bool {
        guard member.incarnation == incarnation, let left = member.effectsUntilCrash else {
            return member.incarnation == incarnation
        }
        member.effectsUntilCrash = left > 0 ? left - 1 : nil
        guard left == 0 else { return true }
        marks.hit(.powerLostWithinStep)
        losePower(member)
        return false
    }

    /// The delay until the process continues with remaining work.
    private static let turnNanoseconds: UInt64 = 50_000

    private func happened(_ event: ReplicaEvent, at member: SimulatedMember) {
        switch event {
        case .failed(let failure): failed(member, failure)
        case .closed:
            member.isClosed = true
            stop(member)
            // A full disk may have delayed the end until after the scheduled restart.
            if faults.isOver {
                events.insert(.start(member: member.index), due: later(2 * options.electionNanoseconds))
            }
        case .snapshotTaken:
            counters[.snapshotsTaken] += 1
            consensus.disks.confirmRepair(of: member)
        case .restoredFromLeader:
            counters[.snapshotsInstalled] += 1
            for observer in observers { observer.didInstallSnapshot(member) }
        case .diskFull:
            counters[.fullDisks] += 1
            if member.facts.isLeader { marks.hit(.leaderDiskFull) }
        case .removed:
            log("m\(member.index + 1) was removed")
            member.isBarred = true
            marks.hit(.memberRemoved)
        case .featureLevelRaised: marks.hit(.featureLevelRaised)
        case .damageFound: marks.hit(.rotFound)
        case .damageRepaired:
            marks.hit(.rotMended)
            consensus.disks.confirmRepair(of: member)
        case .filesRewritten: workloads.rewrites?.checkFiles(of: member)
        case .diskSetBack(let end, let before, _):
            log("m\(member.index + 1) learns that its disk was set back from \(before) to \(end)")
            marks.hit(.setBackNoticed)
        case .abstaining: marks.hit(.forgottenVotesAwaited)
        case .leadershipChanged, .leaderMoved, .commitsStalled, .commitsResumed, .configurationChanged, .registered,
            .snapshotStarted, .snapshotFailed, .diskRecovered, .committed,
            .diskSlow, .rewriteFailed,
            .waitingForAdmission, .initialStateDiffers, .entriesRecovered, .repairStalled, .statesDiffer:
            break
        case .logRepaired(let end):
            log("m\(member.index + 1) has its log again, through entry \(end.index.position)")
            member.damage = nil
            counters[.repairs] += 1
            marks.hit(.logRepaired)
        }
        consensus.check(event, of: member)
    }

    /// The process stopped with an error.
    private func failed(_ member: SimulatedMember, _ failure: ReplicaError) {
        trace.happened(now, .failed, member.index)
        log("m\(member.index + 1) stops: \(failure)")
        member.failure = failure
        // Corruption that happened while it ran does not count here: the next start examines the disk.
        member.isBeyondRepair = member.damage != nil || member.isWiped
        consensus.disks.checkFailure(failure, of: member)
        stop(member)
        // A supervisor restarts the process after a while, unless that is useless.
        guard !member.isBeyondRepair else { return }
        events.insert(
            .start(member: member.index),
            due: later(options.electionNanoseconds * (1 + random.members.draw(below: 5 as UInt64))))
    }

    // MARK: Stop

    /// Ends the process. Its machine and the page cache remain.
    func stop(_ member: SimulatedMember) {
        guard !member.isDown else { return }
        maybeFinishFirstOperation(member)
        end(member)
        loseConnections(of: member, machineIsUp: true)
    }

    /// The machine loses power: unflushed data is lost, kept or torn. `isBetweenOperations`: no disk operation is in progress.
    func losePower(_ member: SimulatedMember, isBetweenOperations: Bool = false) {
        guard !member.isDown else { return }
        if member.recovery != nil { marks.hit(.powerLostInRecovery) }
        if member.process?.replica.isRewritingFiles == true { marks.hit(.powerLostInRewrite) }
        if member.isUp, member.facts.isLeader, member.facts.last > member.facts.commit {
            marks.hit(.leaderLostUncommitted)
        }
        if !isBetweenOperations { maybeFinishFirstOperation(member) }
        end(member)
        let crash = random.disk.pick([DiskCrash.losesAll, .keepsAll, .tears, .tears, .tears, .tears])
        if member.disk.crash(crash, using: &random.disk).isTorn {
            counters[.tornWrites] += 1
            marks.hit(.tornDisk)
        }
        member.oracle.losePower()
        counters[.powerLosses] += 1
        loseConnections(of: member, machineIsUp: false)
    }

    private func end(_ member: SimulatedMember) {
        trace.happened(now, .ended, member.index)
        if let corruption = member.corruption.take() { member.damage = corruption }
        member.process = nil
        member.recovery = nil
        member.incarnation &+= 1
        member.lanes = [.init(), .init()]
        member.isPaused = false
        member.backlog = []
        member.busyUntil = 0
        member.effectsUntilCrash = nil
        member.crashPoint = nil
    }

    /// An operation in progress may have been executed, although the process was not notified.
    private func maybeFinishFirstOperation(_ member: SimulatedMember) {
        for lane in member.lanes {
            guard let operation = lane.first, random.disk.draw(below: 2 as UInt64) == 0 else { continue }
            perform(operation, of: member)
        }
    }

    // MARK: Pauses

    func pause(_ member: SimulatedMember) {
        guard !member.isPaused else { return }
        member.isPaused = true
        member.pausedAt = now
        trace.record(TraceEvent(now, .paused, member.index))
    }

    /// Ends a pause. Like the server's event loop, it mostly processes the waiting input before the overdue tick.
    func resume(_ member: SimulatedMember) {
        guard member.isPaused else { return }
        member.isPaused = false
        if member.isUp, now - member.pausedAt > options.electionNanoseconds { marks.hit(.longPause) }
        trace.record(TraceEvent(now, .resumed, member.index))
        var backlog: [WorldEvent] = []
        swap(&backlog, &member.backlog)
        // If the process was paused between reading its connections and its clock, the tick comes first.
        let ticksFirst = ticksFirstAfterPause()
        for isTurnOfTicks in [ticksFirst, !ticksFirst] {
            for event in backlog {
                let isTick = if case .tick = event { true } else { false }
                if isTick == isTurnOfTicks { events.insert(event, due: later(0)) }
            }
        }
    }
}
