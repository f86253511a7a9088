internal import Bytes
public import MVCC

/// A request to a fenced lock.
public enum FencedLockCommand: Hashable, Sendable {
    /// Adds an entry for a lease. A lease has at most one entry in a queue: a repeated request returns the existing one.
    case acquire(FencedLockRequest)
    /// Removes the entry with this token, whether it holds the lock or waits.
    case release(FencedLockQueue, token: Int64)
    /// Keeps the place of this holder taken for a time, also if it is released or its lease ends. With 0, ends its time and delay; with the token 0, those of all holders.
    case keep(FencedLockQueue, token: Int64, milliseconds: UInt64)

    var queue: FencedLockQueue {
        switch self {
        case .acquire(let request): request.queue
        case .release(let queue, _), .keep(let queue, _, _): queue
        }
    }

    var kind: CommandFormat.Kind { if case .keep = self { .keepLock } else { .hold } }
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
}
