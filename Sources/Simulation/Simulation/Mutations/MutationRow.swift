/// One row of the table: a mutation, with or without the defence that hides it, and the seeds to try.
public struct MutationRow: Hashable, Sendable {
    public var mutation: ChosenMutation
    /// One line that describes the behaviour of the mutated member.
    public var text: String
    public var profile = Profile.full
    public var focus = Focus()
    /// How many seeds, from 0 on, must be enough to detect it.
    public var budget: UInt64
    /// Tried before the others.
    public var cachedSeed: UInt64?

    public init(_ mutation: ChosenMutation, text: String, budget: UInt64) {
        (self.mutation, self.text, self.budget) = (mutation, text, budget)
    }

    /// The result.
    public enum Result: Hashable, Sendable {
        /// Not decided yet.
        case open
        /// An invariant failed in a run in which the mutated line ran.
        case caught(seed: UInt64, Violation, hits: UInt64)
        /// The process of a run ended, so it is unknown whether the mutated line ran.
        case ended(seed: UInt64, Violation)
        /// The run fails without the mutation too.
        case failsAnyway(seed: UInt64, Violation)
        /// The mutated line ran, but no invariant failed.
        case missed(hits: UInt64)
        /// The mutated line never ran.
        case unreached
    }

    public var isCaught: Bool { if case .caught = result { true } else { false } }

    public internal(set) var result = Result.open
    /// How often the mutated line has run, over all runs so far.
    var hits: UInt64 = 0
    var runs: UInt64 = 0

    /// The row's text in the printed table.
    public var line: String {
        let name = mutation.name
        let outcome: String
        switch result {
        case .open: outcome = "not finished: \(runs) seeds, mutated line executed \(hits) times"
        case .caught(let seed, let violation, let hits):
            outcome =
                "detected by \(violation.invariant.rawValue) at seed \(seed), mutated line executed \(hits) times: \(Self.firstLine(violation.finding))"
        case .ended(let seed, let violation):
            outcome = "the process exited at seed \(seed): \(Self.firstLine(violation.finding))"
        case .failsAnyway(let seed, let violation):
            let command = RunRequest(seed: seed, profile: profile, focus: focus).command
            outcome = "seed \(seed) fails without it: \(Self.firstLine(violation.finding)); repeat with: \(command)"
        case .missed(let hits): outcome = "not detected: \(runs) seeds, mutated line executed \(hits) times"
        case .unreached: outcome = "not reached: \(runs) seeds never executed the mutated line"
        }
        return "\(name): \(text)\n    \(outcome)"
    }

    private static func firstLine(_ text: String) -> String {
        String((text.split(separator: "\n").first ?? "").prefix(160))
    }
}
