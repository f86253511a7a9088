/// The phases of a run, in order.
public enum Phase: String, Hashable, Sendable, CaseIterable {
    /// No faults. A failed operation in this phase makes the run fail.
    case healthy
    case faults
    /// Restarts and resumes everything, and waits for all members.
    case heal
    case settle
    /// The clients have ended, and the members' data is read.
    case finalReads = "final-reads"
}
