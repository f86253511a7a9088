internal import Coordination
internal import Determinism
internal import Raft
public import Replica
public import Storage

/// All options of a run. The seed determines all of them (swarm testing), so that runs differ in kind and not only in detail.
public struct RunOptions: Sendable {
    public var seed: UInt64
    public var profile: Profile
    public var focus: Focus
    /// Number of initial voters.
    public var members: Int
    /// The minimum election timeout in nanoseconds. The duration of faults is a multiple of it.
    public var electionNanoseconds: UInt64
    /// How long faults may happen, in nanoseconds. Then the liveness phase begins.
    public var faultNanoseconds: UInt64
    public var replica: Replica.Options
    public var storage: StorageOptions
    package var clients: Int
    var keyValue: KeyValueWorkloadOptions
    var watch: WatchWorkloadOptions
    var lease: LeaseWorkloadOptions
    var permissions: PermissionWorkloadOptions
    /// Whether clients retry writes with request IDs until they have a result.
    var retriesWrites: Bool
    /// Whether client IDs and request IDs are removed meanwhile, as when memory is short or an operator empties a table.
    var removesRequestIDs: Bool
    /// Whether clients send the newest revision that they have seen with each local read, so that these reads never go back in time.
    var carriesRevisions: Bool
    /// Whether members rewrite their files again and again. The older release of an upgrade run lacks the entry that this takes.
    var rewritesFiles: Bool {
        !profile.isWhole && profile != .light && seed % 13 == 12 && permissions.users == 0 && upgrade == nil
    }
    /// When members restart with a newer release; nil if all run the same release all the time.
    var upgrade: UpgradePlan?
    package var baseline: BaselineConditions
    /// Maximum drift of the members' clocks in parts per million.
    var driftMax: Int
    /// Whether every step of every core is compared with the reference implementation of Raft (S18). Only some light runs do this.
    var isRefined: Bool
    /// Whether a disk reports a write together with the flush that waits behind it, as if both completions had become ready at once.
    var reportsWritesWithFlush: Bool { profile == .light }
    /// The planned faults.
    package var plan: [PlannedFault]

    /// The run of a seed.
    public init(seed: UInt64, profile: Profile, focus: Focus = Focus()) {
        var random = SplitMix64.stream(.options, of: seed)
        self.seed = seed
        (self.profile, self.focus) = (profile, focus)
        members = profile == .light ? 3 : random.pick([1, 2, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7])
        electionNanoseconds = 1_000_000 * random.within(50...200)
        faultNanoseconds = profile == .long ? 240_000_000_000 : 20_000_000_000
        replica = Self.replica(electionNanoseconds, &random)
        storage = Self.storage(&random)
        clients = random.within(3...5)
        keyValue = Self.keyValue(profile, electionNanoseconds, &random)
        watch = WatchWorkloadOptions(profile: profile, seed: seed)
        upgrade = UpgradePlan(members: members, faultNanoseconds: faultNanoseconds, seed: seed)
        // The clients have to use the commands that only the newer release has.
        lease = LeaseWorkloadOptions(profile: profile, seed: seed, isWanted: upgrade != nil)
        permissions = PermissionWorkloadOptions(profile: profile, seed: seed, leases: lease)
        var retries = SplitMix64.stream(.retryOptions, of: seed)
        retriesWrites = profile != .light && retries.draw(below: 5) == 0
        replica.resultsKept = retries.pick([2, 2, 8, ClientRequestLimits.sequencesMax])
        // A member that restarts with other options has the default again, so members also differ.
        if retries.draw(below: 2) == 0 { replica.keyBytesKept = 0 }
        removesRequestIDs = retriesWrites && permissions.users == 0 && retries.draw(below: 2) == 0
        var sessions = SplitMix64.stream(.sessions, of: seed)
        carriesRevisions = sessions.draw(below: profile == .light ? 16 : 4) == 0
        baseline = profile == .light ? .fair : BaselineConditions(drawnFrom: &random)
        driftMax = random.pick([0, 100, 5_000, 20_000])
        isRefined = profile != .light || seed % 16 == 0
        var bounds = SplitMix64.stream(.bounds, of: seed)
        Self.drawBounds(of: &replica, &bounds)
        Self.drawChecks(of: &replica, profile, seed)
        replica.reportsConsensusSteps = isRefined
        var leaderLeases = SplitMix64.stream(.leaderLeases, of: seed)
        replica.pledgesVote = leaderLeases.draw(below: profile == .light ? 16 : 4) == 0
        plan = []
        guard !profile.isWhole else {
            if profile == .minority { makeMinorityRun() } else { makeWhole() }
            return
        }
        if profile == .light { lighten() }
        if rewritesFiles { keyValue.compactions = 20 }
        plan = FaultPlan.draw(for: self, &random)
        if profile != .light, let corruption = BitRotPlan(faultNanoseconds: faultNanoseconds, seed: seed) {
            replica.scrubTicks = corruption.scrubTicks
            plan += corruption.faults
        }
        if profile != .light {
            let damage = OccasionalFaults.snapshotDamage(in: self)
            if !damage.isEmpty {
                storage.snapshotsKept = 2
                replica.snapshotEntriesMin = min(replica.snapshotEntriesMin, 100)
                replica.snapshotBytesMin = min(replica.snapshotBytesMin, 5_000)
            }
            plan += damage + OccasionalFaults.missedElections(in: self) + LeaderLeaseScenario.plan(for: self)
        }
        if profile != .light,
            let earlier = SetBackPlan(
                faultNanoseconds: faultNanoseconds, electionNanoseconds: electionNanoseconds, seed: seed)
        {
            plan = earlier.isAlone ? earlier.faults : plan + earlier.faults
        }
        if profile != .light, let copies = OccasionalFaults.uncommittedCopies(in: self) { plan = copies }
        plan.sort { ($0.begins, $0.seed) < ($1.begins, $1.seed) }
        for number in plan.indices { plan[number].number = number }
    }

    /// Maximum number of members in a run, including those that join.
    static let membersMax = 24

    /// Limit for runs that do not end: twenty times the highest number of events that any run needed.
    var eventsMax: Int { 250_000 * Int(faultNanoseconds / 1_000_000_000 + 20) }

    func makeNetwork() -> SimulatedNetwork {
        var network = SimulatedNetwork(
            nodes: Self.membersMax, options: baseline.network, seed: SplitMix64.seed(of: .network, seed))
        network.options.replays = replays
        return network
    }

    /// Whether delayed appends arrive just before the snapshot that replaced them.
    var delaysAppends: Bool { profile != .light && seed % 4 == 1 }

    /// How often old messages are repeated without a fault that does so. If never, none are recorded.
    var replays: Odds {
        let isPlanned = plan.contains { if case .replay = $0.kind { true } else { false } }
        return isPlanned || profile == .long ? Odds(perMillion: 20) : .never
    }

    package func makeClock(member: Int) -> MemberClock {
        var random = SplitMix64(seed: SplitMix64.seed(of: .clocks, seed) &+ UInt64(member))
        return MemberClock(
            reading: Instant(nanoseconds: random.within(0...1 << 50)),
            drift: driftMax == 0 ? .none : .constant(partsPerMillion: random.within(-driftMax...driftMax)),
            granularity: random.pick([1, 1, 1, 1_000_000, 4_000_000]))
    }

    private static func replica(_ election: UInt64, _ random: inout SplitMix64) -> Replica.Options {
        var options = Replica.Options()
        options.electionTicks = random.pick([5, 8, 10, 20])
        options.heartbeatTicks = random.within(1...max(1, options.electionTicks / 4))
        options.tickNanoseconds = election / UInt64(options.electionTicks)
        options.snapshotEntriesMin = random.pick([1, 10, 25, 100, 400])
        options.snapshotBytesMin = random.pick([1, 1_000, 5_000, 20_000])
        options.retainedEntriesMax = random.pick([1, 12, 50, 200])
        options.retainedBytesMax = random.pick([2_048, 8_192, 65_536])
        options.snapshotChunkBytes = random.pick([512, 2_048, 16_384, 65_536])
        options.applyBudget = random.pick([1, 2, 20, 1_000])
        options.requestsPendingMax = random.pick([4, 64, 1_024, 1_024])
        options.checkpointTicks = 0
        options.commandBytesPendingMax = random.pick([512, 65_536, 1 << 20])
        return options
    }

    /// Other limits and timeouts with which a member may restart. The sizes of its files stay the same.
    func otherReplicaOptions(_ random: inout SplitMix64) -> Replica.Options {
        var options = Self.replica(electionNanoseconds, &random)
        Self.drawBounds(of: &options, &random)
        options.checkpointTicks = replica.checkpointTicks
        options.checkpointBytes = replica.checkpointBytes
        options.checkpointEntries = replica.checkpointEntries
        options.scrubTicks = replica.scrubTicks
        options.resultsKept = replica.resultsKept
        options.reportsConsensusSteps = isRefined
        // In runs with leader leases, a member may restart with or without its promise to withhold votes.
        options.pledgesVote = replica.pledgesVote && random.draw(below: 2) == 0
        return options
    }

    /// Chooses how often members compare their states: never in half of the runs, and in most light ones.
    private static func drawChecks(of options: inout Replica.Options, _ profile: Profile, _ seed: UInt64) {
        var random = SplitMix64.stream(.checks, of: seed)
        guard random.draw(below: profile == .light ? 8 : 2) == 0 else { return }
        options.checkpointTicks = random.pick([20, 100, 1_000])
        options.checkpointBytes = random.pick([1, 100, 4_096, 16 << 20])
        options.checkpointEntries = random.pick([8, 50, 1_000])
    }

    /// Chooses the core's limits for work in progress.
    private static func drawBounds(of options: inout Replica.Options, _ random: inout SplitMix64) {
        options.core.appendBytesMax = random.pick([1, 200, 2_000, 1 << 20, 1 << 20])
        options.core.appendsInFlightMax = random.pick([1, 2, 16, 256, 256])
        options.core.applyEntriesMax = random.pick([1, 16, 8_192])
        options.core.unappliedEntriesMax = random.pick([16, 256, 65_536, 65_536])
        options.core.uncommittedBytesMax = random.pick([1_024, 65_536, 256 << 20])
    }

    private static func storage(_ random: inout SplitMix64) -> StorageOptions {
        var options = StorageOptions()
        options.segmentBytes = random.pick([16_384, 32_768, 65_536])
        options.entryBytesMax = 4_096
        options.batchBytesMax = random.pick([1, 1_024, 8_192])
        options.readBytes = random.pick([512, 4_096, 65_536])
        options.fillBytes = random.pick([4_096, 16_384])
        options.snapshotChunkBytes = random.pick([128, 500, 4_096])
        options.snapshotFlushBytes = random.pick([512, 2_000, 16_384])
        options.snapshotBytesPendingMax = random.pick([256, 1_500, 16_384])
        options.snapshotsKept = random.pick([1, 2])
        return options
    }

    private static func keyValue(_ profile: Profile, _ election: UInt64, _ random: inout SplitMix64)
        -> KeyValueWorkloadOptions
    {
        var keyValue = KeyValueWorkloadOptions()
        keyValue.paceNanoseconds = profile == .light ? 48_000_000 : random.pick([10_000_000, 25_000_000, 45_000_000])
        keyValue.pendingMax = random.within(1...4)
        keyValue.keys = random.pick([1, 3, 5, 12])
        keyValue.valueBytesMax = random.pick([8, 64, 64, 400, 1_500])
        keyValue.timeoutNanoseconds = election * random.within(2...20)
        if profile != .light {
            keyValue.puts = random.within(50...400)
            keyValue.swaps = random.within(0...300)
            keyValue.deletes = random.pick([0, 30, 120])
            keyValue.compactions = random.pick([0, 4, 20])
        }
        return keyValue
    }
}

/// An upgrade of the members during a run, one by one or all at once, while clients and faults continue.
struct UpgradePlan: Sendable {
    /// When each initial member restarts with the newer release, in nanoseconds.
    var moments: [UInt64]

    /// Nil in most runs.
    init?(members: Int, faultNanoseconds: UInt64, seed: UInt64) {
        guard seed % Self.period == Self.place else { return nil }
        var random = SplitMix64.stream(.upgrade, of: seed)
        let first = random.draw(below: faultNanoseconds / 2)
        let pause = random.pick([0, 0, faultNanoseconds / 100, faultNanoseconds / 20])
        let latest = faultNanoseconds * 8 / 10
        moments = (0..<members).map { Self.beginning + min(first + UInt64($0) * pause, latest) }
    }

    private static let period: UInt64 = 11
    private static let place: UInt64 = 9

    /// The start of simulated time.
    private static let beginning: UInt64 = 1_000_000_000
}
