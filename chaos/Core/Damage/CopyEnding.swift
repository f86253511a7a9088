/// Checks how a copy of a member's data directory ended that was started while the original member was running.
public enum CopyEnding {
    /// Valid reasons in the copy's last log line. The other members reject the copy because they know the member with another process, a later
    /// incarnation or another disk, or because the member was removed.
    private static let reasons = [
        "is a copy of its data directory", "is an old copy", "is not the one recorded for member",
        "was removed from the cluster",
    ]

    /// Returns what is wrong with the end of a copy. Returns nil if it exited with code 1 and a valid reason.
    ///
    /// - Parameters:
    ///   - exitCode: 128 and more for a signal; nil if it had to be killed.
    ///   - log: its complete log.
    public static func problem(exitCode: Int?, log: String) -> String? {
        guard let exitCode else { return "did not exit by itself" }
        let exitMessage = log.split(separator: "\n").last { $0.hasPrefix("holdfast: ") }
        let isReasonGiven = reasons.contains { exitMessage?.contains($0) == true }
        guard exitCode != 1 || !isReasonGiven else { return nil }
        return "exited with code \(exitCode) and \(exitMessage.map { "the error \"\($0)\"" } ?? "no error message")"
    }
}
