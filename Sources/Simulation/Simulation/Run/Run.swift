/// One run: first faults and clients, then the liveness phase, then the checks of the whole run.
public enum Run {
    /// Executes the run to its end, or to the first violation.
    ///
    /// - Parameter listener: called with a line for each event.
    /// - Parameter recorder: called with the events that a diagram shows.
    public static func execute(
        _ options: RunOptions, listener: ((String) -> Void)? = nil, recorder: ((TraceEvent) -> Void)? = nil
    ) -> RunReport {
        let world = World(options, trace: Trace(listener: listener, recorder: recorder))
        let start = world.now
        world.begin()
        world.run(until: start + options.faultNanoseconds)
        let livenessSkipReason = world.violations.isEmpty ? LivenessPhase(world).run() : nil
        if world.violations.isEmpty { FinalChecker(world: world).check() }
        return RunReport(
            seed: options.seed, profile: options.profile, violations: world.violations, counters: world.counters,
            marks: world.marks, traceHash: world.trace.hash, nanoseconds: world.now - start,
            livenessSkipReason: livenessSkipReason)
    }
}
