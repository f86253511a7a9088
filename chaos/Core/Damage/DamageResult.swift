/// The reaction of a member to damage, and whether it is correct.
public struct DamageResult: Hashable, Sendable {
    public enum Ending: String, Hashable, Sendable, CaseIterable {
        /// It reported the damage and recovered the lost data from other members.
        case repaired
        /// It needed no repair: a snapshot or an earlier repair contains the same data.
        case unaffected = "spared"
        /// It accepted an earlier state of its log and caught up as if it had been offline. Correct only if nothing on its disk shows that data is
        /// missing.
        case unnoticed
        /// It failed to start, and reported the reason and how to replace the member.
        case rejected = "refused"
        /// Any other reaction.
        case wrong

        /// The name in reports. The raw values are for history files.
        public var name: String { self == .unaffected ? "unaffected" : rawValue }
    }

    public var ending: Ending
    /// A description for reports.
    public var text: String

    public init(_ ending: Ending, _ text: String) {
        self.ending = ending
        self.text = text
    }

    /// Determines the reaction. Returns nil while it is not complete: the source of a repair is known only when the member has caught up.
    ///
    /// - Parameters:
    ///   - exitCode: the member's exit code, if it has ended; 128 and more for a signal, as in a shell.
    ///   - before: the state of the directory before the damage.
    public init?(
        _ kind: DamageKind, _ damage: FileDamage, _ logSummary: MemberLogSummary, exitCode: Int?, before: PriorDamage
    ) {
        switch kind.result {
        case .repair: self.init(repairOf: damage, logSummary, exitCode: exitCode, before)
        case .rejection: self.init(rejectionOf: damage, logSummary, exitCode: exitCode, before)
        }
    }

    private init?(repairOf damage: FileDamage, _ logSummary: MemberLogSummary, exitCode: Int?, _ before: PriorDamage) {
        if let exitCode {
            self.init(.wrong, "it exited with code \(exitCode): \(logSummary.exitMessage ?? "no error message")")
            return
        }
        // A member reports the start of a damaged range. If it is next to earlier damage, that is where the earlier damage starts.
        let named =
            logSummary.places.first(where: damage.lies) ?? logSummary.places.first { before.files.contains($0.file) }
        let place = named.map { "it reported damage of \($0.file) from byte \($0.offset) on" }
        if logSummary.isRepaired {
            if let place {
                self.init(.repaired, "\(place), and recovered what was lost \(Self.source(logSummary))")
            } else {
                self.init(.wrong, "it reported a repair, but never the damage")
            }
        } else if logSummary.isServing, !logSummary.isRepairing {
            self.init(
                before.mayHoldTwice ? .unaffected : .wrong,
                "\(place ?? "it reported no damage"), and serves clients without a repair")
        } else {
            return nil
        }
    }

    static func source(_ logSummary: MemberLogSummary) -> String {
        switch (logSummary.recalled, logSummary.tookSnapshot) {
        case (0, false): "from the leader's log"
        case (0, true): "from the leader's snapshot"
        case (let count, false): "from peers' logs, \(count) entries"
        case (let count, true): "from peers' logs, \(count) entries, and from the leader's snapshot"
        }
    }

    private init?(rejectionOf damage: FileDamage, _ logSummary: MemberLogSummary, exitCode: Int?, _ before: PriorDamage)
    {
        if logSummary.isRepairing {
            self.init(
                .wrong, "it started a repair instead of refusing to start, and may have lost acknowledged entries")
            return
        }
        guard let exitCode else { return nil }
        guard exitCode != 0, exitCode < 128, let words = logSummary.exitMessage else {
            self.init(.wrong, "it exited with code \(exitCode): \(logSummary.exitMessage ?? "no error message")")
            return
        }
        let names = damage.file.map { [$0] + Self.standIns(for: damage, before) } ?? []
        let namesIt = damage.file == nil || names.contains { words.contains($0) }
        self.init(namesIt && logSummary.namesReplacement ? .rejected : .wrong, "exit code \(exitCode): \(words)")
    }

    /// Texts that a member may report instead of the name of a removed segment: the segment where the log now ends, or that all segments are missing.
    private static func standIns(for damage: FileDamage, _ before: PriorDamage) -> [String] {
        guard case .removed = damage else { return [] }
        return [before.nextToLast ?? "all log segments are missing"]
    }
}

/// The state of a member's directory before it was damaged, as far as it affects the expected reaction.
public struct PriorDamage: Hashable, Sendable {
    /// Files that were damaged earlier.
    public var files: Set<String>
    public var hasSnapshot: Bool
    /// The segment before the last one, where the log ends if the last one is removed; nil if there is only one segment.
    public var nextToLast: String?

    public init(files: Set<String> = [], hasSnapshot: Bool = false, nextToLast: String? = nil) {
        self.files = files
        self.hasSnapshot = hasSnapshot
        self.nextToLast = nextToLast
    }

    /// Whether a part of the log may exist twice: in a snapshot, or because a repair wrote it again after the damaged part.
    var mayHoldTwice: Bool { hasSnapshot || !files.isEmpty }
}
