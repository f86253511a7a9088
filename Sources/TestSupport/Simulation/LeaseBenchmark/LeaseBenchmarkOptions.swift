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
        let flags = try Flags(
            arguments,
            valued: ["--seed", "--leases", "--seconds", "--kill-every", "--down", "--election", "--drift"], switches: []
        )
        seed = try flags.number("--seed") ?? seed
        leases = try flags.count("--leases", 1...1_000_000) ?? leases
        seconds = try flags.count("--seconds", 1...100_000) ?? seconds
        killMilliseconds = try flags.number("--kill-every", 0...1_000_000) ?? killMilliseconds
        downMilliseconds = try flags.number("--down", 1...1_000_000) ?? downMilliseconds
        electionMilliseconds = try flags.number("--election", 20...50_000) ?? electionMilliseconds
        driftMax = try flags.count("--drift", 0...50_000) ?? driftMax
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
