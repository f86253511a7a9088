internal import EtcdAPI

/// Manual use of leases. ``withSession(timeToLive:lockDelay:isolation:_:)`` does all of this automatically, and detects in time that a lease is lost.
extension HoldfastClient {
    /// Grants a lease. It expires after its TTL unless it is renewed.
    ///
    /// - Parameters:
    ///   - timeToLive: the TTL, rounded up to whole seconds.
    ///   - id: the ID of the lease; if nil, the cluster chooses one. Fails with ``HoldfastError/Code/invalidArgument`` if the ID is in use.
    public func grantLease(timeToLive: Duration, id: LeaseID? = nil) async throws(HoldfastError) -> Lease {
        let (seconds, attoseconds) = timeToLive.components
        let request = LeaseGrantRequest(ttl: seconds + (attoseconds > 0 ? 1 : 0), id: id?.number ?? 0)
        let (response, fence) = try await changeWithFence(.leaseGrant, request)
        let granted = Duration.seconds(response.ttl)
        return Lease(
            id: LeaseID(response.id), timeToLive: granted, remaining: granted, token: fence.flatMap { FencingToken($0) }
        )
    }

    /// Renews a lease for its full TTL, and returns the TTL. Fails with ``HoldfastError/Code/notFound`` if the lease has ended.
    @discardableResult
    public func renew(_ lease: LeaseID) async throws(HoldfastError) -> Duration {
        let response: LeaseKeepAliveResponse = try await read(
            .leaseKeepAlive, LeaseKeepAliveRequest(id: lease.number))
        guard response.ttl > 0 else { throw Self.missing(lease) }
        return .seconds(response.ttl)
    }

    /// Returns a lease with its remaining time. Fails with ``HoldfastError/Code/notFound`` if the lease has ended.
    ///
    /// - Parameter withKeys: whether to return the keys that are attached to it.
    public func lease(_ lease: LeaseID, withKeys: Bool = false) async throws(HoldfastError) -> Lease {
        let response: LeaseTimeToLiveResponse = try await read(
            .leaseTimeToLive, LeaseTimeToLiveRequest(id: lease.number, keys: withKeys))
        // etcd returns a negative TTL for a lease that does not exist, and 0 for one that is about to expire.
        guard response.ttl >= 0 else { throw Self.missing(lease) }
        return Lease(
            id: lease, timeToLive: .seconds(response.grantedTTL), remaining: .seconds(response.ttl),
            keys: response.keys.map { Key($0) })
    }

    /// Returns the IDs of all leases.
    public func leases() async throws(HoldfastError) -> [LeaseID] {
        let response: LeaseLeasesResponse = try await read(.leaseLeases, LeaseLeasesRequest())
        return response.leases.map { LeaseID($0.id) }
    }

    /// Revokes a lease, and deletes all keys that are attached to it. Sessions revoke their leases themselves.
    public func revoke(_ lease: LeaseID) async throws(HoldfastError) {
        _ = try await write(.leaseRevoke, LeaseRevokeRequest(id: lease.number))
    }

    private static func missing(_ lease: LeaseID) -> HoldfastError {
        HoldfastError(
            .notFound, .notApplied, "lease \(lease) does not exist: it expired, was revoked or was never granted")
    }
}

/// A lease and its TTL.
public struct Lease: Hashable, Sendable {
    public var id: LeaseID
    /// The TTL, counted from the last renewal. The cluster may grant more than was requested.
    public var timeToLive: Duration
    /// The time until the lease expires if it is not renewed, in whole seconds.
    public var remaining: Duration
    /// The keys that are deleted with the lease, if they were requested.
    public var keys: [Key] = []
    /// Set by ``HoldfastClient/grantLease(timeToLive:id:)``. Writes with this token succeed only while the lease
    /// exists: see ``withFencingTokens(_:isolation:_:)``. Nil on etcd.
    public var token: FencingToken?
}
