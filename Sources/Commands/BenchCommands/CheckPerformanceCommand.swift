package import CommandCore
internal import Holdfast

/// `check perf`: checks for a minute whether a cluster handles a certain load, with the same criteria as etcdctl.
package struct CheckPerformanceCommand: CheckingCommand {
    package static let duration = Flag("time", .duration, "with perf: duration of the test (default: 60s)")

    /// etcdctl's limits for the slowest request and for the standard deviation.
    private static let (slowestMax, deviationMax) = (Duration.milliseconds(500), Duration.milliseconds(100))

    let load: CheckLoad
    let time: Duration

    package init(_ line: ParsedArguments) throws(UsageError) {
        load = try CheckLoad(line, prefix: "/etcdctl-check-perf/")
        time = try line.value(of: Self.duration) ?? .seconds(60)
    }

    package var formats: [OutputFormat] { [.simple] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try await load.checkIsUnused(context)
        let (clients, rate) = load.size.writing
        var plan = BenchPlan(.put)
        (plan.prefix, plan.clients, plan.rate) = (load.prefix, clients, rate)
        (plan.end, plan.keys, plan.keySize, plan.valueSize) = (.at(time), 1_000_000, 276, 1_024)
        let counts = try await BenchRun(plan: plan, context: context)()
        try await load.cleanUp(context)
        var (lines, isGood) = (Lines(), true)
        func evaluate(_ isMet: Bool, _ good: String, _ bad: String) {
            lines.add(isMet ? "PASS: \(good)" : "FAIL: \(bad)")
            isGood = isGood && isMet
        }
        if counts.failureCount > 0 { evaluate(false, "", "too many errors: \(counts.failureCount)") }
        let speed = "\(Int(counts.perSecond.rounded())) writes/s"
        evaluate(counts.perSecond > Double(rate) * 0.9, "Throughput is \(speed)", "Throughput too low: \(speed)")
        let (slowest, deviation) = (counts.latencies.most, counts.latencies.deviation)
        evaluate(
            slowest <= Self.slowestMax, "Slowest request took \(Self.text(slowest))",
            "Slowest request took too long: \(Self.text(slowest))")
        evaluate(
            deviation <= Self.deviationMax, "Stddev is \(Self.text(deviation))",
            "Stddev too high: \(Self.text(deviation))")
        lines.add(isGood ? "PASS" : "FAIL")
        try context.write(lines)
        return isGood ? .done : .failed
    }

    private static func text(_ time: Duration) -> String { "\(DurationText.fixed(time / .seconds(1), places: 3))s" }
}

extension CheckLoad.Size {
    /// The number of clients, and of writes per second.
    fileprivate var writing: (clients: Int, rate: Int) {
        switch self {
        case .small: (50, 150)
        case .medium: (200, 1_000)
        case .large: (500, 8_000)
        case .extraLarge: (1_000, 15_000)
        }
    }
}
