package import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Replica
package import ServiceCore

/// holdfast.v1.Locks: requests of clients.
package final class FencedLocksService: Service {
    unowned let member: ServiceHost
    var waits = LockWaits()

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.locksTake, take), Route(.locksAcquire, acquire), Route(.locksRelease, release),
            Route(.locksKeep, keep), Route(.locksBreak, breakLease),
            Route(.locksFinishRecovery) { [self] _, call throws(RequestError) in
                try member.write(.registry(.deadline(.finishRecovery), nil), call)
            },
            Route(.locksWait) { [self] request, call throws(RequestError) in
                let names = try names(of: request, call)
                member.read(call) { [unowned self] () throws(RequestError) in
                    for name in names { try member.requireReadable(name.range, call) }
                    try wait(LockWait(call, names, token: request.token))
                }
            },
            Route(.locksDescribe) { [self] request, call throws(RequestError) in
                let name = try names([request.name], or: request.election, call)[0]
                member.list(call) { [unowned self] () throws(RequestError) in
                    try describe(name, atMost: (1..<1_000).contains(request.limit) ? Int(request.limit) : 1_000, call)
                }
            },
        ]
    }

    // MARK: Writes

    private func take(_ request: TakeRequest, _ call: Call) throws(RequestError) {
        let names = try names(request.names, or: request.election, call)
        let needsLease = request.lease == 0 && request.ttlMilliseconds > 0
        var take = LockTake(
            names, try mode(request.mode, request.permits),
            lease: needsLease ? member.services.lease.unusedID() : LeaseID(request.lease))
        (take.mayWait, take.delayMilliseconds, take.label) = (
            !request.tryOnly, request.delayMilliseconds, Array(request.label.utf8)
        )
        try check(take)
        if request.ttlMilliseconds > 0 {
            take.timeToLive = try member.services.lease.admit(take.lease, milliseconds: request.ttlMilliseconds, call)
        }
        let command = Command.registry(.hold(.take(take)), try candidate(of: take, announcing: request.value))
        try member.write(command, requested: request, call) { [unowned self] outcome throws(RequestError) in
            guard case .registry(let result) = try outcome.success(),
                case .hold(.placed(let token, _, _)) = result.result
            else { throw member.unexpected("a request for a lock has the result of another command") }
            // A retry gets the stored result, but the entry may have been granted or removed since.
            let isHeld = names.allSatisfy { member.node.state.locks.standing(of: token, in: $0) == .holds }
            var wait = LockWait(call, names, token: token)
            wait.taken = (response(to: take, token: token, outcome), outcome.replay)
            guard !isHeld, request.waitMilliseconds > 0 else { return finish(wait, isHeld: isHeld) }
            self.wait(wait, milliseconds: request.waitMilliseconds)
        }
    }

    /// Puts the key of a candidate.
    private func candidate(of take: LockTake, announcing value: [UInt8]) throws(RequestError) -> Transaction? {
        guard case .election(let queue) = take.names[0] else { return nil }
        guard take.mode == .exclusive, take.delayMilliseconds == 0 || queue.name.count <= FencedLockLimits.nameBytesMax
        else {
            throw RequestError(
                .invalidArgument,
                "holdfast: an election is exclusive, and with a delay its name has at most \(FencedLockLimits.nameBytesMax) bytes"
            )
        }
        let put = PutOperation(key: queue.key(of: take.lease), value: value, lease: take.lease)
        let transaction = Transaction(success: [.put(put)])
        try member.checked { () throws(StoreError) in try transaction.validate(.standard, by: .client) }
        return transaction
    }

    private func response(to take: LockTake, token: Int64, _ outcome: Outcome) -> TakeResponse {
        var response = TakeResponse()
        (response.header, response.token) = (member.header(outcome.revision), token)
        response.fences = take.names.map { ConditionsText.text(of: $0, token: token) }
        // For a retry, look up the lease: the member may have chosen another lease ID in an earlier attempt.
        let lease = outcome.replay == .none ? take.lease : member.node.state.locks.lease(of: token, in: take.names[0])
        response.lease = (lease == .none ? take.lease : lease).rawValue
        response.ttlMilliseconds = (member.node.state.leases[lease]?.timeToLive ?? take.timeToLive)?.milliseconds ?? 0
        return response
    }

    private func acquire(_ request: AcquireRequest, _ call: Call) throws(RequestError) {
        let entry = FencedLockRequest(
            try queue(request.name, call), try mode(request.mode, request.permits), lease: LeaseID(request.lease),
            mayWait: !request.tryOnly, delayMilliseconds: request.delayMilliseconds, label: Array(request.label.utf8))
        try check(LockTake(entry))
        let command = Command.registry(.hold(.acquire(entry)), try member.attachedTransaction(request.transaction))
        try member.write(command, call) { [unowned member] outcome throws(RequestError) in
            var named = AcquireResponse()
            if case .registry(let result) = try outcome.success(), case .hold(.placed(let token, _, _)) = result.result
            {
                named.fence = ConditionsText.text(of: .lock(entry.queue), token: token)
            }
            try member.respond(outcome, call, adding: named.encoded())
        }
    }

    private func release(_ request: PlaceRequest, _ call: Call) throws(RequestError) {
        var leave = LockLeave(try names(of: request, call), token: request.token)
        (leave.beginsDelay, leave.endsLease) = (request.beginDelay, request.revokeLease)
        let isPlain = request.names.isEmpty && request.election.isEmpty && !request.beginDelay && !request.revokeLease
        let command: FencedLockCommand =
            isPlain ? .release(try queue(request.name, call), token: request.token) : .leave(leave)
        try member.write(.registry(.hold(command), member.attachedTransaction(request.transaction)), call)
    }

    private func keep(_ request: KeepLockRequest, _ call: Call) throws(RequestError) {
        let command: FencedLockCommand
        switch try names([request.name], or: request.election, call)[0] {
        case .lock(let queue) where request.milliseconds <= FencedLockLimits.keptMillisecondsMax:
            command = .keep(queue, token: request.token, milliseconds: request.milliseconds)
        case .election(let queue) where request.milliseconds == 0: command = .clearElection(queue)
        case .lock: throw RequestError(.invalidArgument, "holdfast: a lock can be kept for at most 31 days")
        case .election: throw RequestError(.invalidArgument, "holdfast: an election has no minimum time")
        }
        try member.write(.registry(.hold(command), nil), call)
    }

    private func breakLease(_ request: BreakRequest, _ call: Call) throws(RequestError) {
        guard request.lease != 0 else { throw RequestError(EtcdError.leaseNotFound) }
        let lease = LeaseID(request.lease)
        try member.requireTopicsOfConsumers(of: lease, call)
        try member.write(.breakLease(lease), call) { [unowned member] outcome throws(RequestError) in
            var response = BreakResponse()
            response.header = member.header(outcome.revision)
            if try outcome.success() == .breakLease {
                let (end, time) = (member.node.state.leases[lease]?.deadline ?? 0, member.node.state.time)
                response.remainingMilliseconds = (end - min(end, time)) / 1_000_000 + 1
            }
            call.respond(response.encoded(), again: outcome.replay)
        }
    }

    // MARK: Fields of requests

    private func names(of request: PlaceRequest, _ call: Call) throws(RequestError) -> [LockName] {
        let first = request.name.isEmpty && !request.names.isEmpty ? [] : [request.name]
        return try names(first + request.names, or: request.election, call)
    }

    /// Returns the names of the locks, or that of the election. There is at least one.
    private func names(_ locks: [String], or election: [UInt8], _ call: Call) throws(RequestError) -> [LockName] {
        if !election.isEmpty, locks.allSatisfy(\.isEmpty) { return [.election(EtcdLockQueue(election))] }
        var names: [LockName] = []
        for lock in locks.prefix(FencedLockLimits.namesMax) { names.append(.lock(try queue(lock, call))) }
        guard election.isEmpty, !names.isEmpty, Set(names).count == locks.count else {
            throw RequestError(
                .invalidArgument,
                "holdfast: name one election, or 1 to \(FencedLockLimits.namesMax) locks, each of them once")
        }
        return names
    }

    private func queue(_ name: String, _ call: Call) throws(RequestError) -> FencedLockQueue {
        guard let queue = FencedLockQueue(Array(name.utf8)) else {
            throw RequestError(
                .invalidArgument,
                "holdfast: a lock name must have 1 to \(FencedLockLimits.nameBytesMax) bytes, none of them zero"
            )
        }
        try member.requirePermission(call) { $0.consumerLockError(queue.range, $1) }
        return queue
    }

    private func mode(_ mode: AcquireRequest.Mode, _ permits: UInt32) throws(RequestError) -> FencedLockEntry.Mode {
        switch mode {
        case .exclusive: return .exclusive
        case .shared: return .shared
        case .permit where permits > 0: return .permit(of: permits)
        default:
            throw RequestError(
                .invalidArgument, "holdfast: mode must be EXCLUSIVE, SHARED, or PERMIT with permits above 0")
        }
    }

    private func check(_ take: LockTake) throws(RequestError) {
        guard take.lease != .none else {
            throw RequestError(
                .invalidArgument, "holdfast: lease is required: grant one with LeaseGrant and keep it alive")
        }
        guard take.delayMilliseconds <= FencedLockLimits.delayMillisecondsMax,
            take.label.count <= FencedLockLimits.labelBytesMax
        else {
            throw RequestError(
                .invalidArgument,
                "holdfast: delay_milliseconds must be at most \(FencedLockLimits.delayMillisecondsMax), and label at most \(FencedLockLimits.labelBytesMax) bytes"
            )
        }
    }

    // MARK: Reads

    private func describe(_ name: LockName, atMost countMax: Int, _ call: Call) throws(RequestError) {
        try member.requireReadable(name.range, call)
        let (state, principal) = (member.node.state, member.isAuthEnabled ? try member.principal(of: call) : nil)
        let locks = state.locks
        var response = DescribeLockResponse()
        response.header = member.header()
        for (queue, ticket) in locks.tickets(in: name, atMost: countMax) {
            let entry = locks.entry(ticket.token, in: queue)
            var place = LockPlace()
            (place.token, place.lease) = (ticket.token, ticket.lease.rawValue)
            place.held = locks.standing(of: ticket.token, in: queue) == .holds
            place.label = String(decoding: entry?.label ?? [], as: UTF8.self)
            switch entry?.mode {
            case .exclusive, nil: place.mode = .exclusive
            case .shared: place.mode = .shared
            case .permit: place.mode = .permit
            }
            if response.places.isEmpty, case .election(let election) = name {
                place.value = state.view.get(election.key(of: ticket.lease))?.value ?? []
            }
            response.places.append(place)
        }
        response.delayedMilliseconds = name.delayedMilliseconds(in: state, at: state.time)
        response.recoveryMilliseconds = locks.recoveryMilliseconds
        response.deadlock =
            member.deadlocks.first { $0.holders.contains { $0.name.bytes == name.bytes } }?
            .text(locks) { state.auth.readError($0, principal) == nil } ?? ""
        call.respond(response.encoded())
    }
}

extension LockName {
    /// How long the lock still stays taken because of the minimum hold times and lock delays of former holders. It is 0
    /// only if there are none.
    package func delayedMilliseconds(in state: CoordinationState, at time: UInt64) -> UInt64 {
        let timeOfDay = state.history.unixNanoseconds(at: time)
        let ends = state.locks.delays(of: self).filter { $0.end > time }.map { $0.end(at: time, timeOfDay: timeOfDay) }
        return ends.max().map { max(1, ($0 - min($0, time) + 999_999) / 1_000_000) } ?? 0
    }
}

extension LockView {
    package var recoveryMilliseconds: UInt64 {
        recoveryNanoseconds / 1_000_000 + (recoveryNanoseconds % 1_000_000 > 0 ? 1 : 0)
    }
}
