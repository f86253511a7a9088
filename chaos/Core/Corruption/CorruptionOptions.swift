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

    /// Parses the arguments after `corrupt`.
    public init(_ arguments: [String]) throws(CommandError) {
        var rest = arguments[...]
        while let (flag, value) = try rest.popFlag(of: ["--members", "--seed", "--data"]) {
            switch flag {
            case "--members":
                guard let number = Int(value), [3, 5].contains(number) else {
                    throw .usage("--members \(value): must be 3 or 5")
                }
                members = number
            case "--seed":
                guard let number = UInt64(value) else {
                    throw .usage("--seed \(value): must be a number from 0 to \(UInt64.max)")
                }
                seed = number
            default: data = value
            }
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
