public import MVCC

/// One grant of a lease. It does not mean a later lease with the same ID.
public struct LeaseGrant: Hashable, Sendable {
    public var lease: LeaseID
    public var generation: UInt64

    public init(_ lease: LeaseID, generation: UInt64) {
        self.lease = lease
        self.generation = generation
    }
}
