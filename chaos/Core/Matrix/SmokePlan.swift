/// The runs of `chaos` without arguments: a demonstration of about one minute. Network faults are not included, because they need more time to hit
/// all their targets.
public enum SmokePlan {
    private static let secondsPerRun = 20
    private static let mixes: [(Workload, [Nemesis])] = [
        (.register, [.kill, .pause]), (.watch, [.kill]), (.bank, [.kill]),
    ]

    /// Each name is also that of the run's directory.
    public static func runs(seed: UInt64) -> [(name: String, options: RunOptions)] {
        mixes.map { workload, nemeses in
            var options = RunOptions()
            options.workload = workload
            options.nemeses = nemeses
            options.seconds = secondsPerRun
            options.seed = seed
            return (([workload.rawValue] + nemeses.map(\.rawValue)).joined(separator: "-"), options)
        }
    }
}
