/// A violated invariant, and the fact that violates it.
public struct Violation: Error, Hashable, Sendable, CustomStringConvertible {
    /// The invariants that the search checks.
    public enum Invariant: String, Hashable, Sendable, CaseIterable {
        /// Election safety: at most one leader per term, ever.
        case s1 = "S1"
        /// A leader never overwrites or deletes its own entries.
        case s2 = "S2"
        /// Log matching: equal index and term mean equal prefixes.
        case s3 = "S3"
        /// Leader completeness: a new leader has what was committed in earlier terms.
        case s4 = "S4"
        /// State machine safety: what is committed at an index is committed once, and everywhere the same.
        case s5 = "S5"
        /// The commit index never decreases during an incarnation; applied ≤ commit ≤ last; stored commit indexes were really reached.
        case s6 = "S6"
        /// One vote per member and term, counted by the messages sent, over all incarnations.
        case s7 = "S7"
        /// What a message claims is durable on the sender's disk before the message is sent.
        case s8 = "S8"
        /// A committed entry is durable on a majority of the configuration under which it was committed.
        case s9 = "S9"
        /// A log whose last entry has some term contains everything that was committed in earlier terms.
        case s10 = "S10"
        /// At most one uncommitted configuration; majorities of successive configurations overlap; the latest one in the log is in force.
        case s11 = "S11"
        /// The specification allows each step of the core.
        case s18 = "S18"
    }

    public var invariant: Invariant
    public var fact: String

    public init(_ invariant: Invariant, _ fact: String) {
        self.invariant = invariant
        self.fact = fact
    }

    public var description: String { "\(invariant.rawValue): \(fact)" }
}
