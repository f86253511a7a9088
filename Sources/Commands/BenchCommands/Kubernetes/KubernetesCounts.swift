internal import CommandCore
internal import JSON

/// The results of `bench kubernetes`, as text and as JSON.
struct KubernetesCounts: Sendable {
    /// A cluster keeps up if the p99 of calls and of watch events is below this.
    static let latencyMax = Duration.milliseconds(100)

    var activities: [KubernetesMix.Activity: BenchCounts] = [:]
    /// For each put that a watcher has received, the time since it was sent.
    var events = BenchCounts()
    /// Activities that had not begun at the end, because too many were in progress.
    var missed = 0
    var time = Duration.zero

    mutating func merge(_ other: KubernetesCounts) {
        for (activity, counts) in other.activities { activities[activity, default: BenchCounts()].merge(counts) }
        events.merge(other.events)
    }

    var calls: BenchCounts { activities.values.reduce(into: BenchCounts()) { $0.merge($1) } }

    var failures: [String: Int] { calls.failures.merging(events.failures, uniquingKeysWith: +) }

    var keepsUp: Bool {
        missed == 0 && failures.isEmpty && [calls, events].allSatisfy { $0.latencies.quantile(0.99) < Self.latencyMax }
    }

    private var rows: [(name: String, counts: BenchCounts)] {
        let named: [(String, BenchCounts?)] = [
            ("lease renewals", activities[.leaseRenewal]), ("node status", activities[.nodeStatus]),
            ("pods and events", activities[.pod]), ("pages of lists", activities[.eventList]), ("all calls", calls),
            ("watch events", events),
        ]
        return named.map { name, given in
            var counts = given ?? BenchCounts()
            counts.time = time
            return (name, counts)
        }
    }

    var table: TextTable {
        TextTable(
            ["", "done", "failed", "a second"] + BenchReport.quantiles.map(\.name),
            rows.map { [$0.name] + BenchReport.cells(of: $0.counts) })
    }

    func lines(nodes: Int) -> Lines {
        var lines = table.lines
        for (reason, count) in failures.sorted(by: { $0.key < $1.key }) { lines.add("\(count) times: \(reason)") }
        if missed > 0 { lines.add("\(missed) activities did not begin in time") }
        let limit = DurationText.write(Self.latencyMax)
        lines.add(
            keepsUp
                ? "the cluster keeps up with \(nodes) nodes: p99 is below \(limit)"
                : "the cluster does not keep up with \(nodes) nodes: that needs a p99 below \(limit), and no failures")
        return lines
    }

    func json(nodes: Int) -> JSONValue {
        let results: [(name: String, value: JSONValue)] = rows.map { name, counts in
            (name.split(separator: " ").joined(separator: "_"), .object(BenchReport.members(of: counts)))
        }
        return .members([
            "workload": .text("kubernetes"), "nodes": .number(nodes), "keeps_up": .flag(keepsUp),
            "missed": .number(missed), "results": .object(results),
        ])
    }
}
