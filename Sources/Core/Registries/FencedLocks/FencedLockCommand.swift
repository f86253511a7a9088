internal import Bytes
public import MVCC

/// A request to a fenced lock.
public enum FencedLockCommand: Equatable, Sendable {
    /// Adds an entry for a lease. A lease has at most one entry in a queue: a retry returns the existing one.
    case acquire(FencedLockRequest)
    /// Removes the entry with this token, whether it holds the lock or waits.
    case release(FencedLockQueue, token: Int64)
    /// Keeps this holder's place in the lock occupied for a minimum time, even if it is released or its lease ends. 0
    /// milliseconds end its minimum time and its delay; with token 0, those of all former holders, and of the holders
    /// whose tokens the command carries. Below ``Feature/oneLock`` token 0 ends those of all holders.
    case keep(FencedLockQueue, token: Int64, milliseconds: UInt64)
    case take(LockTake)
    case leave(LockLeave)
    /// Ends the delay of an election.
    case clearElection(EtcdLockQueue)

    public var names: [LockName] {
        switch self {
        case .acquire(let request): [.lock(request.queue)]
        case .release(let queue, _), .keep(let queue, _, _): [.lock(queue)]
        case .take(let take): take.names
        case .leave(let leave): leave.names
        case .clearElection(let queue): [.election(queue)]
        }
    }

    /// The lease for which the command adds entries, and their lock delay.
    package var entering: (lease: LeaseID, delayMilliseconds: UInt64)? {
        switch self {
        case .acquire(let request): (request.lease, request.delayMilliseconds)
        case .take(let take): (take.lease, take.delayMilliseconds)
        case .release, .keep, .leave, .clearElection: nil
        }
    }
}

/// Adds entries with one token to the queues of several locks, or to one election.
///
/// All queues are in the order of tokens, so such requests cannot deadlock with each other.
/// The key of a candidate is put by the transaction of the same command, so that permissions, quotas and the audit log treat it like any other.
public struct LockTake: Hashable, Sendable {
    public var names: [LockName]
    public var mode: FencedLockEntry.Mode
    public var lease: LeaseID
    /// With a TTL, the entry grants the lease unless it exists.
    public var timeToLive: TimeToLive?
    /// If false, the entries are added only if all hold immediately.
    public var mayWait = true
    public var delayMilliseconds: UInt64 = 0
    public var label: [UInt8] = []

    public init(_ names: [LockName], _ mode: FencedLockEntry.Mode = .exclusive, lease: LeaseID) {
        (self.names, self.mode, self.lease) = (names, mode, lease)
    }
}

/// Removes the entries of a ``LockTake``. The transaction of the same command is executed only if all of them hold.
public struct LockLeave: Hashable, Sendable {
    public var names: [LockName]
    public var token: Int64
    /// Whether the delays of holders begin, as at the end of their lease.
    public var beginsDelay = false
    /// Whether the lease ends too, unless something else is attached to it.
    public var endsLease = false
    /// Whether entries that already hold the lock are kept. Another call with the same lease may have returned with the
    /// lock.
    public var sparesHolder = false

    public init(_ names: [LockName], token: Int64) { (self.names, self.token) = (names, token) }
}

/// The parameters of a new entry.
public struct FencedLockRequest: Hashable, Sendable {
    public var queue: FencedLockQueue
    public var mode: FencedLockEntry.Mode
    public var lease: LeaseID
    /// If false, the entry is added only if it holds the lock immediately.
    public var mayWait: Bool
    public var delayMilliseconds: UInt64
    public var label: [UInt8]

    public init(
        _ queue: FencedLockQueue, _ mode: FencedLockEntry.Mode, lease: LeaseID, mayWait: Bool = true,
        delayMilliseconds: UInt64 = 0,
        label: [UInt8] = []
    ) {
        self.queue = queue
        self.mode = mode
        self.lease = lease
        self.mayWait = mayWait
        self.delayMilliseconds = delayMilliseconds
        self.label = label
    }
}

/// The result of a ``FencedLockCommand``.
public enum FencedLockResult: Hashable, Sendable {
    /// The token of the entry, and the number of entries ahead of it: 0 if it holds the lock, or waits only for a delay.
    case placed(token: Int64, isHeld: Bool, behind: Int)
    /// Also the result of ``FencedLockCommand/keep(_:token:milliseconds:)``.
    case released
    /// The lease has ended too.
    case releasedWithLease(LeaseID)
}
