internal import Arguments
internal import JSON

/// The report of a run as a self-contained HTML page: the result, the proof of an anomaly, statistics, and the command that repeats the run.
public struct Report: Sendable {
    let history: History
    let runResult: RunResult
    let spans: [Span]
    var axis: TimeAxis

    public init(_ history: History, _ runResult: RunResult) {
        self.history = history
        self.runResult = runResult
        spans = history.spans
        let ends = spans.map(\.end) + history.phases.map(\.start) + history.faults.map(\.end)
        axis = TimeAxis(0, ends.max() ?? 1)
    }

    /// The whole page.
    public var html: String {
        Markup.page(runResult.verdict.title, runResult.verdict, about: title) { page in
            addFigures(to: &page)
            addFindings(to: &page)
            if history.options.workload == .program {
                addCopies(to: &page)
            } else {
                addThroughput(to: &page)
                addLatencies(to: &page)
            }
            addRepetition(to: &page)
        }
    }

    private var title: String {
        let options = history.options
        let nemeses = options.nemeses.map(\.rawValue).joined(separator: ", ")
        return
            "\(options.workload.rawValue) on \(CountText.text(options.members, "member")), \(nemeses.isEmpty ? "no faults" : nemeses)"
    }

    // MARK: Figures

    private func addFigures(to page: inout Markup) {
        let faults = runResult.faultCounts.reduce(0) { $0 + $1.count }
        let figures =
            if let program = runResult.program {
                [
                    ("entries", program.entries), ("resources", program.resources), ("handovers", program.handovers),
                    ("faults of copies", program.faults.count), ("faults of members", faults),
                ].map { ($0, Self.grouped($1)) }
            } else {
                [
                    ("answered", runResult.counts.responded), ("unknown", runResult.counts.unknown),
                    ("failed", runResult.counts.failed), ("faults", faults),
                ].map { ($0, Self.grouped($1)) }
                    + [("longest unavailability", Seconds.text(runResult.availability.longestGap))]
            }
        page.element("dl", ["class": "figures"]) { page in
            for (name, figure) in figures + [("anomalies", Self.grouped(runResult.anomalies.count))] {
                page.element("div") { page in
                    page.element("dt", name)
                    page.element("dd", figure)
                }
            }
        }
        for line in runResult.program?.lines ?? [runResult.totals.promise] + (runResult.holds?.lines ?? []) {
            page.element("p", ["class": "note"], line)
        }
    }

    static func grouped(_ number: Int) -> String {
        let digits = Array("\(number)")
        return digits.indices.reduce(into: "") { text, index in
            if index > 0, (digits.count - index).isMultiple(of: 3) { text += "\u{202F}" }
            text.append(digits[index])
        }
    }

    // MARK: Repetition

    private func addRepetition(to page: inout Markup) {
        page.element("h2", "Repeat")
        page.element("pre", history.options.command)
        page.element(
            "p", ["class": "note"],
            "The seed \(history.options.seed ?? 0) repeats the planned faults and requests, but not the timing of the processes. Tested version: \(history.subject)."
        )
    }
}

extension Report {
    /// Light or dark, according to the system setting.
    static let style = """
        :root { color-scheme: light dark; --back: #ffffff; --ink: #1f2328; --soft: #656d76; --rule: #e4e8ec;
          --responded: #3b7dbf; --failed: #8c959f; --unknown: #d18616; --harm: #c4432b; --good: #1a7f37; --bad: #b3261e; }
        @media (prefers-color-scheme: dark) { :root { --back: #14171c; --ink: #e3e7eb; --soft: #98a1ab; --rule: #2c323a;
          --responded: #6aa9e4; --failed: #7d8793; --unknown: #e6a23c; --harm: #e0705a; --good: #56b870; --bad: #f0776c; } }
        body { max-width: 1040px; margin: 0 auto; padding: 24px 20px 64px; background: var(--back); color: var(--ink);
          font: 15px/1.5 system-ui, "DejaVu Sans", sans-serif; }
        h1, h2, h3, p { margin: 0; } h1 { font-size: 34px; line-height: 1.2; }
        h2 { margin: 40px 0 8px; font-size: 18px; } h3 { margin: 24px 0 2px; font-size: 15px; color: var(--bad); }
        header { padding-left: 16px; border-left: 6px solid; } header p { color: var(--ink); }
        .good { color: var(--good); } .bad { color: var(--bad); } .unsure { color: var(--unknown); } .note { color: var(--soft); }
        .figures { display: flex; flex-wrap: wrap; gap: 12px 36px; margin: 24px 0 12px; }
        dt { color: var(--soft); font-size: 13px; } dd { margin: 0; font-size: 22px; font-variant-numeric: tabular-nums; }
        svg { display: block; width: 100%; height: auto; } text { font-size: 12px; fill: var(--ink); }
        .label, .tick, .number { fill: var(--soft); } .tick { text-anchor: middle; } .number { text-anchor: end; }
        .rule { stroke: var(--rule); } .axis { stroke: var(--soft); } .phase { stroke: var(--soft); stroke-dasharray: 2 4; }
        path.responded { fill: var(--responded); } path.failed { fill: var(--failed); } path.unknown { fill: var(--unknown); }
        path.dots { fill: none; stroke-width: 2.5; stroke-linecap: round; stroke-opacity: 0.55; }
        path.dots.responded { stroke: var(--responded); } path.dots.failed { stroke: var(--failed); }
        path.dots.unknown { stroke: var(--unknown); stroke-opacity: 1; }
        rect.band { fill: var(--harm); opacity: 0.1; } rect.fault { fill: var(--harm); opacity: 0.75; } rect.witness { fill: var(--bad); }
        rect.held { fill: var(--responded); } rect.disturbed { fill: var(--unknown); opacity: 0.35; }
        .legend .witness::before { color: var(--bad); } h3 + p { white-space: pre-line; overflow-wrap: anywhere; }
        .legend span { margin-right: 20px; font-size: 13px; color: var(--soft); }
        .legend span::before { content: ""; display: inline-block; width: 10px; height: 10px; margin-right: 6px; background: currentColor; }
        .legend .responded::before { color: var(--responded); } .legend .failed::before { color: var(--failed); }
        .legend .unknown::before { color: var(--unknown); } .legend .fault::before { color: var(--harm); }
        table { margin-top: 12px; border-collapse: collapse; font-variant-numeric: tabular-nums; }
        th, td { padding: 4px 20px 4px 0; text-align: right; font-weight: normal; border-bottom: 1px solid var(--rule); }
        th { color: var(--soft); font-size: 13px; } th:first-child { text-align: left; }
        .runs th, .runs td { text-align: left; } header + .note { margin-top: 16px; } a { color: inherit; }
        pre { margin: 0 0 8px; padding: 12px; white-space: pre-wrap; background: var(--rule); border-radius: 6px; }
        ul { margin: 0; padding-left: 20px; } body { overflow-wrap: anywhere; } .scrolls { overflow-x: auto; overflow-wrap: normal; }
        td { white-space: nowrap; } .runs td { white-space: normal; } .legend span { display: inline-block; }
        rect.perhaps { fill: var(--responded); opacity: 0.4; } .legend .perhaps::before { color: var(--responded); opacity: 0.4; }
        .proof p { margin-top: 6px; font-size: 13px; color: var(--soft); } .proof svg { height: 12px; }
        svg.narrow { display: none; max-width: 440px; }
        @media (max-width: 820px) { svg.wide { display: none; } svg.narrow { display: block; } }

        """
}

/// The anomalies and errors of a run. The smallest proof is drawn as a timeline.
extension Report {
    private static let anomaliesShown = 10

    func addFindings(to page: inout Markup) {
        guard !runResult.isGood else { return }
        page.element("h2", runResult.verdict == .fail ? "Problems" : "Why the run proves nothing")
        if !runResult.problems.isEmpty {
            page.element("ul") { page in for problem in runResult.problems { page.element("li", problem) } }
        }
        for anomaly in runResult.anomalies.prefix(Self.anomaliesShown) {
            page.element("h3", anomaly.kind.name)
            page.element("p", anomaly.explanation)
            addEvidence(of: anomaly, to: &page)
        }
        let more = runResult.anomalies.count - Self.anomaliesShown
        if more > 0 { page.element("p", ["class": "note"], "\(more) more anomalies; run chaos replay to print them.") }
    }

    /// Adds a bar or a dot for each operation or event of the proof, with its description.
    private func addEvidence(of anomaly: Anomaly, to page: inout Markup) {
        var rows = anomaly.operations.map { (start: $0.start, end: $0.end, text: $0.description) }
        rows += anomaly.events.map { (start: $0.time, end: $0.time, text: $0.description) }
        rows += anomaly.workloadEvents.map { (start: $0.start, end: $0.end, text: $0.description) }
        rows += anomaly.faults.map { (start: $0.start, end: $0.end, text: $0.description) }
        rows += anomaly.programEvents.map { (start: $0.latest, end: $0.latest, text: $0.description) }
        guard let start = rows.map(\.start).min(), let end = rows.map(\.end).max() else { return }
        let margin = max(1, (end - start) / 20)
        let axis = TimeAxis(start - min(start, margin), end + margin)
        // The texts are not in the picture, so that they wrap.
        let box = "\(TimeAxis.left) 0 \(axis.right - TimeAxis.left) 12"
        page.element("div", ["class": "proof"]) { page in
            for row in rows.sorted(by: { $0.start < $1.start }) {
                page.element("p", row.text)
                let (left, right) = (axis.x(row.start), axis.x(row.end))
                page.element("svg", ["viewBox": box, "preserveAspectRatio": "none", "aria-hidden": "true"]) { page in
                    page.element(
                        "line",
                        ["x1": "\(TimeAxis.left)", "x2": "\(axis.right)", "y1": "6", "y2": "6", "class": "rule"])
                    page.element(
                        "rect",
                        [
                            "x": "\(left - 5)", "y": "1", "width": "\(right - left + 10)", "height": "10",
                            "class": "witness",
                        ])
                }
            }
        }
    }
}

/// The report in JSON. The module's documentation describes the format. Changes of existing fields require a higher format number.
extension Report {
    static let recordFormat = 1

    /// A JSON object in UTF-8.
    public var json: [UInt8] {
        let options = history.options
        let record = JSONValue.members([
            "format": .number(Self.recordFormat),
            "isGood": .flag(runResult.isGood),
            "verdict": .text(runResult.verdict.rawValue),
            "workload": .text(options.workload.rawValue),
            "nemeses": .array(options.nemeses.map { .text($0.rawValue) }),
            "members": .number(options.members),
            // A string, because the number may use all 64 bits.
            "seed": .text("\(options.seed ?? 0)"),
            "command": .text(options.command),
            "subject": .text(history.subject),
            Totals.name: runResult.totals.json,
            "calls": .members([
                "answered": .number(runResult.counts.responded), "unknown": .number(runResult.counts.unknown),
                "failed": .number(runResult.counts.failed),
            ]),
            "unavailability": .members([
                "start": .unsigned(runResult.availability.gapStart),
                "longest": .unsigned(runResult.availability.longestGap),
            ]),
            "latencies": .array(Latencies.byPhase(of: history, spans).map(Self.json)),
            "phases": .array(
                history.phases.map { .members(["phase": .text($0.phase.rawValue), "start": .unsigned($0.start)]) }),
            "faults": .array(history.faults.map(Self.json)),
            "complaints": .array(runResult.problems.map { .text($0) }),
            "findings": .array(runResult.anomalies.map(Self.json)),
        ])
        return record.encoded + [UInt8(ascii: "\n")]
    }

    private static func json(_ latencies: Latencies) -> JSONValue {
        let times = zip(["p50", "p90", "p99", "p999", "max"], latencies.quantiles)
        return .object(
            [("phase", .text(latencies.phase.rawValue)), ("answered", .number(latencies.count))]
                + times.map { ($0, .unsigned($1)) })
    }

    private static func json(_ fault: FaultRecord) -> JSONValue {
        .members([
            "nemesis": .text(fault.nemesis.rawValue), "target": .text(fault.target.rawValue),
            "members": .array(fault.members.map { .number($0) }), "start": .unsigned(fault.start),
            "end": .unsigned(fault.end),
        ])
    }

    private static func json(_ anomaly: Anomaly) -> JSONValue {
        .members([
            "kind": .text(anomaly.kind.rawValue), "explanation": .text(anomaly.explanation),
            "witnesses": .array(anomaly.lines.dropFirst().map { .text($0) }),
        ])
    }
}
