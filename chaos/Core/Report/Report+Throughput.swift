/// The throughput chart with the faults of the run.
extension Report {
    private static let top = 24
    private static let bottom = 224
    private static let laneHeight = 20

    func addThroughput(to page: inout Markup) {
        let faultPeriods = history.faultPeriods
        let height = Self.bottom + 28 + faultPeriods.count * Self.laneHeight
        page.element("h2", history.options.workload == .lock ? "Lock acquisitions per second" : "Operations per second")
        addChart(height: height, to: &page) { chart, page in
            chart.addPhases(to: &page, from: Self.top, to: Self.bottom)
            for damage in faultPeriods {
                for time in damage.times {
                    chart.addBar(time.range, y: Self.top, height: Self.bottom - Self.top, "band", "", &page)
                }
            }
            chart.addBins(to: &page)
            chart.addTicks(to: &page, at: Self.bottom)
            for (lane, damage) in faultPeriods.enumerated() {
                let y = Self.bottom + 26 + lane * Self.laneHeight
                page.element("text", ["x": "4", "y": "\(y + 10)", "class": "label"], damage.name)
                for time in damage.times { chart.addBar(time.range, y: y, height: 12, "fault", time.text, &page) }
            }
        }
        page.element("p", ["class": "legend"]) { page in
            for ending in Span.Ending.allCases { page.element("span", ["class": ending.rawValue], ending.rawValue) }
            page.element("span", ["class": "fault"], "fault")
        }
    }

    /// Adds a bar for the successful operations in each interval, with the failed and unknown ones on top.
    private func addBins(to page: inout Markup) {
        let binCount = (axis.right - TimeAxis.left) / 4
        let width = Double(axis.end - axis.start) / Double(binCount)
        var bins = [[Int]](repeating: [0, 0, 0], count: binCount)
        for span in spans {
            let bin = min(binCount - 1, Int(Double(span.end - min(span.end, axis.start)) / width))
            bins[bin][Span.Ending.allCases.firstIndex(of: span.ending) ?? 0] += 1
        }
        let most = max(1, bins.map { $0.reduce(0, +) }.max() ?? 1)
        let perSecond = 1_000_000_000 / width
        let step = TimeAxis.roundStep(Double(most) * perSecond / 4)
        let scale = Double(Self.bottom - Self.top) / (Double(most) * perSecond)
        var level = step
        while level <= Double(most) * perSecond {
            let y = Self.bottom - Int(level * scale)
            page.element(
                "text", ["x": "\(TimeAxis.left - 8)", "y": "\(y + 4)", "class": "number"], Self.grouped(Int(level)))
            page.element(
                "line",
                ["x1": "\(TimeAxis.left)", "x2": "\(axis.right)", "y1": "\(y)", "y2": "\(y)", "class": "rule"])
            level += step
        }
        var floors = [Int](repeating: 0, count: binCount)
        for (index, ending) in Span.Ending.allCases.enumerated() {
            var path = ""
            for bin in bins.indices where bins[bin][index] > 0 {
                let left = axis.x(axis.start + UInt64(Double(bin) * width))
                let right = axis.x(axis.start + UInt64(Double(bin + 1) * width))
                let low = Self.bottom - Int(Double(floors[bin]) * perSecond * scale)
                floors[bin] += bins[bin][index]
                let high = Self.bottom - Int((Double(floors[bin]) * perSecond * scale).rounded(.up))
                path += "M\(left) \(low)V\(high)H\(max(left + 1, right))V\(low)z"
            }
            if !path.isEmpty { page.element("path", ["d": path, "class": ending.rawValue]) }
        }
    }

    // MARK: Shared by all charts

    /// Draws a chart in two widths, of which the style shows one. Scaling a wide one down would make its text too small.
    func addChart(height: Int, to page: inout Markup, _ draw: (Report, inout Markup) -> Void) {
        for (style, right) in [("wide", TimeAxis.wide), ("narrow", TimeAxis.narrow)] {
            var chart = self
            chart.axis.right = right
            page.element("svg", ["viewBox": "0 0 \(right + 16) \(height)", "role": "img", "class": style]) {
                draw(chart, &$0)
            }
        }
    }

    func addPhases(to page: inout Markup, from top: Int, to bottom: Int) {
        for phase in history.phases {
            let x = axis.x(phase.start)
            page.element(
                "line", ["x1": "\(x)", "x2": "\(x)", "y1": "\(top - 16)", "y2": "\(bottom)", "class": "phase"])
            // The final reads are short, and their name would not fit.
            if phase.phase != .finalReads, phase.phase != .heal, axis.right == TimeAxis.wide || phase.phase == .faults {
                page.element("text", ["x": "\(x + 5)", "y": "\(top - 6)", "class": "label"], phase.phase.rawValue)
            }
        }
    }

    func addTicks(to page: inout Markup, at y: Int) {
        page.element(
            "line", ["x1": "\(TimeAxis.left)", "x2": "\(axis.right)", "y1": "\(y)", "y2": "\(y)", "class": "axis"])
        for tick in axis.ticks {
            let text = "\(tick / 1_000_000_000) s"
            page.element("text", ["x": "\(axis.x(tick))", "y": "\(y + 16)", "class": "tick"], text)
        }
    }

    func addBar(
        _ range: Range<UInt64>, y: Int, height: Int, _ style: String, _ text: String, _ page: inout Markup
    ) {
        let (left, right) = (axis.x(range.lowerBound), axis.x(range.upperBound))
        page.element(
            "rect",
            [
                "x": "\(left)", "y": "\(y)", "width": "\(max(2, right - left))", "height": "\(height)", "class": style,
            ]
        ) { page in
            if !text.isEmpty {
                let time = "\(Seconds.text(range.lowerBound)) to \(Seconds.text(range.upperBound))"
                page.element("title", "\(text), \(time)")
            }
        }
    }
}
