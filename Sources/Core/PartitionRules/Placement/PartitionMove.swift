public import MVCC

/// A partition that should have another owner than it has, or than it is moving to.
public struct PartitionMove: Hashable, Sendable {
    public enum Reason: UInt8, CaseIterable, Hashable, Sendable {
        /// It has no owner.
        case unowned = 0
        /// Its owner is being drained.
        case draining = 1
        /// The settings pin it to another worker.
        case pin = 2
        /// Its owner has more than its share, or the assignor prefers another worker.
        case balance = 3
        /// A ``LoadPlan`` moves it.
        case load = 4
        /// A ``LoadPlan`` splits it. There is one move for each part.
        case split = 5
        /// A ``LoadPlan`` merges it with a neighbour.
        case merge = 6
    }

    public var partition: Int
    /// Zero if there is no owner.
    public var from: Revision
    public var to: Revision
    public var reason: Reason
    public var cause = LoadCause.none
}
