/// The latency chart.
extension Report {
    private static let top = 24
    private static let bottom = 264
    /// The lower edge of the chart in nanoseconds. Shorter latencies are drawn on it.
    private static let least = 10_000.0
    private static let most = 10_000_000_000.0
    /// The maximum number of dots of one kind. If there are more, only every n-th dot is drawn, and all slow ones.
    private static let dotsMax = 4_000

    func addLatencies(to page: inout Markup) {
        page.element("h2", history.options.workload == .lock ? "Time that the lock was held" : "Latency")
        addChart(height: Self.bottom + 24, to: &page) { chart, page in
            chart.addPhases(to: &page, from: Self.top, to: Self.bottom)
            for (text, nanoseconds) in [
                ("100 µs", 1e5), ("1 ms", 1e6), ("10 ms", 1e7), ("100 ms", 1e8), ("1 s", 1e9), ("10 s", 1e10),
            ] {
                let y = Self.y(nanoseconds)
                page.element("text", ["x": "\(TimeAxis.left - 8)", "y": "\(y + 4)", "class": "number"], text)
                page.element(
                    "line",
                    [
                        "x1": "\(TimeAxis.left)", "x2": "\(chart.axis.right)", "y1": "\(y)", "y2": "\(y)",
                        "class": "rule",
                    ])
            }
            for ending in Span.Ending.allCases { chart.addDots(ending, to: &page) }
            chart.addTicks(to: &page, at: Self.bottom)
        }
        addTable(to: &page)
    }

    private static func y(_ nanoseconds: Double) -> Int {
        let part = logarithm(min(max(nanoseconds, least), most) / least) / logarithm(most / least)
        return bottom - Int(part * Double(bottom - top))
    }

    /// Approximates the binary logarithm, linear between powers of two. The error is less than a pixel.
    private static func logarithm(_ number: Double) -> Double { Double(number.exponent) + number.significand - 1 }

    private func addDots(_ ending: Span.Ending, to page: inout Markup) {
        let chosen = spans.filter { $0.ending == ending }
        guard !chosen.isEmpty else { return }
        let stride = chosen.count / Self.dotsMax + 1
        let slow = chosen.map(\.nanoseconds).sorted()[chosen.count * 99 / 100]
        var path = ""
        for (number, span) in chosen.enumerated() where number.isMultiple(of: stride) || span.nanoseconds > slow {
            path += "M\(axis.x(span.start)) \(Self.y(Double(span.nanoseconds)))h0"
        }
        page.element("path", ["d": path, "class": "dots \(ending.rawValue)"])
    }

    /// Adds a table of the latencies of successful operations, by the phase in which they started.
    private func addTable(to page: inout Markup) {
        page.table { page in
            page.element("tr") { page in
                page.element("th", "")
                page.element("th", "answered")
                for name in ["median", "p90", "p99", "p99.9", "maximum"] { page.element("th", name) }
            }
            for latencies in Latencies.byPhase(of: history, spans) {
                page.element("tr") { page in
                    page.element("th", latencies.phase.rawValue)
                    page.element("td", Self.grouped(latencies.count))
                    for time in latencies.quantiles { page.element("td", Self.milliseconds(time)) }
                }
            }
        }
    }

    private static func milliseconds(_ nanoseconds: UInt64) -> String {
        let tenths = (nanoseconds + 50_000) / 100_000
        return tenths < 1_000 ? "\(tenths / 10).\(tenths % 10) ms" : "\(tenths / 10) ms"
    }
}
