internal import Arguments
public import LocalCluster

/// The options of `chaos all` and `chaos soak`.
public struct MatrixOptions: Hashable, Sendable {
    public static let secondsAllowed = 60...7 * 24 * 3_600

    /// The total duration of all runs, without the time to start them and to check their results.
    public var seconds = 1_800
    public var secondsPerRun = 60
    public var seed: UInt64?
    /// The data directory; nil for a new temporary one.
    public var data: String?
    /// Whether to continue the runs that the data directory already contains.
    public var resumes = false

    public init() {}

    /// Parses the arguments after `all`.
    public init(_ arguments: [String]) throws(CommandError) {
        self.init()
        try take(arguments, data: ChaosFlags.data.withAlias("resume"))
    }

    /// Parses the arguments after `soak`, which has no time limit.
    public init(soak arguments: [String]) throws(CommandError) {
        self.init()
        seconds = Self.secondsAllowed.upperBound
        try take(arguments, data: ChaosFlags.data)
    }

    private static let time = Flag<Int>("time", .time(.seconds, in: secondsAllowed))
    private static let runTime = Flag<Int>("run", .time(.seconds, in: RunOptions.damageSecondsMin...3_600))
    /// All flags but that for the directory.
    static let flags: [any FlagDescription] = [time, runTime, ChaosFlags.seed]

    private mutating func take(_ arguments: [String], data directory: Flag<String>) throws(CommandError) {
        try ChaosFlags.parse(arguments, Self.flags + [directory]) { given throws(UsageError) in
            seconds = try given.value(of: Self.time) ?? seconds
            secondsPerRun = try given.value(of: Self.runTime) ?? secondsPerRun
            seed = try given.value(of: ChaosFlags.seed)
            data = try given.value(of: directory)
            resumes = given.flags[directory.name]?.origin == "--resume"
        }
    }
}
