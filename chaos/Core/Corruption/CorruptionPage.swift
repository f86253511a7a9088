/// The results of `chaos corrupt` as a self-contained HTML page.
public struct CorruptionPage: Sendable {
    private let options: CorruptionOptions
    private let runResult: CorruptionReport
    private let subject: String

    /// - Parameter subject: the tested version, such as a commit.
    public init(_ options: CorruptionOptions, _ runResult: CorruptionReport, subject: String) {
        self.options = options
        self.runResult = runResult
        self.subject = subject
    }

    public var html: String {
        let title =
            "Corrupted files of \((options.members - 1) / 2) of \(options.members) members, \(runResult.results.count) cases"
        return Markup.page(runResult.verdict.title, runResult.verdict, about: title) { page in
            addFindings(to: &page)
            addMatrix(to: &page)
            addCases(to: &page)
            page.element("h2", "Repeat")
            page.element("pre", options.command)
            page.element("p", ["class": "note"], "Tested version: \(subject).")
        }
    }

    private func addFindings(to page: inout Markup) {
        page.element("p", ["class": "note"], runResult.summary)
        let findings = runResult.problems + runResult.runResult.findings
        guard !findings.isEmpty else { return }
        page.element("h2", "Problems")
        page.element("ul") { page in for finding in findings { page.element("li", finding) } }
    }

    private func addMatrix(to page: inout Markup) {
        page.element("h2", "Results")
        page.table(style: "runs") { page in
            page.element("tr") { page in
                page.element("th", "")
                for corruption in FileCorruption.allCases { page.element("th", corruption.rawValue) }
            }
            for file in StoredFile.allCases {
                page.element("tr") { page in
                    page.element("th", file.rawValue)
                    for result in runResult.cells(of: file) {
                        page.element("td", ["class": result.isGood ? "good" : "bad"], result.endings)
                    }
                }
            }
        }
    }

    private func addCases(to page: inout Markup) {
        page.element("h2", "Cases")
        page.table(style: "runs") { page in
            page.element("tr") { page in
                for name in ["", "member", "corruption", "result", "recovered after", "unavailable for"] {
                    page.element("th", name)
                }
            }
            for (result, gap) in zip(runResult.results, runResult.gaps) {
                for response in result.results {
                    page.element("tr") { page in
                        page.element("th", result.item.description)
                        page.element("td", "m\(response.member)")
                        page.element("td", response.damage)
                        page.element("td", "\(response.finding.ending.name): \(response.finding.text)")
                        page.element("td", Seconds.text(result.end - result.start))
                        page.element("td", Seconds.text(gap))
                    }
                }
            }
        }
    }
}
