/// What a campaign must have covered, so that a result without violations means something.
enum CoverageRequirements {
    /// H2: minimum medians in a campaign with the full profile.
    static let medians: [(counter: Counter, least: Int)] = [
        (.elections, 2), (.snapshotsInstalled, 1), (.powerLosses, 1), (.answered, 800),
    ]
    static let medianFaults = 5
    static let medianFaultClasses = 3
    /// Minimum number of runs for useful medians.
    static let runsMin = 50
    /// Minimum number of runs after which every rare event must have happened.
    static let markedRunsMin = 1_000

    static func findings(in campaign: Campaign) -> [Violation] {
        let statistics = campaign.statistics
        var findings: [Violation] = []
        if campaign.options.profile == .full, statistics.runs >= runsMin {
            findings += vacuity(statistics).map { Violation(.h2, at: 0, $0) }
        }
        if campaign.options.profile == .full, statistics.runs >= markedRunsMin {
            let missing = Mark.allCases.filter { statistics.runs(hitting: $0) == 0 }
            findings += missing.map {
                Violation(.h3, at: 0, "no \(CampaignSummary.words($0.name)) in \(statistics.runs) runs")
            }
        }
        if campaign.options.hasCanary { findings += silence(of: campaign).map { Violation(.h5, at: 0, $0) } }
        return findings
    }

    private static func vacuity(_ statistics: CampaignStatistics) -> [String] {
        var texts = medians.compactMap { floor in
            statistics.median(floor.counter) >= floor.least
                ? nil
                : "the median run has \(statistics.median(floor.counter)) \(CampaignSummary.words(floor.counter.name)), the minimum is \(floor.least)"
        }
        if statistics.medianFaults < medianFaults {
            texts.append("the median run has \(statistics.medianFaults) faults, the minimum is \(medianFaults)")
        }
        if statistics.medianFaultClasses < medianFaultClasses {
            texts.append(
                "the median run has \(statistics.medianFaultClasses) classes of faults, the minimum is \(medianFaultClasses)"
            )
        }
        return texts
    }

    private static func silence(of campaign: Campaign) -> [String] {
        guard !campaign.isOver else { return [] }
        let reported = Set(campaign.failures.map(\.report.seed))
        return campaign.options.seeds.filter { Canary.isHit($0) && !reported.contains($0) }
            .map { "the injected failure of seed \($0) was not reported" }
    }
}

/// Injects a failure into one seed in a hundred, to test that a campaign reports failures (H5).
public enum Canary {
    public static func isHit(_ seed: UInt64) -> Bool { seed % 100 == 37 }

    /// Adds the failure to the report of a selected seed.
    public static func sing(_ report: inout RunReport) {
        guard isHit(report.seed) else { return }
        report.violations.append(
            Violation(.h5, at: report.nanoseconds, "injected failure of seed \(report.seed) (--canary)"))
    }
}

/// The printed summary of a campaign.
public enum CampaignSummary {
    public static func lines(_ campaign: Campaign) -> [String] {
        let statistics = campaign.statistics
        var lines = [headline(campaign), speed(statistics)]
        lines.append("  \(pad("per run", 24))\(right("sum", 16))\(right("median", 12))")
        for counter in Counter.allCases {
            lines.append(row(words(counter.name), statistics.sums[counter], statistics.median(counter)))
        }
        lines.append(row("faults", statistics.sums.faults, statistics.medianFaults))
        lines.append(row("classes of faults", nil, statistics.medianFaultClasses))
        lines.append("  rare events, with the number of runs that had them: \(marks(statistics))")
        if campaign.options.twice != .none {
            lines.append("  \(statistics.comparedRuns) seeds ran twice, \(statistics.differingRuns) differed")
        }
        if campaign.options.hasCanary {
            let sung = campaign.failures.count { $0.report.violations.contains { $0.invariant == .h5 } }
            lines.append("  \(sung) injected failures were reported (--canary)")
        }
        return lines
    }

    private static func headline(_ campaign: Campaign) -> String {
        let statistics = campaign.statistics
        let seeds = campaign.options.seeds
        return
            "\(statistics.runs + statistics.lostRuns) runs of seeds \(seeds.lowerBound)..<\(seeds.upperBound), profile"
            + " \(campaign.options.profile.rawValue), \(campaign.failures.count) failed, \(statistics.excusedRuns) not checked for recovery, because a majority of disks was lost"
    }

    private static func speed(_ statistics: CampaignStatistics) -> String {
        "  simulated \(statistics.simulatedNanoseconds / 1_000_000_000) s in \(statistics.processorNanoseconds / 1_000_000_000) s of CPU time:"
            + " \(Int(statistics.ratio)) s per CPU second"
    }

    private static func marks(_ statistics: CampaignStatistics) -> String {
        Mark.allCases.map { "\(words($0.name)) \(statistics.runs(hitting: $0))" }.joined(separator: ", ")
    }

    private static func row(_ name: String, _ sum: Int?, _ median: Int) -> String {
        "  \(pad(name, 24))\(right(sum.map(String.init) ?? "", 16))\(right("\(median)", 12))"
    }

    /// Converts `tornTailCut` to `torn tail cut`.
    static func words(_ name: String) -> String {
        name.reduce(into: "") { text, character in
            text += character.isUppercase ? " \(character.lowercased())" : String(character)
        }
    }

    private static func pad(_ text: String, _ width: Int) -> String {
        text + String(repeating: " ", count: max(1, width - text.count))
    }

    private static func right(_ text: String, _ width: Int) -> String {
        String(repeating: " ", count: max(1, width - text.count)) + text
    }
}
