package import Simulation

/// A part of a run in which no fault begins, ends, or has its first effect.
package struct FaultPhase {
    package let began: Duration
    /// The latest of the active faults.
    package let fault: FaultKind?
    /// The members that began to lead, once for each term.
    package var leaders: [String] = []
}
