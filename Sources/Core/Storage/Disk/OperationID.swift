/// Identifies a disk operation, so that its completion can be assigned to it.
///
/// Operations of one lane are carried out and completed in the order in which they were submitted. The two lanes are independent:
/// an executor may run them one after the other on one thread, or each on its own thread.
public struct OperationID: Hashable, Sendable {
    /// The urgency of an operation.
    public enum Lane: UInt8, Hashable, Sendable {
        /// Recovery and commits of the log, which clients wait for.
        case log = 0
        /// Preallocated segments, snapshots and deletions, which no client waits for.
        case background = 1
    }

    public var lane: Lane
    /// Unique within a lane, except that an operation that failed for lack of space is submitted again with the same number.
    public var number: UInt64

    public init(lane: Lane, number: UInt64) {
        self.lane = lane
        self.number = number
    }
}
