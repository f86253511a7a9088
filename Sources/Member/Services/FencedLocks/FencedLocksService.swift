internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Replica

/// holdfast.v1.Locks: locks with fencing tokens, in addition to the locks of etcd's API.
final class FencedLocksService: Service {
    private unowned let member: ServiceHost
    private var waiters = FencedLockWaiters()

    init(_ member: ServiceHost) { self.member = member }

    var routes: [Route] {
        [
            Route(.locksAcquire) { [self] request, call throws(RequestError) in
                try write(.acquire(try lockRequest(request, call)), with: request.transaction, call)
            },
            Route(.locksRelease) { [self] request, call throws(RequestError) in
                try write(
                    .release(try queue(request.name, call), token: request.token), with: request.transaction, call)
            },
            Route(.locksKeep) { [self] request, call throws(RequestError) in
                guard request.milliseconds <= FencedLockLimits.keptMillisecondsMax else {
                    throw RequestError(.invalidArgument, "holdfast: a lock can be kept for at most 31 days")
                }
                try write(
                    .keep(try queue(request.name, call), token: request.token, milliseconds: request.milliseconds),
                    with: [],
                    call)
            },
            Route(.locksWait) { [self] request, call throws(RequestError) in
                let queue = try self.queue(request.name, call)
                member.read(call) { [unowned self] () throws(RequestError) in
                    try wait(for: queue, token: request.token, call)
                }
            },
            Route(.locksDescribe) { [self] request, call throws(RequestError) in
                let queue = try self.queue(request.name, call)
                member.list(call) { [unowned self] () throws(RequestError) in try describe(queue, call) }
            },
        ]
    }

    func cancelled(_ call: Call) { waiters.remove(call) }

    var share: FairShare { waiters.share }

    func endWaitingCalls(of user: UserName?, _ error: RequestError) {
        for wait in waiters.ordered where user == nil || wait.user == user {
            waiters.remove(wait.call)
            wait.call.fail(error)
        }
    }

    func endCallsWithoutPermission(in auth: AuthStore) {
        for wait in waiters.ordered {
            guard let queue = waiters.queue(of: wait), let error = auth.openCallError(queue.range, of: wait.user) else {
                continue
            }
            waiters.remove(wait.call)
            wait.call.fail(error)
        }
    }

    private func write(_ command: FencedLockCommand, with transaction: [UInt8], _ call: Call) throws(RequestError) {
        try member.write(.registry(.hold(command), member.attachedTransaction(transaction)), call)
    }

    private func queue(_ name: String, _ call: Call) throws(RequestError) -> FencedLockQueue {
        guard let queue = FencedLockQueue(Array(name.utf8)) else {
            throw RequestError(
                .invalidArgument,
                "holdfast: a lock name must have 1 to \(FencedLockLimits.nameBytesMax) bytes, none of them zero"
            )
        }
        try member.requirePermission(call) { $0.nestedTopicError(queue.range, $1) }
        return queue
    }

    private func lockRequest(_ request: AcquireRequest, _ call: Call) throws(RequestError) -> FencedLockRequest {
        let mode: FencedLockEntry.Mode
        switch request.mode {
        case .exclusive: mode = .exclusive
        case .shared: mode = .shared
        case .permit where request.permits > 0: mode = .permit(of: request.permits)
        default:
            throw RequestError(
                .invalidArgument, "holdfast: mode must be EXCLUSIVE, SHARED, or PERMIT with permits above 0")
        }
        guard request.lease != 0 else {
            throw RequestError(
                .invalidArgument, "holdfast: lease is required: grant one with LeaseGrant and keep it alive")
        }
        guard request.delayMilliseconds <= FencedLockLimits.delayMillisecondsMax,
            request.label.utf8.count <= FencedLockLimits.labelBytesMax
        else {
            throw RequestError(
                .invalidArgument,
                "holdfast: delay_milliseconds must be at most \(FencedLockLimits.delayMillisecondsMax), and label at most \(FencedLockLimits.labelBytesMax) bytes"
            )
        }
        return FencedLockRequest(
            try queue(request.name, call), mode, lease: LeaseID(request.lease), mayWait: !request.tryOnly,
            delayMilliseconds: request.delayMilliseconds, label: Array(request.label.utf8))
    }

    // MARK: Responses

    /// Responds once the queue entry holds the lock or has been deleted.
    private func wait(for queue: FencedLockQueue, token: Int64, _ call: Call) throws(RequestError) {
        try member.requireReadable(queue.range, call)
        let state = member.node.state
        switch queue.standing(of: token, behind: state.inheritedLocks, in: state.view, at: state.time) {
        case .holds:
            decide(FencedLockWaiters.Decision(wait: .init(call: call, token: token), isHeld: true))
        case .gone:
            decide(FencedLockWaiters.Decision(wait: .init(call: call, token: token), isHeld: false))
        case .waits:
            let user = try member.user(of: call)
            guard waiters.share.admits(of: user) else {
                throw RequestError(
                    .resourceExhausted,
                    "holdfast: this member has its maximum of \(FencedLockWaiters.waitsMax) calls that wait for locks, or this user its share of them; use another member"
                )
            }
            waiters.enter(FencedLockWaiters.Wait(call: call, token: token, user: user), for: queue, in: state)
        }
    }

    /// Ends the calls that no longer wait, after everything that the turn has applied.
    func endTurn() {
        guard !waiters.isEmpty else { return }
        let state = member.node.state
        for decision in waiters.advance(state.view, behind: state.inheritedLocks, at: state.time) { decide(decision) }
    }

    /// The token of a queue entry for which a call waits although the entry holds its lock or is gone.
    fileprivate var overlookedToken: Int64? {
        guard !waiters.isEmpty else { return nil }
        let state = member.node.state
        let decided = waiters.entries.filter { queue, token in
            if case .waits = queue.standing(of: token, behind: state.inheritedLocks, in: state.view, at: state.time) {
                false
            } else {
                true
            }
        }
        return decided.map(\.token).min()
    }

    private func decide(_ decision: FencedLockWaiters.Decision) {
        let wait = decision.wait
        guard decision.isHeld else {
            let rejection = RegistryError(
                .staleToken, "the lock request with token \(wait.token) was released, or its lease expired")
            return wait.call.fail(RequestError(rejection))
        }
        var response = PlaceResponse()
        response.header = member.header()
        wait.call.respond(response.encoded())
    }

    private func describe(_ queue: FencedLockQueue, _ call: Call) throws(RequestError) {
        try member.requireReadable(queue.range, call)
        let state = member.node.state
        let holders = Set(queue.holders(behind: state.inheritedLocks, in: state.view, at: state.time))
        var response = DescribeLockResponse()
        response.header = member.header()
        response.places = queue.places(in: state.view, atMost: 1_000).map { hold in
            var place = LockPlace()
            place.token = hold.token
            place.held = holders.contains(hold.token)
            place.label = String(decoding: hold.label, as: UTF8.self)
            switch hold.mode {
            case .exclusive: place.mode = .exclusive
            case .shared: place.mode = .shared
            case .permit: place.mode = .permit
            }
            return place
        }
        response.delayedMilliseconds = queue.delayedMilliseconds(in: state, at: state.time)
        call.respond(response.encoded())
    }
}

extension FencedLockQueue {
    /// For how long the minimum times and lock delays of former holders still keep the lock taken.
    func delayedMilliseconds(in state: CoordinationState, at time: UInt64) -> UInt64 {
        let timeOfDay = state.history.unixNanoseconds(at: time)
        let end = delays(in: state.view, at: time).map { $0.end(at: time, timeOfDay: timeOfDay) }.max() ?? 0
        return (end - min(end, time) + 999_999) / 1_000_000
    }
}

extension ServiceHost {
    /// For the simulation: nil at the end of each turn, unless a call that waits for a lock was overlooked.
    package var overlookedLockToken: Int64? { services.fencedLocks.overlookedToken }
}
