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
        try take(arguments, Self.flags + ["--resume"])
    }

    /// Parses the arguments after `soak`, which has no time limit.
    public init(soak arguments: [String]) throws(CommandError) {
        self.init()
        seconds = Self.secondsAllowed.upperBound
        try take(arguments, Self.flags)
    }

    private static let flags = ["--time", "--run", "--seed", "--data"]

    private mutating func take(_ arguments: [String], _ flags: [String]) throws(CommandError) {
        var rest = arguments[...]
        while let (flag, value) = try rest.popFlag(of: flags) {
            switch flag {
            case "--time": seconds = try Self.seconds(flag, value, Self.secondsAllowed)
            case "--run": secondsPerRun = try Self.seconds(flag, value, RunOptions.damageSecondsMin...3_600)
            case "--seed":
                guard let number = UInt64(value) else {
                    throw .usage("--seed \(value): must be a number from 0 to \(UInt64.max)")
                }
                seed = number
            default:
                data = value
                resumes = flag == "--resume"
            }
        }
    }

    /// Parses a number of seconds, or of minutes or hours with the suffix `m` or `h`.
    private static func seconds(
        _ flag: String, _ value: String, _ allowed: ClosedRange<Int>
    ) throws(CommandError) -> Int {
        let units = ["s": 1, "m": 60, "h": 3_600]
        let unit = value.last.flatMap { units[String($0)] }
        let number = Int(unit == nil ? value : String(value.dropLast())) ?? -1
        let (seconds, overflow) = number.multipliedReportingOverflow(by: unit ?? 1)
        guard !overflow, allowed.contains(seconds) else {
            throw .usage(
                "\(flag) \(value): must be from \(allowed.lowerBound)s to \(allowed.upperBound)s, such as 90s, 30m or 2h"
            )
        }
        return seconds
    }
}
