internal import Arguments

/// Whether a run passes, and why not.
public struct RunResult: Hashable, Sendable {
    /// With fewer successful operations, a run proves nothing.
    public static let responsesMin = 1_000
    /// The maximum percentage of operations without a response, among those far from any fault.
    public static let withoutResponsePercentMax = 5

    public var counts: OperationCounts
    public var availability: Availability
    public var anomalies: [Anomaly]
    public var totals: Totals
    /// Problems besides the data, one sentence each.
    public var problems: [String]
    /// Only for the workload `lock`.
    public var holds: LockSummary?
    /// Only for the workload `program`.
    var program: ProgramSummary?
    /// The number of injected faults by nemesis, in the order in which they were named.
    public var faultCounts: [(nemesis: Nemesis, count: Int)] {
        nemeses.map { nemesis in (nemesis, injected.count { $0 == nemesis }) }
    }

    private let nemeses: [Nemesis]
    private let injected: [Nemesis]

    public init(_ history: History) {
        nemeses = history.options.nemeses
        injected = history.faults.map(\.nemesis)
        problems = history.remarks
        switch history.options.workload {
        case .register:
            counts = OperationCounts(history.operations)
            availability = Availability(history.operations)
            anomalies = RegisterChecker.anomalies(in: history)
        case .watch, .bank, .append, .set, .lease, .topic, .unique, .partition, .election, .mirror, .features:
            counts = OperationCounts(history.workloadEvents)
            availability = Availability(history.workloadEvents)
            anomalies = WorkloadChecker.anomalies(in: history)
        case .lock:
            let summary = LockSummary(history)
            counts = OperationCounts(history.holds)
            availability = Availability(history.holds)
            anomalies = LockChecker.anomalies(in: history)
            problems += summary.problems
            holds = summary
        case .program:
            let timeline = ProgramTimeline(history.programEvents)
            let summary = ProgramSummary(history, timeline)
            counts = OperationCounts()
            counts.responded = summary.entries
            availability = Availability([Operation]())
            anomalies = ProgramChecker.anomalies(in: history, timeline)
            problems += summary.problems
            program = summary
        }
        totals = Totals(history, counts, anomalies)
        problems += Self.problems(of: history, responded: counts.responded)
    }

    public var isGood: Bool { verdict == .pass }

    public var verdict: Verdict {
        guard anomalies.isEmpty, problems.allSatisfy({ $0.hasPrefix(Verdict.gap) }) else { return .fail }
        return problems.isEmpty ? .pass : .inconclusive
    }

    private static func problems(of history: History, responded: Int) -> [String] {
        let missed = history.options.nemeses.flatMap { Self.missed(by: $0, in: history) }
        // A user's program need not make a minimum number of requests, and `chaos` does not check its data.
        guard history.options.workload != .program else { return missed }
        var problems: [String] = []
        if responded < responsesMin {
            problems.append(
                "\(Verdict.gap)only \(responded) operations were answered, the minimum is \(responsesMin). Use a longer --time."
            )
        }
        problems += missed
        problems += damageProblems(in: history)
        let leftOut = history.leftOut
        for number in 1...history.options.members
        where !leftOut.contains(number) && !history.evidence.contains(where: { $0.member == number }) {
            problems.append("invalid run: the final data of m\(number) was not read")
        }
        if Set(history.evidence.map(\.finalRevision)).count > 1 {
            problems.append("invalid run: the final data of the members was read at different revisions")
        }
        problems += OverloadCheck.problems(about: history)
        let windows = FaultWindows(history.faults)
        let calm = OperationCounts(
            history.operations.lazy.filter { !windows.touch($0) && !leftOut.contains($0.member) })
        let withoutResponse = calm.unknown + calm.failed
        if withoutResponse * 100 > calm.total * withoutResponsePercentMax {
            problems.append(
                "\(withoutResponse) of \(calm.total) operations failed while no fault was active; the limit is"
                    + " \(withoutResponsePercentMax) %")
        }
        return problems
    }

    /// Returns wrong reactions to damage, and kinds of damage that never had the planned effect.
    private static func damageProblems(in history: History) -> [String] {
        guard let plan = history.options.damagePlan else { return [] }
        var problems = history.damages.filter { $0.finding.ending == .wrong }.map {
            "\($0.kind.rawValue) of m\($0.member) (\($0.damage)): \($0.finding.text)"
        }
        let endings = Set(history.damages.map { [$0.kind.rawValue, $0.finding.ending.rawValue] })
        for kind in DamageKind.repaired where !endings.contains([kind.rawValue, "repaired"]) {
            problems.append("no member repaired itself after the damage \(kind.rawValue), which was planned")
        }
        for kind in plan.rejections.map(\.kind) where !endings.contains([kind.rawValue, "refused"]) {
            problems.append("no member refused to start after the damage \(kind.rawValue), which was planned")
        }
        return problems
    }

    /// Returns the planned targets that a nemesis did not hit.
    private static func missed(by nemesis: Nemesis, in history: History) -> [String] {
        let hit = Set(history.faults.filter { $0.nemesis == nemesis }.map(\.target))
        guard !hit.isEmpty else {
            return ["\(Verdict.gap)the nemesis \(nemesis.rawValue) injected no fault. Use a longer --time."]
        }
        // With a user's program the members' faults fall into a short time, in which one fault often removes the leader
        // that another one waits for.
        guard history.options.workload != .program else { return [] }
        let missed = history.options.schedule.targetsDue(of: nemesis).filter {
            !hit.contains($0) && ($0 != .follower || history.options.members > 1)
        }
        return missed.map {
            "\(Verdict.gap)the nemesis \(nemesis.rawValue) missed its planned target \($0.rawValue)."
                + " Use a longer --time."
        }
    }
}

extension RunResult {
    /// The number of anomalies that are described in full.
    private static let anomaliesShown = 5
    private static let problemsShown = 20

    /// One line.
    public var summary: String {
        let faults = faultCounts.map { "\($0.count) × \($0.nemesis.rawValue)" }.joined(separator: ", ")
        let anomalyCount =
            anomalies.count < RegisterChecker.anomaliesMax
            ? CountText.text(anomalies.count, "anomaly", "anomalies") : "many anomalies"
        if let program {
            return
                "\(verdict): \(program.text), faults of members: \(faults.isEmpty ? "none" : faults), \(anomalyCount)"
        }
        return "\(verdict): \(counts.total) operations (\(counts.responded) answered,"
            + " \(counts.unknown) unknown, \(counts.failed) failed), faults: \(faults.isEmpty ? "none" : faults),"
            + " longest unavailability \(Seconds.text(availability.longestGap)) (at"
            + " \(Seconds.text(availability.gapStart))), \(totals.promise), \(anomalyCount)"
    }

    /// The complete result; the summary comes last.
    public var lines: [String] { (holds?.lines ?? program?.lines ?? []) + findings + [summary] }

    /// The anomalies and errors, the smallest proof first. Empty if there are none.
    public var findings: [String] {
        var lines = problems.prefix(Self.problemsShown).map { $0 }
        if problems.count > lines.count { lines.append("… and \(problems.count - lines.count) more problems") }
        for anomaly in anomalies.prefix(Self.anomaliesShown) { lines += anomaly.lines }
        if anomalies.count > Self.anomaliesShown {
            lines.append("… and \(anomalies.count - Self.anomaliesShown) more anomalies")
        }
        return lines
    }
}

/// Checks the effect of an overload on the workload's requests: they must take longer during it, but not after it.
enum OverloadCheck {
    /// The median latency after the overload may be this many times the latency before it, plus a constant, because other programs use the machine
    /// too.
    private static let factor: UInt64 = 5
    private static let grace: UInt64 = 20_000_000

    /// Returns nothing without the nemesis `overload`, or if there is not enough data.
    static func problems(about history: History) -> [String] {
        let activeFaults = history.faults.filter { $0.nemesis == .overload }.map { $0.start..<max($0.start, $0.end) }
        guard !activeFaults.isEmpty, let before = median(history, in: [range(of: .healthy, history)]) else { return [] }
        var problems: [String] = []
        let after = median(history, in: [range(of: .settle, history)])
        // Other programs may have slowed down the phase before or the phase after the overload, but hardly both.
        if let during = median(history, in: activeFaults), during <= min(before, after ?? before) {
            problems.append("\(Verdict.gap)requests took no longer during the overload than before")
        }
        if let after, after > factor * before + grace {
            problems.append(
                "the cluster did not recover from the overload: the median latency was \(Seconds.text(before, digits: 3))"
                    + " before it and \(Seconds.text(after, digits: 3)) after it")
        }
        return problems
    }

    private static func range(of phase: Phase, _ history: History) -> Range<UInt64> {
        guard let place = history.phases.firstIndex(where: { $0.phase == phase }) else { return 0..<0 }
        let next = history.phases.dropFirst(place + 1).first
        return history.phases[place].start..<(next?.start ?? .max)
    }

    /// Returns the median latency in nanoseconds of successful operations that started in these times.
    private static func median(_ history: History, in ranges: [Range<UInt64>]) -> UInt64? {
        let times = history.operations.filter { operation in
            operation.outcome.gotResponse && ranges.contains { $0.contains(operation.start) }
        }.map { $0.end - $0.start }.sorted()
        return times.isEmpty ? nil : times[times.count / 2]
    }
}
