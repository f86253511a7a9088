internal import EtcdAPI
internal import HoldfastAPI

/// A lock that this client holds. It lasts at most as long as the scope that provided it.
public struct HeldLock: Sendable {
    public let name: String
    /// Higher than the token of every earlier holder. Pass it to everything outside this cluster that the lock protects,
    /// and let it reject lower tokens.
    ///
    /// Writes through this client carry the token automatically while the scope of the lock runs.
    public let token: FencingToken
}

/// How many clients can hold a lock at the same time.
public enum LockMode: Hashable, Sendable {
    /// One holder.
    case exclusive
    /// Any number of holders that also use this mode.
    case shared
    /// A semaphore: at most this many holders. All clients must use the same number.
    case semaphore(permits: Int)

    var message: (mode: AcquireRequest.Mode, permits: UInt32) {
        switch self {
        case .exclusive: (.exclusive, 0)
        case .shared: (.shared, 0)
        case .semaphore(let count): (.permit, UInt32(clamping: count))
        }
    }
}
