/// A ``Change`` without its key and values: what leases, quotas and the audit log need of it.
public struct ChangeSummary: Hashable, Sendable {
    public struct Version: Hashable, Sendable {
        public var lease: LeaseID
        public var valueCount: Int
    }

    public var revision: Revision
    /// Nil if the key was deleted.
    public var current: Version?
    /// Nil if the key did not exist.
    public var previous: Version?
}
