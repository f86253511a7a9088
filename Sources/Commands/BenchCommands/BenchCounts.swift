internal import Holdfast

/// The results of the operations of a benchmark, or of one of its workers.
struct BenchCounts: Sendable {
    var latencies = LatencyHistogram()
    /// The number of failures, by kind of error.
    var failures: [String: Int] = [:]
    /// The time from the start of the first operation to the end of the last.
    var time = Duration.zero

    var failureCount: Int { failures.values.reduce(0, +) }
    var perSecond: Double { time > .zero ? Double(latencies.count) / (time / .seconds(1)) : 0 }

    mutating func fail(_ error: any Error) {
        failures[(error as? HoldfastError).map { "\($0.code): \($0.message)" } ?? "\(error)", default: 0] += 1
    }

    mutating func merge(_ other: BenchCounts) {
        latencies.merge(other.latencies)
        failures.merge(other.failures, uniquingKeysWith: +)
    }
}
