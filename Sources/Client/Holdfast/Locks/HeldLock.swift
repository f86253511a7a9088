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
    let writes: ReleaseWrites

    /// Adds puts and deletions to the request that releases the lock: the cluster executes both in one step, or neither.
    ///
    /// They are executed only if the body returns without an error, so call this before. If the cluster does not confirm them,
    /// the call that holds the lock throws, and its ``HoldfastError/outcome`` shows whether they may have been applied.
    public func writeOnRelease(_ build: (inout Transaction.Operations) -> Void) { writes.add(build) }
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
