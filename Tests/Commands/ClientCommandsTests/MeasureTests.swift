import TestKit
import Testing

@testable import ClientCommands
@testable import BenchCommands

@Suite struct MeasureTests {
    @Test func `quantiles are those of a sorted list, to within 3 percent`() {
        var (histogram, all) = (LatencyHistogram(), [Duration]())
        for _ in 0..<5_000 {
            // Many orders of magnitude, so that every bucket width is used.
            let duration = Duration.nanoseconds(Int64.random(in: 1...(10 << Int64.random(in: 0...40))))
            histogram.record(duration)
            all.append(duration)
        }
        all.sort()
        expectTrue(histogram.least == all[0] && histogram.most == all[4_999] && histogram.count == 5_000)
        for part in [0.0001, 0.1, 0.5, 0.9, 0.99, 0.999, 1] {
            let exact = all[max(1, Int((5_000 * part).rounded(.up))) - 1]
            let found = histogram.quantile(part)
            expectTrue(found >= exact && found <= exact + exact * 0.0313, "\(part): \(found), not \(exact)")
        }
        expectEqual(histogram.count(over: .zero, upTo: .seconds(1 << 20)), 5_000)
    }

    @Test func `histograms that are merged are as one`() {
        var (one, other, both) = (LatencyHistogram(), LatencyHistogram(), LatencyHistogram())
        for number in 1...1_000 {
            let duration = Duration.microseconds(number * number)
            both.record(duration)
            if number.isMultiple(of: 3) { one.record(duration) } else { other.record(duration) }
        }
        one.merge(other)
        expectTrue(one.quantile(0.5) == both.quantile(0.5) && one.least == both.least && one.most == both.most)
        expectTrue(one.count == 1_000 && abs(one.mean / both.mean - 1) < 1e-9)
    }
}
