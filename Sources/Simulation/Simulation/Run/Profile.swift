/// The kind of a run.
public enum Profile: String, CaseIterable, Hashable, Sendable {
    /// Three members and few faults: many runs in little time.
    case light
    /// Every kind of fault and client, chosen by the seed.
    case full
    /// Like ``full``, but for minutes, with messages that are repeated minutes later.
    case long
    /// Whole members and clients, which the module `WholeRuns` executes.
    case whole
    /// Like ``whole``, but only a minority of the members has a fault at a time, so clients must not notice it.
    case minority

    /// Whether the module `WholeRuns` executes the run.
    public var isWhole: Bool { self == .whole || self == .minority }
}
