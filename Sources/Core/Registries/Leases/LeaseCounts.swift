/// Counts what happened to leases since this member was started. Not part of the replicated state: members that started at different times differ.
public struct LeaseCounts: Hashable, Sendable {
    public internal(set) var granted: UInt64 = 0
    public internal(set) var renewed: UInt64 = 0
    public package(set) var revoked: UInt64 = 0
    public package(set) var expired: UInt64 = 0
}
