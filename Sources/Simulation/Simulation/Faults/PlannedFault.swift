/// A fault with its start and end. It has its own random seed, so that removing another fault from the plan does not change it.
package struct PlannedFault: Hashable {
    package var kind: FaultKind
    /// Simulated time, in nanoseconds.
    package var begins: UInt64
    package var ends: UInt64
    package var seed: UInt64
    /// Its index in the plan of the whole run.
    package var number = 0
}
