/// The longest time without any response from the cluster.
public struct Availability: Hashable, Sendable {
    /// The length of that time, in nanoseconds.
    public var longestGap: UInt64 = 0
    /// The start of this time, in nanoseconds since the start of the run.
    public var gapStart: UInt64 = 0

    public init(_ operations: [Operation]) {
        self.init(
            results: operations.filter(\.outcome.gotResponse).map(\.end), from: operations.map(\.start).min() ?? 0,
            through: operations.map(\.end).max() ?? 0)
    }

    /// The longest time in which no client incremented a counter.
    init(_ events: [LockEvent]) {
        let times = events.map(\.time)
        let responses = events.filter { if case .counted = $0.kind { true } else { false } }
        self.init(results: responses.map(\.time), from: times.min() ?? 0, through: times.max() ?? 0)
    }

    init(_ workloadEvents: [WorkloadEvent]) {
        self.init(
            results: workloadEvents.filter { $0.ending == .responded }.map(\.end),
            from: workloadEvents.map(\.start).min() ?? 0,
            through: workloadEvents.map(\.end).max() ?? 0)
    }

    /// - Parameter results: the times of all responses, in any order.
    init(results: [UInt64], from start: UInt64, through end: UInt64) {
        var earlier = start
        for end in results.sorted() + [end] {
            if end > earlier, end - earlier > longestGap {
                longestGap = end - earlier
                gapStart = earlier
            }
            earlier = max(earlier, end)
        }
    }
}
