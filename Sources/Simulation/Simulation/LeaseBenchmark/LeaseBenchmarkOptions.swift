internal import Arguments
internal import Replica
internal import Storage

/// Options of `simulate leases`.
public struct LeaseBenchmarkOptions: Hashable, Sendable {
    public var seed: UInt64 = 0
    public var leases = 10_000
    /// Duration in simulated seconds.
    public var seconds = 600
    /// Time between two kills of the leader in milliseconds; 0 for none.
    public var killMilliseconds: UInt64 = 1_000
    /// Time until a killed member restarts, in milliseconds.
    public var downMilliseconds: UInt64 = 300
    public var electionMilliseconds: UInt64 = 1_000
    /// The range of TTLs, in whole seconds.
    public var timesToLive: ClosedRange<UInt64> = 5...60
    /// Maximum drift of the members' clocks, in parts per million.
    public var driftMax = 0

    public init() {}

    /// - Parameter arguments: those after `leases`.
    init(_ arguments: some Collection<String>) throws(UsageError) {
        let given = try SimulateFlags.split(arguments, SimulateFlags.ofLeases)
        seed = try given.value(of: SimulateFlags.seed) ?? seed
        leases = try given.value(of: SimulateFlags.leases) ?? leases
        seconds = try given.value(of: SimulateFlags.seconds) ?? seconds
        killMilliseconds = try given.value(of: SimulateFlags.killInterval) ?? killMilliseconds
        downMilliseconds = try given.value(of: SimulateFlags.downTime) ?? downMilliseconds
        electionMilliseconds = try given.value(of: SimulateFlags.electionTimeout) ?? electionMilliseconds
        driftMax = try given.value(of: SimulateFlags.drift) ?? driftMax
    }

    /// The simulated cluster: three members, no other clients, and no faults except the kills.
    var world: RunOptions {
        var options = RunOptions(seed: seed, profile: .light)
        options.electionNanoseconds = electionMilliseconds * 1_000_000
        options.faultNanoseconds = UInt64(seconds) * 1_000_000_000
        options.plan = []
        options.clients = 0
        options.lease.holders = 0
        options.watch.clients = 0
        options.driftMax = driftMax
        options.isRefined = false
        options.replica = .init()
        options.replica.electionTicks = 100
        options.replica.heartbeatTicks = 10
        options.replica.tickNanoseconds = options.electionNanoseconds / 100
        options.replica.snapshotEntriesMin = 5_000
        options.replica.snapshotBytesMin = 1 << 20
        options.storage = .init()
        options.storage.entryBytesMax = 64 << 10
        // Small segments, because each start reads the log and preallocates a segment.
        options.storage.segmentBytes = 192 << 10
        options.storage.fillBytes = 64 << 10
        return options
    }
}
