/// Ends leases that the leader found to be due.
///
/// When the entry is applied, a lease ends only if it is still the named grant, and its deadline is not after the entry's time stamp.
/// If the entry has another term than the named one, no lease ends. So a former leader ends nothing,
/// and a renewal that is before the entry in the log counts, even if it came late.
public struct LeaseExpiry: Hashable, Sendable {
    /// The term of the leader that found them.
    public var term: UInt64
    public var grants: [LeaseGrant]

    public init(term: UInt64, grants: [LeaseGrant]) {
        self.term = term
        self.grants = grants
    }
}
