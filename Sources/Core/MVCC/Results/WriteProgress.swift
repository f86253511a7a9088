/// The progress of a write that may need several steps.
public enum WriteProgress: Equatable, Sendable {
    case done(WriteOutcome)
    /// No change is visible yet. `continueApply` continues the write.
    case unfinished
}
