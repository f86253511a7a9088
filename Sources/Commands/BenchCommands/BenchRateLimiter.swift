internal import Synchronization

/// Schedules the operations of all workers of a benchmark, and ends the benchmark.
final class BenchRateLimiter: Sendable {
    private let plan: BenchPlan
    let start = ContinuousClock.now
    private let begun = Atomic(0)
    private let ended = Atomic(0)
    private let failed = Atomic(0)
    private let isStopped = Atomic(false)

    init(_ plan: BenchPlan) { self.plan = plan }

    /// The number of completed operations.
    var count: Int { ended.load(ordering: .relaxed) }

    /// Starts no further operations. Running ones still complete.
    func stop() { isStopped.store(true, ordering: .relaxed) }

    func countFailure() {
        if failed.wrappingAdd(1, ordering: .relaxed).newValue >= plan.failuresMax { stop() }
    }

    func countOne() { ended.wrappingAdd(1, ordering: .relaxed) }

    /// Waits until the next operation may start. Returns the time from which its latency is measured; nil if there is no further operation.
    ///
    /// With a fixed rate this is the scheduled start time, not the actual one. So if the cluster pauses, the latencies include the delay of all
    /// operations that were due in the meantime, not only of the running ones (this avoids coordinated omission).
    func next() async -> ContinuousClock.Instant? {
        let number = begun.wrappingAdd(1, ordering: .relaxed).oldValue
        if case .after(let operations) = plan.end, number >= operations { return nil }
        var due = ContinuousClock.now
        if let rate = plan.rate {
            let turn = start + .seconds(Double(number) / Double(rate))
            // Does not wait for an operation that is scheduled after the end.
            if case .at(let time) = plan.end, turn >= start + time { return nil }
            // Cancellation ends the sleep early. The check of `isStopped` or the operation itself then handles it.
            if turn > due { try? await Task.sleep(until: turn, clock: .continuous) }
            due = turn
        }
        if case .at(let time) = plan.end, due >= start + time { return nil }
        return isStopped.load(ordering: .relaxed) || Task.isCancelled ? nil : due
    }
}
