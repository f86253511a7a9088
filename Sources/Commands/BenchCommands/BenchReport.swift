internal import CommandCore
internal import JSON

/// The results of a benchmark, as text and as JSON.
struct BenchReport {
    static let quantiles: [(name: String, part: Double)] = [
        ("50%", 0.5), ("90%", 0.9), ("99%", 0.99), ("99.9%", 0.999),
    ]
    private static let barWidth = 40

    let plan: BenchPlan
    let counts: BenchCounts

    var summary: String {
        "\(plan.workload.rawValue): \(counts.latencies.count) done in \(DurationText.write(counts.time)), "
            + "\(DurationText.fixed(counts.perSecond, places: 0)) a second, \(counts.failureCount) failed"
    }

    var lines: Lines {
        let latencies = counts.latencies
        var lines = Lines(summary)
        for (reason, count) in counts.failures.sorted(by: { ($1.value, $0.key) < ($0.value, $1.key) }) {
            lines.add("  \(count) times: \(reason)")
        }
        guard latencies.count > 0 else { return lines }
        lines.add("")
        lines.add(
            "latency: \(DurationText.write(latencies.mean)) on average, \(DurationText.write(latencies.least)) to "
                + "\(DurationText.write(latencies.most))")
        for (name, part) in Self.quantiles {
            lines.add("  \(name.padded(toRight: 6)) within \(DurationText.write(latencies.quantile(part)))")
        }
        lines.add("")
        for row in histogram { lines.add(row) }
        return lines
    }

    /// One row for each step of 1, 2, 5, 10, … from the first non-empty one to the last.
    private var histogram: [String] {
        let latencies = counts.latencies
        let steps = (3...12).flatMap { power in
            [1, 2, 5].map { Duration.nanoseconds($0 * (0..<power).reduce(1) { product, _ in product * 10 }) }
        }
        var rows: [(end: Duration, count: Int)] = []
        var start = Duration.zero
        for end in steps where start < latencies.most {
            if end > latencies.least { rows.append((end, latencies.count(over: start, upTo: end))) }
            start = end
        }
        let most = max(rows.map(\.count).max() ?? 1, 1)
        return rows.map { row in
            let bar = String(repeating: "#", count: (row.count * Self.barWidth + most - 1) / most)
            return
                "  up to \(DurationText.write(row.end).padded(toRight: 6)) \(bar.padded(to: Self.barWidth)) \(row.count)"
        }
    }

    var json: JSONValue {
        .object(
            [("workload", .text(plan.workload.rawValue)), ("clients", .number(plan.clients))] + Self.members(of: counts)
        )
    }

    static func members(of counts: BenchCounts) -> [(name: String, value: JSONValue)] {
        let latencies = counts.latencies
        let times =
            [("mean", latencies.mean), ("min", latencies.least), ("max", latencies.most)]
            + quantiles.map { ("p\($0.name.dropLast())", latencies.quantile($0.part)) }
        return [
            ("operations", .number(latencies.count)), ("failed", .number(counts.failureCount)),
            ("seconds", .fraction(counts.time / .seconds(1), places: 3)),
            ("per_second", .fraction(counts.perSecond, places: 1)),
            ("latency_ms", .object(times.map { ($0, .fraction($1 / .milliseconds(1), places: 3)) })),
        ]
    }

    var table: TextTable {
        TextTable(
            ["workload", "done", "failed", "a second"] + Self.quantiles.map(\.name),
            [[plan.workload.rawValue] + Self.cells(of: counts)])
    }

    static func cells(of counts: BenchCounts) -> [String] {
        ["\(counts.latencies.count)", "\(counts.failureCount)", DurationText.fixed(counts.perSecond, places: 0)]
            + quantiles.map { DurationText.write(counts.latencies.quantile($0.part)) }
    }
}
