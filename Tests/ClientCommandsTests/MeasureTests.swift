import Testing

@testable import ClientCommands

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
        #expect(histogram.least == all[0] && histogram.most == all[4_999] && histogram.count == 5_000)
        for part in [0.0001, 0.1, 0.5, 0.9, 0.99, 0.999, 1] {
            let exact = all[max(1, Int((5_000 * part).rounded(.up))) - 1]
            let found = histogram.quantile(part)
            #expect(found >= exact && found <= exact + exact * 0.0313, "\(part): \(found), not \(exact)")
        }
        #expect(histogram.count(over: .zero, upTo: .seconds(1 << 20)) == 5_000)
    }

    @Test func `histograms that are merged are as one`() {
        var (one, other, both) = (LatencyHistogram(), LatencyHistogram(), LatencyHistogram())
        for number in 1...1_000 {
            let duration = Duration.microseconds(number * number)
            both.record(duration)
            if number.isMultiple(of: 3) { one.record(duration) } else { other.record(duration) }
        }
        one.merge(other)
        #expect(one.quantile(0.5) == both.quantile(0.5) && one.least == both.least && one.most == both.most)
        #expect(one.count == 1_000 && abs(one.mean / both.mean - 1) < 1e-9)
    }

    @Test(arguments: [
        ("5s", 5_000), ("1m30s", 90_000), ("1.5h", 5_400_000), ("250ms", 250), ("1d", 86_400_000), ("0s", 0),
        ("5", nil), ("", nil), ("s", nil), ("-5s", nil), ("5 s", nil), ("5x", nil), ("999999999h", nil),
        ("1.2.3s", nil),
    ])
    func `a time has a unit`(_ text: String, _ milliseconds: Int?) {
        #expect(DurationText.read(text) == milliseconds.map { .milliseconds($0) })
    }

    @Test(arguments: [
        (Duration.microseconds(1_237), "1.24ms"), (.seconds(5), "5s"), (.seconds(100), "100s"),
        (.nanoseconds(7), "7ns"), (.milliseconds(250), "250ms"), (.zero, "0ns"), (.microseconds(10_049), "10ms"),
    ])
    func `a time is written with three digits`(_ duration: Duration, _ text: String) {
        #expect(DurationText.write(duration) == text)
    }

    @Test func `a value that was set in a large unit is printed in it`() {
        for text in ["7d", "36h", "90s", "250ms"] {
            #expect(DurationText.read(text).map(DurationText.exact) == text)
        }
    }

    @Test(arguments: [
        ("wacth", "watch"), ("wach", "watch"), ("lok", "lock"), ("ge", "get"), ("comp", "completion"), ("xyz", nil),
        ("g", nil),
    ])
    func `a misspelled name gets a suggestion`(_ word: String, _ name: String?) {
        let names = ["get", "put", "watch", "lock", "completion"]
        #expect(Suggestion.nearest(to: word, among: names) == name)
    }

    @Test("a whole text in the place of a name is not compared with names")
    func longWord() {
        #expect(Suggestion.nearest(to: String(repeating: "get ", count: 1 << 20), among: ["get"]) == nil)
    }
}
