/// The chart of the workload `program`: for each resource a lane for each copy, and below them the faults of the members.
extension Report {
    private static let resourcesShown = 8
    private static let laneHeight = 20
    private static let top = 24

    func addCopies(to page: inout Markup) {
        let timeline = ProgramTimeline(history.programEvents)
        let wrong = Set(runResult.anomalies.flatMap(\.programEvents))
        let all = timeline.byResource
        func isWrong(_ periods: [ProgramTimeline.Period]) -> Bool { periods.contains { wrong.contains($0.entry) } }
        let ordered = all.filter { isWrong($0.periods) } + all.filter { !isWrong($0.periods) }
        let shown = ordered.isEmpty ? [(resource: "copies", periods: [])] : Array(ordered.prefix(Self.resourcesShown))
        let (copies, faultPeriods) = (history.options.copies, history.faultPeriods)
        let bottom = Self.top + (shown.count * (copies + 1) + faultPeriods.count + 1) * Self.laneHeight
        page.element("h2", "Copies and resources")
        addChart(height: bottom + 24, to: &page) { chart, page in
            chart.addPhases(to: &page, from: Self.top, to: bottom)
            var y = Self.top
            func addLane(_ name: String, _ style: String, _ page: inout Markup, _ bars: (Int, inout Markup) -> Void) {
                page.element("text", ["x": "4", "y": "\(y + 14)", "class": style], String(name.prefix(100)))
                bars(y, &page)
                y += Self.laneHeight
            }
            for (resource, periods) in shown {
                addLane(resource, "", &page) { _, _ in }
                for copy in 1...copies {
                    addLane("copy \(copy)", "label", &page) { y, page in
                        chart.addFaults(timeline.faults.filter { $0.began.copy == copy }, y: y, &page)
                        chart.addPeriods(periods.filter { $0.copy == copy }, wrong, y: y, &page)
                    }
                }
            }
            addLane(faultPeriods.isEmpty ? "" : "faults of members", "", &page) { _, _ in }
            for (name, times) in faultPeriods {
                addLane(name, "label", &page) { y, page in
                    for time in times { chart.addBar(time.range, y: y + 4, height: 12, "fault", time.text, &page) }
                }
            }
            chart.addTicks(to: &page, at: bottom)
        }
        page.element("p", ["class": "legend"]) { page in
            page.element("span", ["class": "responded"], "inside the resource")
            page.element("span", ["class": "perhaps"], "perhaps inside: a process of the copy has ended")
            page.element("span", ["class": "witness"], "part of an anomaly")
            page.element("span", ["class": "unknown"], "copy paused, cut off or killed")
        }
        if all.count > shown.count {
            page.element(
                "p", ["class": "note"], "\(all.count - shown.count) more resources were checked, and are not drawn.")
        }
    }

    private func addFaults(_ faults: [ProgramTimeline.Fault], y: Int, _ page: inout Markup) {
        for fault in faults {
            let range = fault.began.earliest..<max(fault.began.earliest, fault.end)
            addBar(range, y: y + 1, height: 18, "disturbed", "copy \(fault.began.copy) \(fault.began.text)", &page)
        }
    }

    /// Leaves out periods that would cover no new pixel.
    private func addPeriods(
        _ periods: [ProgramTimeline.Period], _ wrong: Set<ProgramEvent>, y: Int, _ page: inout Markup
    ) {
        var covered = 0
        for period in periods {
            let isWrong = wrong.contains(period.entry)
            if let end = period.possibleEnd, end > period.end, axis.x(end) > covered {
                addBar(period.end..<end, y: y + 5, height: 10, "perhaps", "perhaps inside", &page)
            }
            guard isWrong || axis.x(period.end) > covered else { continue }
            covered = max(axis.x(period.end), axis.x(period.start) + 2)
            addBar(
                period.start..<period.end, y: y + 5, height: 10, isWrong ? "witness" : "held", period.entry.text, &page)
        }
    }
}
