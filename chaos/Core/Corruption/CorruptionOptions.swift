internal import Arguments
public import LocalCluster

/// The options of `chaos corrupt`.
public struct CorruptionOptions: Hashable, Sendable {
    /// Requests per second: enough to fill a segment in half a minute, but few enough that a member can receive a full snapshot in seconds.
    private static let rate = 300
    /// Entries between two snapshots: more than fit into a segment, so that there are closed segments that no snapshot covers.
    public static let snapshotEntries = 6_000

    public var members = 3
    public var seed: UInt64?
    /// The data directory; nil for a temporary one.
    public var data: String?

    public init() {}

    private static let membersFlag = Flag(
        "members",
        FlagValueType(placeholder: "N", allowed: "3 or 5") { Int($0).flatMap { [3, 5].contains($0) ? $0 : nil } })
    static let flags: [any FlagDescription] = [membersFlag, ChaosFlags.seed, ChaosFlags.data]

    /// Parses the arguments after `corrupt`.
    public init(_ arguments: [String]) throws(CommandError) {
        self.init()
        try ChaosFlags.parse(arguments, Self.flags) { given throws(UsageError) in
            members = try given.value(of: Self.membersFlag) ?? members
            seed = try given.value(of: ChaosFlags.seed)
            data = try given.value(of: ChaosFlags.data)
        }
    }

    public var cases: [CorruptionCase] { CorruptionCase.all(members: members, seed: seed ?? 0) }

    /// The command that repeats this test.
    public var command: String { "swift run -c release chaos corrupt --members \(members) --seed \(seed ?? 0)" }

    /// The options of the workload that runs during the test.
    public var run: RunOptions {
        var run = RunOptions()
        run.nemeses = []
        run.seconds = 2
        run.members = members
        run.rate = Self.rate
        run.valueBytes = RunOptions.damageValueBytes
        run.seed = seed
        return run
    }
}
