/// A compact histogram of latencies with an error of at most 3 %.
///
/// As in HdrHistogram, each power of two of nanoseconds is divided into 32 buckets of equal width.
struct LatencyHistogram: Sendable {
    private static let bits = 5
    private static let perPower = 1 << bits

    private var counts = [Int](repeating: 0, count: (65 - Self.bits) * Self.perPower)
    private(set) var count = 0
    private(set) var sum = 0.0
    private(set) var least = Duration.zero
    private(set) var most = Duration.zero

    mutating func record(_ duration: Duration) {
        let (seconds, attoseconds) = duration.components
        counts[Self.bucket(UInt64(clamping: seconds * 1_000_000_000 + attoseconds / 1_000_000_000))] += 1
        least = count == 0 ? duration : min(least, duration)
        most = max(most, duration)
        count += 1
        sum += duration / .seconds(1)
    }

    mutating func merge(_ other: LatencyHistogram) {
        guard other.count > 0 else { return }
        for bucket in counts.indices { counts[bucket] += other.counts[bucket] }
        least = count == 0 ? other.least : min(least, other.least)
        most = max(most, other.most)
        count += other.count
        sum += other.sum
    }

    var mean: Duration { count == 0 ? .zero : .seconds(sum / Double(count)) }

    /// The standard deviation, within the precision of the buckets.
    var deviation: Duration {
        guard count > 0 else { return .zero }
        let mean = sum / Double(count)
        let squares = counts.enumerated().reduce(0.0) { squares, next in
            guard next.element > 0 else { return squares }
            let distance = Double(Self.upperBound(of: next.offset)) / 1e9 - mean
            return squares + Double(next.element) * distance * distance
        }
        return .seconds((squares / Double(count)).squareRoot())
    }

    /// The latency that this fraction of the operations did not exceed: 0.5 for the median.
    func quantile(_ part: Double) -> Duration {
        let wanted = max(1, Int((Double(count) * part).rounded(.up)))
        var seen = 0
        for (bucket, held) in counts.enumerated() {
            seen += held
            // Clamped, because a bucket is wider than the range of the values in it.
            if seen >= wanted { return min(max(.nanoseconds(Self.upperBound(of: bucket)), least), most) }
        }
        return most
    }

    /// The number of latencies above `shortest` and up to `longest`, within the precision of the buckets.
    func count(over shortest: Duration, upTo longest: Duration) -> Int {
        counts.enumerated().reduce(0) { sum, next in
            let end = Duration.nanoseconds(Self.upperBound(of: next.offset))
            return end > shortest && end <= longest ? sum + next.element : sum
        }
    }

    private static func bucket(_ nanoseconds: UInt64) -> Int {
        guard nanoseconds >= perPower else { return Int(nanoseconds) }
        let shift = 63 - nanoseconds.leadingZeroBitCount - bits
        return (shift + 1) << bits + Int(nanoseconds >> UInt64(shift)) - perPower
    }

    /// The highest latency in a bucket.
    private static func upperBound(of bucket: Int) -> Int64 {
        guard bucket >= perPower else { return Int64(bucket) }
        let shift = UInt64(bucket >> bits - 1)
        let (end, isOver) = UInt64(bucket & (perPower - 1) + perPower + 1).multipliedReportingOverflow(by: 1 << shift)
        return isOver ? .max : Int64(clamping: end - 1)
    }
}
