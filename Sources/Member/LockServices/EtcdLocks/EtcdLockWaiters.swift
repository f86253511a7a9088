internal import Coordination
internal import GRPC
internal import MVCC
internal import Replica

/// Calls of this member's clients that wait for locks and elections of etcd's API, and the requests that the member
/// itself makes for them.
struct EtcdLockWaiters {
    /// The purpose of a request that the member itself makes.
    enum BackgroundRequest {
        case grant(QueueCall)
        case entry(QueueCall)
        case read(QueueCall)
        case release(Release)
    }

    /// A queue entry to delete, because the call that created it has ended without success.
    struct Release {
        let place: EtcdLockEntry
        let user: UserName?
        let queue: EtcdLockQueue
        /// Whether the entry stays if it holds the lock. Unless the lease is the call's own, another call with the same
        /// lease may have returned with the lock.
        let sparesHolder: Bool

        /// Releases the entry of a call that has ended without the lock.
        init(_ place: EtcdLockEntry, of call: QueueCall) {
            (self.place, user, queue, sparesHolder) = (place, call.user, call.queue, !call.hasOwnLease)
        }

        var command: Command {
            guard sparesHolder else { return .transaction(place.release) }
            var leave = LockLeave([.election(queue)], token: place.created.number)
            leave.sparesHolder = true
            return .registry(.hold(.leave(leave)), nil)
        }
    }

    private var calls: [RequestID: QueueCall] = [:]
    var queues = QueueWaiters()
    /// Requests that failed and are retried later.
    var postponed: [BackgroundRequest] = []

    var count: Int { calls.count }

    func call(_ id: RequestID) -> QueueCall? { calls.isEmpty ? nil : calls[id] }

    mutating func enter(_ call: QueueCall) { calls[call.id] = call }

    mutating func remove(_ call: QueueCall) {
        calls[call.id] = nil
        queues.remove(call.id)
        call.phase = .ended
    }
}
