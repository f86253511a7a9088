internal import MVCC

/// A client of a registry. It renews a lease, performs one action after the other, and sometimes pauses for longer than the TTL of its lease.
struct RegistryClient {
    let index: Int
    var member: Int
    /// The logic for its kind of registry, and what it knows about it.
    var user: any RegistryUser
    /// Nil if the client knows of no lease.
    var lease: HeldLease?
    /// Number of leases that it has requested. Each has a different ID.
    var leases: Int64 = 0
    /// The calls that it waits for.
    var call: Int?
    var leaseCall: Int?
    var sleepsUntil: UInt64 = 0

    /// An ID that no other client uses.
    var nextLease: LeaseID { LeaseID(1 << 30 + Int64(index) << 20 + leases) }

    /// Whether it still relies on its lease.
    func isSure(at now: UInt64) -> Bool { lease?.isSure(at: now) ?? false }
}

/// A lease as known to its holder.
struct HeldLease {
    let id: LeaseID
    let nanoseconds: UInt64
    /// When it sent the last acknowledged request that extended the lease.
    var renewed: UInt64

    /// The client stops relying on the lease a tenth of the TTL before it may expire by the client's clock.
    func isSure(at now: UInt64) -> Bool { now < renewed + nanoseconds - nanoseconds / 10 }
}
