internal import MVCC

/// A holder of a lease: it renews the lease several times, lets it expire, and grants it again.
struct LeaseHolder {
    enum State {
        /// Will grant or renew the lease at this moment.
        case due(UInt64)
        /// Waits for a response.
        case waiting(since: UInt64)
        /// Has stopped renewing. The lease must exist until `earliest` and must be gone after `latest`, not counting the time without a leader.
        case stopped(earliest: UInt64, latest: UInt64)
    }

    let id: LeaseID
    let seconds: UInt64
    var state: State
    /// Whether it holds the lease. If not, it tries to get it.
    var holds = false
    /// Identifies the grant that it holds.
    var generation: UInt64 = 0
    /// When it sent the last request that got a response.
    var renewed: UInt64 = 0
    var renewalsLeft = 0
    var member: Int

    var nanoseconds: UInt64 { seconds * 1_000_000_000 }
}
