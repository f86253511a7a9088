package import CommandCore
internal import JSON

/// `bench compare`: measures two clusters alternately and compares them.
package struct BenchCompareCommand: CheckingCommand {
    private static let other = Flag("with", .endpoints, "endpoints of the second cluster; required")
    private static let workloads = Workload.allCases.map(\.rawValue).joined(separator: "|")

    static let entry = CommandEntry(
        "compare", [workloads], "measure two clusters in turn, and print the ratios",
        details: "Measures the cluster of --endpoints first. Run nothing else on these machines meanwhile.",
        flags: [other] + BenchPlan.flags,
        examples: [
            .init(
                "bench compare --with 127.0.0.1:12379 put --clients 50 --time 20s",
                "compare with a cluster of another release")
        ]
    ) { line throws(UsageError) in try BenchCompareCommand(line) }

    let plan: BenchPlan
    let other: [String]

    init(_ line: ParsedArguments) throws(UsageError) {
        guard let workload = Workload(rawValue: line.words[0]) else {
            let suggestion = Suggestion.text(for: line.words[0], among: Workload.allCases.map(\.rawValue))
            throw line.problem("\(line.words[0]): use \(Self.workloads)\(suggestion)")
        }
        guard let other = try line.value(of: Self.other) else { throw line.problem("missing --with") }
        self.other = other
        plan = try BenchPlan(workload, line)
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        var (first, second) = (context, context)
        if plan.isJSON { first.options.format = .json }
        second.options.endpoints = other
        let allCounts = (
            try await BenchRun(plan: plan, context: first)(), try await BenchRun(plan: plan, context: second)()
        )
        let rows = Self.rows(allCounts.0, allCounts.1)
        let table = TextTable(
            ["", first.options.endpoints.joined(separator: ","), other.joined(separator: ","), "ratio"],
            rows.map { [$0.name, $0.first, $0.second, DurationText.significant($0.ratio)] })
        let reports = [allCounts.0, allCounts.1].map { BenchReport(plan: plan, counts: $0).json }
        try first.show(
            table.lines,
            json: .members([
                "first": reports[0], "second": reports[1],
                "ratios": .object(rows.map { ($0.name, .fraction($0.ratio, places: 3)) }),
            ]), table: table)
        return allCounts.0.failureCount + allCounts.1.failureCount == 0 ? .done : .failed
    }

    private struct Row {
        var name: String
        var first: String
        var second: String
        /// The result of the second cluster divided by that of the first.
        var ratio: Double
    }

    private static func rows(_ first: BenchCounts, _ second: BenchCounts) -> [Row] {
        let speed = Row(
            name: "a second", first: DurationText.fixed(first.perSecond, places: 0),
            second: DurationText.fixed(second.perSecond, places: 0),
            ratio: first.perSecond > 0 ? second.perSecond / first.perSecond : 0)
        return [speed]
            + BenchReport.quantiles.map { name, part in
                let times = (first.latencies.quantile(part), second.latencies.quantile(part))
                return Row(
                    name: name, first: DurationText.write(times.0), second: DurationText.write(times.1),
                    ratio: times.0 > .zero ? times.1 / times.0 : 0)
            }
    }
}
