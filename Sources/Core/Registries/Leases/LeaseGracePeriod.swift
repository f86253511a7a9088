/// Extends leases that are due when a new leader begins, so that their holders can find it. A lease is extended once until its next renewal.
public struct LeaseGracePeriod: Hashable, Sendable {
    public struct Deferred: Hashable, Sendable {
        public var grant: LeaseGrant
        /// The new deadline, in nanoseconds of cluster time. A lease keeps its own deadline if that is later.
        public var deadline: UInt64

        public init(grant: LeaseGrant, deadline: UInt64) {
            self.grant = grant
            self.deadline = deadline
        }
    }

    /// The term of the leader. An entry of another term has no effect.
    public var term: UInt64
    public var leases: [Deferred]

    public init(term: UInt64, leases: [Deferred] = []) {
        self.term = term
        self.leases = leases
    }
}
