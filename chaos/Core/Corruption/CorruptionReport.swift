/// The overall result of the corruption matrix: whether every case ended as expected, and whether clients found an anomaly.
public struct CorruptionReport: Sendable {
    /// The longest allowed time without any response, in nanoseconds: the leader may be one of the corrupted members.
    static let gapMax = FaultWindows.recovery

    public let results: [CorruptionResult]
    /// The result of the workload's checker.
    public let runResult: RunResult
    /// For each result, the longest time without any response.
    let gaps: [UInt64]

    /// Sorts the results into the order of the cases.
    public init(_ history: History, _ cases: [CorruptionCase], _ results: [CorruptionResult]) {
        let known = Dictionary(results.map { ($0.item, $0) }) { first, _ in first }
        self.results = cases.map { known[$0] ?? CorruptionResult($0, [], start: 0, end: 0) }
        runResult = RunResult(history)
        let responses = history.operations.filter(\.outcome.gotResponse).map(\.end)
        gaps = self.results.map { result in
            let during = responses.filter { $0 > result.start && $0 < result.end }
            return Availability(results: during, from: result.start, through: result.end).longestGap
        }
    }

    public var isGood: Bool { verdict == .pass }
    var verdict: Verdict { problems.isEmpty ? runResult.verdict : .fail }

    /// One sentence for each case with an unexpected result.
    var problems: [String] {
        zip(results, gaps).flatMap { result, gap in
            let wrong = result.results.filter { $0.finding.ending == .wrong }.map {
                "\(result.item): m\($0.member) (\($0.damage)): \($0.finding.text)"
            }
            let untried = result.results.isEmpty ? ["\(result.item): not tested"] : []
            let silent = gap > Self.gapMax ? ["\(result.item): no client got a response for \(Seconds.text(gap))"] : []
            return wrong + untried + silent
        }
    }

    /// One line.
    public var summary: String {
        let counts = DamageResult.Ending.allCases.map { ending in
            "\(results.count { $0.results.contains { $0.finding.ending == ending } }) \(ending.name)"
        }
        return "\(verdict): \(results.count) cases (\(counts.joined(separator: ", "))),"
            + " longest unavailability \(Seconds.text(gaps.max() ?? 0)), \(runResult.totals.operations) operations,"
            + " \(runResult.totals.promise), \(runResult.totals.anomalies) anomalies"
    }
}

extension CorruptionReport {
    /// The table, then the errors, then the summary.
    public var lines: [String] {
        let header = row("", FileCorruption.allCases.map(\.rawValue))
        let rows = StoredFile.allCases.map { file in row(file.rawValue, cells(of: file).map(\.endings)) }
        return [header] + rows + rejections + problems + runResult.findings + [summary]
    }

    /// Returns the results for a kind of file, in the order of ``FileCorruption``.
    func cells(of file: StoredFile) -> [CorruptionResult] { results.filter { $0.item.file == file } }

    /// The error messages of members that failed to start, without duplicates and directory names.
    private var rejections: [String] {
        results.compactMap { result in
            let rejection = result.results.first { $0.finding.ending == .rejected }
            return rejection.map { "\(result.item): m\($0.member) refused to start, \($0.finding.text)" }
        }
    }

    private func row(_ name: String, _ cells: [String]) -> String {
        let columns = [name] + cells
        return columns.map { $0 + String(repeating: " ", count: max(1, 16 - $0.count)) }.joined()
    }
}

/// The result of one case of the corruption matrix.
public struct CorruptionResult: Hashable, Sendable {
    /// The reaction of one corrupted member.
    public struct Response: Hashable, Sendable {
        /// The member's number, from 1.
        public var member: Int
        /// A description of the corruption.
        public var damage: String
        public var finding: DamageResult

        public init(member: Int, damage: String, finding: DamageResult) {
            (self.member, self.damage, self.finding) = (member, damage, finding)
        }
    }

    public var item: CorruptionCase
    /// One for each corrupted member; empty if the case did not run.
    public var results: [Response]
    /// When the members were killed, and when all had recovered, in nanoseconds since the start of the run.
    public var start: UInt64
    public var end: UInt64

    public init(_ item: CorruptionCase, _ responses: [Response], start: UInt64, end: UInt64) {
        self.item = item
        self.results = responses
        self.start = start
        self.end = end
    }

    /// One word, or one per member if they differ.
    public var endings: String {
        let endings = Set(results.map(\.finding.ending.name)).sorted()
        return endings.isEmpty ? "not tested" : endings.joined(separator: ", ")
    }

    public var isGood: Bool { !results.isEmpty && results.allSatisfy { $0.finding.ending != .wrong } }
}
