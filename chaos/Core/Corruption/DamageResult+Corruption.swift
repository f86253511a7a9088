extension DamageResult {
    /// Determines how a member reacted to a corrupt file. Returns nil while the reaction is not complete.
    ///
    /// - Parameters:
    ///   - name: the name of the file.
    ///   - log: the member's log since it started with the corrupt file.
    ///   - exitCode: the member's exit code, if it has ended; 128 and more for a signal.
    ///   - hasCaughtUp: whether the member has applied everything that was committed when it became ready.
    public init?(_ item: CorruptionCase, named name: String, log: String, exitCode: Int?, hasCaughtUp: Bool) {
        let logSummary = MemberLogSummary(log)
        if let exitCode {
            let words = logSummary.exitMessage ?? "no error message"
            let isRight = item.file.provesPromises && 1..<128 ~= exitCode && logSummary.namesReplacement
            self.init(isRight ? .rejected : .wrong, "exit code \(exitCode): \(words)")
            return
        }
        guard logSummary.isServing, hasCaughtUp, !logSummary.isRepairing || logSummary.isRepaired else { return nil }
        let isNamed = log.split(separator: "\n").contains { $0.contains(" warn ") && $0.contains("file=\(name)") }
        if logSummary.isRepaired {
            self.init(
                .repaired,
                "\(isNamed ? "reported the file, and " : "")recovered what was lost \(Self.source(logSummary))")
        } else if isNamed {
            self.init(.repaired, "reported the file; its directory has the data elsewhere")
        } else if item.file.isSpare {
            self.init(.unaffected, "the member does not need the file")
        } else if item.mayBeElsewhere {
            self.init(.unaffected, "an older snapshot and the log have the same data")
        } else if item.mayBeUnnoticed {
            self.init(.unnoticed, "it accepted the older log, and caught up with the leader")
        } else {
            self.init(.wrong, "it serves clients and did not detect the corruption")
        }
    }
}
