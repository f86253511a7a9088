/// The latencies of successful operations that started in one phase.
struct Latencies: Hashable, Sendable {
    private static let parts = [0.5, 0.9, 0.99, 0.999, 1]

    var phase: Phase
    var count: Int
    /// The median, the 90th, 99th and 99.9th percentile, and the maximum, in nanoseconds.
    var quantiles: [UInt64]

    /// Omits phases without successful operations.
    static func byPhase(of history: History, _ spans: [Span]) -> [Self] {
        let ends = history.phases.dropFirst().map(\.start) + [.max]
        return zip(history.phases, ends).compactMap { phase, end in
            guard phase.phase != .finalReads else { return nil }
            let times = spans.filter { $0.ending == .responded && $0.start >= phase.start && $0.start < end }
                .map(\.nanoseconds).sorted()
            guard !times.isEmpty else { return nil }
            let quantiles = parts.map { times[min(times.count - 1, Int(Double(times.count) * $0))] }
            return Self(phase: phase.phase, count: times.count, quantiles: quantiles)
        }
    }
}
