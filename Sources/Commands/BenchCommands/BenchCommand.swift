package import CommandCore
internal import JSON

/// `bench put` and the other workloads: measures the throughput and latency of a cluster.
package struct BenchCommand: CheckingCommand {
    /// The group of `bench` commands.
    package static let group = CommandEntry(
        group: "bench", "measure the throughput and latency of a cluster",
        Workload.allCases.map(entry) + [BenchKubernetesCommand.entry, BenchCompareCommand.entry])

    private static func entry(_ workload: Workload) -> CommandEntry {
        CommandEntry(
            workload.rawValue, [], workload.summary,
            details:
                "Deletes its data at the end.\(workload.remains) Ctrl-C ends the measurement early, and prints the results until then.",
            flags: BenchPlan.flags,
            examples: [
                .init("bench \(workload.rawValue) --clients 100 --time 30s", "maximum throughput"),
                .init("bench \(workload.rawValue) --rate 500 --json", "latency at a fixed rate"),
            ]
        ) { line throws(UsageError) in BenchCommand(plan: try BenchPlan(workload, line)) }
    }

    let plan: BenchPlan

    package func run(in context: CommandContext) async throws -> ExitCode {
        var context = context
        if plan.isJSON { context.options.format = .json }
        let counts = try await BenchRun(plan: plan, context: context)()
        let report = BenchReport(plan: plan, counts: counts)
        try context.show(report.lines, json: report.json, table: report.table)
        return counts.failureCount == 0 ? .done : .failed
    }
}
