package import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// A lease whose tokens are stale, and that cannot be renewed.
package struct BrokenLease {
    package let id: LeaseID
    /// 0 if it has ended.
    package var remainingMilliseconds: UInt64 = 0
    package var header: ResponseHeader?

    package var sentence: String {
        guard remainingMilliseconds > 0 else { return "lease \(id.padded) revoked" }
        return "lease \(id.padded) is broken, and its tokens are stale. "
            + "What it holds passes on when its client has stopped, or when it runs out in \(remainingMilliseconds.asSeconds)"
    }
}

extension HoldfastClient {
    package func breakLease(_ lease: LeaseID) async throws(HoldfastError) -> BrokenLease {
        var request = BreakRequest()
        request.lease = lease.number
        let response = try await change(.locksBreak, request)
        return BrokenLease(id: lease, remainingMilliseconds: response.remainingMilliseconds, header: response.header)
    }

    /// Ends a lease at once, whatever its client does.
    package func endLease(_ lease: LeaseID) async throws(HoldfastError) -> BrokenLease {
        BrokenLease(id: lease, header: try await change(.leaseRevoke, LeaseRevokeRequest(id: lease.number)).header)
    }
}
