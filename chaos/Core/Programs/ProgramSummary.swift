internal import Arguments

/// The figures of a run of the workload `program`, and whether they prove anything.
struct ProgramSummary: Hashable, Sendable {
    private let options: RunOptions
    private let check: ProgramCheck?
    let entries: Int
    let resources: Int
    /// How often a resource has passed from one copy to another.
    let handovers: Int
    /// The faults of the copies.
    let faults: [Nemesis]
    /// Whether holders were paused or cut off, but none for so long that another copy took over.
    private let lacksTakeover: Bool
    /// The exit codes of copies that have ended by themselves.
    private let exitCodes: [Int]

    init(_ history: History, _ timeline: ProgramTimeline) {
        (options, check) = (history.options, history.programCheck)
        let byResource = timeline.byResource
        (entries, resources) = (timeline.periods.count, byResource.count)
        handovers = byResource.reduce(0) { sum, one in
            sum + zip(one.periods, one.periods.dropFirst()).count { $0.copy != $1.copy }
        }
        let takeovers = timeline.faults.filter { $0.nemesis != .kill }.compactMap(timeline.hasTakeover)
        lacksTakeover = options.copies > 1 && !takeovers.isEmpty && !takeovers.contains(true)
        faults = timeline.faults.map(\.nemesis)
        exitCodes = history.programEvents.compactMap { if case .ended(let code) = $0.kind { code } else { nil } }
    }

    var problems: [String] {
        var gaps = options.nemeses.filter { CopyFaultPlan.nemeses.contains($0) && !faults.contains($0) }.map {
            "the nemesis \($0.rawValue) hit no copy. Use a longer --time."
        }
        if options.check == nil, entries == 0 {
            gaps.append(
                "nothing was checked. Add --check, or print and flush `enter RESOURCE TOKEN` and `exit RESOURCE`.")
        } else if lacksTakeover {
            gaps.append(
                "no copy took over from a holder that was paused or cut off. Use a shorter TTL, or a longer --time.")
        } else if options.check == nil, options.copies > 1, handovers == 0 {
            gaps.append("no resource passed from one copy to another. Use a longer --time, or a shorter TTL.")
        }
        return gaps.map { Verdict.gap + $0 }
    }

    /// A summary for the last output line of a run.
    var text: String {
        let checked = check.map { $0.exitCode == 0 ? ", --check passed" : ", --check failed" } ?? ""
        return "\(CountText.text(options.copies, "copy", "copies")), \(CountText.text(entries, "entry", "entries")),"
            + " \(CountText.text(handovers, "handover"))\(checked)"
    }

    var lines: [String] {
        let counts = CopyFaultPlan.nemeses.filter(faults.contains).map { nemesis in
            "\(faults.count { $0 == nemesis }) × \(nemesis.rawValue)"
        }
        let errors = exitCodes.count { $0 != 0 }
        return ["faults of copies: \(counts.isEmpty ? "none" : counts.joined(separator: ", "))"]
            + (exitCodes.isEmpty
                ? []
                : ["copies were restarted after \(CountText.text(exitCodes.count, "exit")), \(errors) with an error"])
    }
}
