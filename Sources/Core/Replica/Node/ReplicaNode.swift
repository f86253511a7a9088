internal import Bytes
public import Coordination
public import Determinism
public import MVCC
public import Raft
internal import Storage

/// One member's replica as a value: consensus, log and state machine with one entry point.
///
/// Inputs go in with a reading of this member's clock, effects come out, and there are no side effects. The simulator runs the same code as the
/// server. ``ReplicaRecovery`` opens a directory and creates the node once the log has been read.
public struct ReplicaNode: Sendable {
    public let id: MemberID
    public let options: Options
    /// The information that this member publishes.
    public let attributes: MemberAttributes

    public internal(set) var raft: RaftNode
    var storage: DurableLog
    /// The state machine as of ``appliedIndex``. Readable at any time, but recent enough for a linearizable read only after ``Reply/readable``.
    public internal(set) var state: CoordinationState

    var now: Instant
    /// The machine's clock that includes suspensions, if the caller provides it.
    var boottime: Instant?
    var clock: ClusterClock
    var wallClock: WallClock?
    var gate = PersistGate()
    var applying = ApplyQueue()
    var retained: RetainedLog
    var snapshots: SnapshotWork

    var pending: PendingRequests
    var peers = KnownPeers()
    var health: HealthState
    var setBackGuard: SetBackGuard
    var admission: Admission
    /// Set exactly while the core is leader.
    var leadership: Leadership?
    var levelRequests = FeatureLevelRequests()
    /// The tracking of due leases.
    var leaseWatch: LeaseWatch
    /// The pledges to keep votes that are in the log but not in the state yet.
    var pledges: VotePledges
    /// The comparison of this member's state with the others'.
    var checkpoints = CorruptionCheck()
    /// The schedule for scrubbing the stored data.
    var scrub = ScrubSchedule()
    var entryForRewrite: RequestedEntry?
    /// The recovery of lost log entries, while some are missing.
    var repair: LogRepair?
    /// The configuration that was last reported.
    var configurationReported: Configuration

    /// The first revision whose events some watcher has not received yet; nil if there is none. Versions that these watchers need are not removed.
    public var watchedFrom: Revision?

    var lifecycle = Lifecycle()
    var isDiskFull = false
    var ticks: UInt64 = 0

    init(
        member: MemberID, options: Options, recovered: RecoveredLog, base: RecoveredState, start: ClusterStart,
        description: MemberDescription, storage: DurableLog, state: CoordinationState, snapshots: SnapshotWork,
        seed: UInt64, now: Instant
    ) {
        id = member
        self.options = options
        health = HealthState(election: .nanoseconds(UInt64(options.electionTicks) * options.tickNanoseconds))
        admission = Admission(of: member, start: start)
        var random = SplitMix64(seed: seed)
        attributes = MemberAttributes(
            id: member.rawValue,
            incarnation: MemberIncarnation(
                storeID: recovered.storeID, number: recovered.incarnation, nonce: random.next()),
            name: description.name, clientURLs: description.clientURLs,
            featureLevel: options.commandSet.level, version: description.version)
        pending = PendingRequests(firstReadNumber: random.next())
        self.storage = storage
        self.state = state
        options.configure(&self.state)
        self.now = now
        raft = RaftNode(id: member, options: options.raft, recovered: base, seed: seed)
        configurationReported = raft.configuration
        clock = ClusterClock(from: raft.lastStamp, of: raft.lastTerm, step: options.clockStepNanoseconds)
        leaseWatch = LeaseWatch(since: raft.lastStamp.nanoseconds)
        pledges = VotePledges(settled: LogIndex(state.appliedIndex))
        retained = RetainedLog(entriesMax: options.retainedEntriesMax, bytesMax: options.retainedBytesMax)
        self.snapshots = snapshots
        repair = recovered.hardState.promisedEnd.map { LogRepair(promised: $0, fragments: recovered.fragments) }
        let voters = raft.term > .zero ? raft.configuration.voters + raft.configuration.outgoing : []
        setBackGuard = SetBackGuard(member: member, voters: voters, electionTicks: options.electionTicks)
        _ = pledges.appended(base.entries)
        holdVote()
    }

    /// Processes one input; the node's only entry point. `now` is this member's monotonic clock, read after the last byte of the input.
    /// `boottime` is the clock that continues while the machine is suspended, read after that byte too. Without it a leader has no lease.
    public mutating func step(_ input: Input, now: Instant, boottime: Instant? = nil) -> Effects {
        self.now = max(self.now, now)
        self.boottime = boottime.map { max($0, self.boottime ?? $0) }
        var effects = Effects()
        switch mode {
        case .serving, .leaving: take(input, &effects)
        case .closing: takeLast(input, &effects)
        case .closed, .failed: return effects
        }
        if mode != .closing { advanceRepair(&effects) }
        apply(&effects)
        if let until = leadership?.holdsWritesUntil, isLogApplied || ticks > until { endHoldOfWrites(&effects) }
        if state.hasNewSweeps { keepSweeping(&effects) }
        boundClock()
        checkInvariants()
        if mode == .failed { effects.withdraw() }
        return effects
    }

    private mutating func take(_ input: Input, _ effects: inout Effects) {
        switch input {
        case .tick: tick(&effects)
        case .received(let messages, let sender): receive(messages, from: sender, &effects)
        case .rejectedByPeer(let peerRejection, let peer): handleRejection(peerRejection, by: peer, &effects)
        case .requests(let requests): admit(requests, &effects)
        case .cancelled(let request): pending.cancel(request)
        case .disk(let completions): completed(completions, &effects)
        case .diskMeasured(let bytes): snapshots.fit(disk: bytes, segmentBytes: storage.options.segmentBytes)
        case .connected(let member):
            peers.connect(member)
            if !isAdmitted { introduce(to: member, &effects) }
            sendKnownState(to: member, &effects)
            sendHealth(to: [member], &effects)
            if member == raft.facts.leader { handOverHeld(&effects) }
        case .disconnected(let member): peers.disconnect(member)
        case .connectionRefused(let member):
            peers.disconnect(member)
            health.monitor.forget(member)
            setBackGuard.stopWaiting(for: member)
            consensus(.leaderIsGone(member), &effects)
        case .leaderIsSilent(let member, let place):
            consensus(.leaderIsGone(member, yieldedTicks: place * options.heartbeatTicks), &effects)
        case .proceed: break
        case .stoodStill(let duration):
            clock.skip(duration, at: now)
            keepTimeOfDay(&effects)
        case .timeOfDay(let offset, let random):
            wallClock = WallClock(offset: offset, random: random)
            keepTimeOfDay(&effects)
        case .rewriteFiles: beginRewrite(&effects)
        case .stepDown(let duration): stepDown(for: duration, &effects)
        case .handOver: handOver(&effects)
        case .close: close(&effects)
        }
    }

    /// While the log is being closed, only its disk operations are processed. New requests are rejected.
    private mutating func takeLast(_ input: Input, _ effects: inout Effects) {
        switch input {
        case .disk(let completions): completed(completions, &effects)
        case .requests(let requests): admit(requests, &effects)
        case .cancelled(let request): pending.cancel(request)
        case .tick:
            expireRequests(&effects)
            if isDiskFull { record(storage.step(.retry), &effects) }
        case .received, .rejectedByPeer, .connected, .disconnected, .connectionRefused, .proceed, .stoodStill,
            .timeOfDay, .stepDown, .diskMeasured, .leaderIsSilent, .rewriteFiles,
            .handOver, .close:
            break
        }
    }

    /// The identity of this member in its messages.
    public var sender: Sender { Sender(member: id, incarnation: attributes.incarnation) }
    /// The random ID that the directory got when it was created.
    public var storeID: UInt64 { attributes.incarnation.storeID }
    /// The number of starts of this member's directory, this one included.
    public var incarnation: UInt64 { attributes.incarnation.number }

    @inline(__always)
    var mode: Lifecycle.Mode { lifecycle.mode }

    /// The number that identifies this member's requests in the log.
    @inline(__always)
    var incarnationID: UInt64 { attributes.incarnation.id }

    /// The last entry that ``state`` includes.
    public var appliedIndex: LogIndex { LogIndex(state.appliedIndex) }

    /// Whether the state machine has applied only a part of an entry.
    @inline(__always)
    var isApplyUnfinished: Bool { applying.isFirstUnfinished }

    /// Bytes that the scrub has read since the start.
    public var bytesReread: UInt64 { scrub.bytesRead }

    /// Number of requests without a response.
    public var requestsPending: Int { pending.count }

    /// Whether this member's disk was reset to an earlier copy. The lost votes and acknowledgements may have counted in elections and commits that
    /// the member does not know, so it neither votes nor acknowledges entries.
    public var isSetBack: Bool { setBackGuard.isSetBack }

    /// Whether writes are rejected because the disk is full.
    public var isOutOfSpace: Bool { isDiskFull }

    /// The bytes that the state may take so that its snapshots and the log fit on the disk; nil before ``Input/diskMeasured(bytes:)``.
    public var stateBytesMaxOnDisk: Int? { snapshots.stateBytesMax }

    @inline(__always)
    private func checkInvariants() {
        invariant(
            pending.held.isEmpty || pending.held.count - options.requestsReserved <= options.requestsPendingMax,
            "held requests are bounded")
        invariant(!setBackGuard.isSetBack || !raft.mayLead, "a member whose disk was set back does not campaign")
        invariant(raft.appliedIndex <= raft.commitIndex, "only what is committed is applied")
        invariant(
            isApplyUnfinished || state.appliedIndex == raft.appliedIndex.position || snapshots.isRestoring,
            "the state is that of the applied index")
    }
}
