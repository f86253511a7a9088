/// The result of one run.
public struct RunReport: Hashable, Sendable {
    public var seed: UInt64
    public var profile: Profile
    /// Empty if the run passed.
    public var violations: [Violation]
    public var counters: Counters
    public var marks: Marks
    /// Identifies the run: the same seed gives the same hash on any machine.
    public var traceHash: UInt64
    /// Duration in nanoseconds of simulated time.
    public var nanoseconds: UInt64
    /// Why the cluster was not expected to recover; nil if it was.
    public var livenessSkipReason: String?
}

extension RunReport {
    package init(
        of options: RunOptions, violations: [Violation], counters: Counters, traceHash: UInt64, nanoseconds: UInt64
    ) {
        self.init(
            seed: options.seed, profile: options.profile, violations: violations, counters: counters, marks: Marks(),
            traceHash: traceHash, nanoseconds: nanoseconds, livenessSkipReason: nil)
    }

    /// The report of a run that ended with its process, because an invariant of the code under test failed. It contains nothing else.
    public init(of seed: UInt64, profile: Profile, endedBy finding: String) {
        self.init(
            seed: seed, profile: profile, violations: [Violation(.own, at: 0, finding)], counters: Counters(),
            marks: Marks(),
            traceHash: 0, nanoseconds: 0, livenessSkipReason: nil)
    }
}
