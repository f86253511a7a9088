internal import Coordination
internal import GRPC
internal import MVCC
internal import Reactor
internal import Replica
internal import ServiceCore

/// A call that uses an ``Coordination/EtcdLockQueue`` and takes longer than one log entry.
///
///     acquire:  granting ─► entering ─┬───────────────────────────► completed
///                                     └► following ─► confirming ─►
///     observe:  reading ─► following
///     leader:   reading ─► completed
///
/// A request of an ended call may still be in progress. Its result then only shows what must be cleaned up.
final class QueueCall {
    enum Task {
        /// Lock and Campaign: completed once the call's key has acquired the lock or won the election.
        case acquire(EtcdLockAcquisition)
        /// Leader: returns the current winner.
        case leader(EtcdLockQueue)
        /// Observe: sends the current winner and every later one.
        case observe(EtcdLockQueue)
    }

    enum Phase {
        /// A lease is being granted for the call.
        case granting
        case entering
        /// The call waits for a linearizable read.
        case reading
        /// The call waits for changes of the queue.
        case following
        /// The call's key has acquired the lock. A linearizable read must confirm that it still has it.
        case confirming
        case ended
    }

    let call: Call
    /// Identifies the call among those of all sessions.
    let id: RequestID
    let task: Task
    let queue: EtcdLockQueue
    /// Whether the client's metadata requests an error while there is no Raft leader.
    let requiresLeader: Bool
    /// The caller, while authentication is enabled.
    let caller: Caller?
    var user: UserName? { caller?.user }
    /// Whether the member grants a lease for this call, which no other call can know.
    let hasOwnLease: Bool
    /// Set when a member that cannot write ends the call. Its release would come late, and delete the place of a call
    /// that the client has repeated elsewhere with the same lease.
    var keepsPlace = false
    var phase: Phase
    /// The command in progress, which is proposed again if the Raft leader is lost.
    var command: [UInt8] = []
    var deadline: TimerID?

    /// The call's queue entry; nil before it exists.
    var place: EtcdLockEntry?
    /// The revision at which the call entered the queue.
    var entered = Revision.zero

    /// What was last sent to an observer.
    var reported: Reported?
    /// An observer's client has not read what was sent.
    var isFull = false
    /// The winner has changed meanwhile and must be sent later.
    var isBehind = false

    struct Reported: Hashable {
        var key: [UInt8]
        var modified: Revision
    }

    init(
        _ task: Task, _ call: Call, caller: Caller?, phase: Phase
    ) {
        self.task = task
        self.call = call
        id = call.requestID
        self.caller = caller
        requiresLeader = call.requiresLeader
        (self.phase, hasOwnLease) = (phase, phase == .granting)
        switch task {
        case .acquire(let acquisition): queue = acquisition.queue
        case .leader(let queue), .observe(let queue): self.queue = queue
        }
    }

    var hasEnded: Bool { if case .ended = phase { true } else { false } }

    var isConfirming: Bool { if case .confirming = phase { true } else { false } }
}
