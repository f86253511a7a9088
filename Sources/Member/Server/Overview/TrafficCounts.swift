internal import GRPC
internal import HoldfastAPI

/// Requests by duration, in the form of ``MemberReport/durations``.
struct TrafficCounts {
    private static let bucketCount = 28

    private(set) var durations = [UInt64](repeating: 0, count: bucketCount)
    private(set) var failures: UInt64 = 0

    mutating func count(_ code: StatusCode, after nanoseconds: UInt64) {
        durations[min(64 - (nanoseconds / 1_000).leadingZeroBitCount, Self.bucketCount - 1)] &+= 1
        switch code {
        case .unknown, .deadlineExceeded, .resourceExhausted, .internal, .unavailable, .dataLoss: failures &+= 1
        default: break
        }
    }

    mutating func add(_ report: MemberReport) {
        for (bucket, count) in zip(durations.indices, report.durations) { durations[bucket] &+= count }
        failures &+= report.failures
    }

    /// - Parameter seconds: how long the requests were counted.
    func sample(of seconds: UInt64, at unixSeconds: UInt64) -> TrafficSample {
        var sample = TrafficSample()
        sample.unixSeconds = unixSeconds
        let total = durations.reduce(0, &+)
        (sample.requests, sample.failures) = ((total &+ seconds &- 1) / seconds, (failures &+ seconds &- 1) / seconds)
        (sample.p50Microseconds, sample.p99Microseconds) = (quantile(0.5, of: total), quantile(0.99, of: total))
        return sample
    }

    /// Interpolates within a bucket, as Prometheus does.
    private func quantile(_ share: Double, of total: UInt64) -> UInt64 {
        var left = share * Double(total)
        for (bucket, count) in durations.enumerated() where count > 0 {
            if left <= Double(count) { return UInt64(Double(1 << bucket) / 2 * (1 + left / Double(count))) }
            left -= Double(count)
        }
        return 0
    }
}
