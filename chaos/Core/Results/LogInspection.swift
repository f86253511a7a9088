/// Finds lines in a member's log that a healthy member never writes, whatever faults are injected.
public enum LogInspection {
    /// Texts that indicate a crash.
    private static let signs = [
        "invariant violated", "Fatal error", "*** Signal", "*** Program crashed", "Thread 0 crashed",
    ]

    /// Lines of level error are unclean. So are lines that are not log lines but the last output of a process.
    public static func isUnclean(_ line: some StringProtocol) -> Bool {
        let words = line.split(separator: " ", maxSplits: 2)
        if words.count > 1, words[1] == "error" { return true }
        // The error message of a member that cannot start or continue, written without the logger.
        if line.hasPrefix("holdfast: ") { return true }
        return signs.contains { line.contains($0) }
    }

    /// The message of a member that waits for lost log entries. This is expected if its log was damaged or reset on purpose.
    private static let wait = "cannot recover a lost log entry"

    /// The message of a leader whose entries are not committed. Any fault can cause that for a while.
    private static let outage = "no quorum acknowledges writes"

    /// Returns messages that a nemesis is expected to cause.
    private static func problems(of nemesis: Nemesis) -> [String] {
        switch nemesis {
        case .members: ["was removed from the cluster", "cannot join"]
        case .disk: ["disk full:", "No space left on device", "Input/output error"]
        case .setback: ["was set back to an earlier copy", "may lack votes and log entries", wait]
        case .kill, .pause, .partition, .slow, .flap, .clients, .damage, .transfer, .rolling, .compact, .copy, .clock,
            .power, .overload:
            []
        }
    }

    /// Returns the first unclean lines, at most `linesMax`.
    ///
    /// - Parameters:
    ///   - isDamaged: whether the member's log was damaged on purpose.
    ///   - nemeses: the nemeses of the run.
    ///   - refusals: the expected error messages of members that fail to start.
    public static func uncleanLines(
        in log: String, isDamaged: Bool = false, under nemeses: [Nemesis] = [], rejections: [String] = [],
        linesMax: Int = 20
    ) -> [String] {
        let excused = nemeses.flatMap { problems(of: $0) + [outage] }
        return log.split(separator: "\n").lazy.filter { line in
            guard isUnclean(line) else { return false }
            if isDamaged, line.contains(wait) { return false }
            if excused.contains(where: { line.contains($0) }) { return false }
            guard line.hasPrefix("holdfast: ") else { return true }
            return !rejections.contains { $0.hasSuffix(line.dropFirst("holdfast: ".count)) }
        }.prefix(linesMax).map(String.init)
    }
}
