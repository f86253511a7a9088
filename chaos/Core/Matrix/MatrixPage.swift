internal import JSON

/// An HTML page with links to the reports of all runs of a matrix.
public struct MatrixPage: Sendable {
    private let results: [MatrixResult]
    private let plannedCount: Int

    public init(_ results: [MatrixResult], of plannedCount: Int) {
        (self.results, self.plannedCount) = (results, plannedCount)
    }

    /// The same data as a JSON object in UTF-8.
    public var json: [UInt8] {
        let record = JSONValue.members([
            "format": .number(Report.recordFormat), "isGood": .flag(results.allSatisfy(\.isGood)),
            "planned": .number(plannedCount), Totals.name: Totals(results).json, "runs": .array(results.map(\.json)),
        ])
        return record.encoded + [UInt8(ascii: "\n")]
    }

    public var html: String {
        let bad = results.filter { !$0.isGood }
        let verdict = results.map(\.verdict).max() ?? .pass
        return Markup.page(
            verdict == .fail ? "\(results.count { $0.verdict == .fail }) failed" : verdict.title, verdict,
            about: "\(results.count) of \(plannedCount) runs: \(Totals(results))"
        ) { page in
            page.table(style: "runs") { page in
                // Failed runs come first.
                for result in bad + results.filter(\.isGood) { addRow(result, to: &page) }
            }
        }
    }

    private func addRow(_ result: MatrixResult, to page: inout Markup) {
        page.element("tr") { page in
            page.element("th") { page in
                page.element("a", ["href": "\(result.name)/report.html"], result.name)
            }
            page.element("td", ["class": result.verdict.style], result.summary)
        }
    }
}
