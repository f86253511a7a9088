internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
internal import ServerConfiguration
package import ServiceCore

/// v3lockpb.Lock and v3electionpb.Election: requests of clients.
package final class EtcdLocksService: Service {
    unowned let member: ServiceHost
    var waiters = EtcdLockWaiters()

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.lock) { [self] request, call throws(RequestError) in
                try acquire(.lock, EtcdLockQueue(request.name), request.lease, call)
            },
            Route(.unlock) { [self] request, call throws(RequestError) in
                let delete = DeleteRangeOperation(KeyRange(key: request.key))
                try member.checked { () throws(StoreError) in try delete.validate(by: .client) }
                try write(.deleteRange(delete), call)
            },
            Route(.electionCampaign) { [self] request, call throws(RequestError) in
                try acquire(.leadership(value: request.value), EtcdLockQueue(request.name), request.lease, call)
            },
            Route(.electionProclaim) { [self] request, call throws(RequestError) in
                let leader = try self.leader(request.leader)
                let transaction = leader.place.proclaim(request.value, lease: leader.lease)
                try write(transaction, call, otherwise: .electionNotLeader)
            },
            Route(.electionResign) { [self] request, call throws(RequestError) in
                try write(try leader(request.leader).place.release, call)
            },
            Route(.electionLeader) { [self] request, call throws(RequestError) in
                try look(.leader(EtcdLockQueue(request.name)), name: request.name, call)
            },
            Route(.electionObserve) { [self] request, call throws(RequestError) in
                try look(.observe(EtcdLockQueue(request.name)), name: request.name, call)
            },
        ]
    }

    private func leader(_ leader: LeaderKey?) throws(RequestError) -> (place: EtcdLockEntry, lease: LeaseID) {
        guard let leader else { throw RequestError(EtcdError.leaderFieldMissing) }
        return (EtcdLockEntry(key: leader.key, created: Revision(leader.revision)), LeaseID(leader.lease))
    }

    /// A transaction that does nothing ends the call with `error`, if there is one.
    private func write(
        _ transaction: Transaction, _ call: Call, otherwise error: EtcdError? = nil
    ) throws(RequestError) {
        try member.checked { () throws(StoreError) in try transaction.validate(.standard, by: .client) }
        try write(.transaction(transaction), call, otherwise: error)
    }

    /// Proposes a write whose response has only a header. Unlock, Proclaim and Resign encode theirs in the same way.
    private func write(_ command: Command, _ call: Call, otherwise error: EtcdError? = nil) throws(RequestError) {
        try member.write(command, call) { [unowned member] outcome throws(RequestError) in
            if case .transaction(let result) = try outcome.success(), !result.succeeded, let error {
                throw RequestError(error)
            }
            call.respond(UnlockResponse(header: member.header(outcome.revision)).encoded(), again: outcome.replay)
        }
    }

    // MARK: Calls that wait

    /// TTL of a lease that is granted for a call, as for etcd's sessions. No client renews it.
    private static let leaseOfCall = TimeToLive(seconds: 60)

    private func acquire(
        _ aim: EtcdLockAcquisition.Aim, _ queue: EtcdLockQueue, _ requested: Int64, _ call: Call
    ) throws(RequestError) {
        let needsLease = requested == 0
        let acquisition = EtcdLockAcquisition(
            aim, of: queue, lease: needsLease ? member.services.lease.unusedID() : LeaseID(requested))
        let transaction = acquisition.transaction
        try member.checked { () throws(StoreError) in try transaction.validate(.standard, by: .client) }
        let (command, leaseBytes) = (Command.transaction(transaction), needsLease ? WriteSize.leaseBytes : 0)
        let entry = try encoded(command, call)
        let need = member.roomNeeded(by: command, encoded: entry.count) + leaseBytes
        guard !member.hasRoom(for: need) else { return try begin(acquisition, entry, needsLease: needsLease, call) }
        try member.waitForRoom(need, of: command, keeping: 2 * entry.count, call) { [self] () throws(RequestError) in
            try begin(acquisition, entry, needsLease: needsLease, call)
        }
    }

    private func begin(
        _ acquisition: EtcdLockAcquisition, _ entry: [UInt8], needsLease: Bool, _ call: Call
    ) throws(RequestError) {
        if needsLease { try member.services.lease.checkShare(for: acquisition.lease, call) }
        let phase = needsLease ? QueueCall.Phase.granting : .entering
        let waiting = try enter(.acquire(acquisition), bytes: 2 * entry.count, phase, call)
        if needsLease {
            waiting.command = try encoded(.grantLease(acquisition.lease, Self.leaseOfCall), call)
        } else {
            waiting.command = entry
        }
        send(needsLease ? .grant(waiting) : .entry(waiting))
    }

    private func look(_ task: QueueCall.Task, name: [UInt8], _ call: Call) throws(RequestError) {
        let waiting = try enter(task, bytes: 4 * name.count, .reading, call)
        if case .observe = task { call.beginResponse() }
        send(.read(waiting))
    }

    /// Encodes a command for the log, with the caller's user.
    func encoded(_ command: Command, _ call: Call) throws(RequestError) -> [UInt8] {
        let bytes = try member.authorised(command, call).encode()
        guard bytes.count <= member.settings.requestBytesMax else { throw RequestError(.requestTooLarge) }
        return bytes
    }

    private static let smallRequestBytes = 1 << 10

    private func enter(
        _ task: QueueCall.Task, bytes: Int, _ phase: QueueCall.Phase, _ call: Call
    ) throws(RequestError) -> QueueCall {
        try member.checkReliable()
        let caller = try member.caller(of: call)
        // The call itself is counted with a small request.
        if bytes > Self.smallRequestBytes { try call.hold(bytes) }
        let waiting = QueueCall(task, call, caller: caller, phase: phase)
        try member.beginWait(of: call, for: .etcdLock, reading: [waiting.queue.range]) { [unowned self] reason in
            guard var error = reason.error else { return giveUp(waiting) }
            if case .unable = reason { waiting.keepsPlace = !waiting.hasOwnLease }
            // The call's log entry may be in flight.
            if case .acquire = task, waiting.place == nil { error.outcome = .unknown }
            end(waiting, error)
        }
        if let deadline = call.deadline {
            waiting.deadline = member.loop.schedule(at: deadline) { [unowned self, unowned waiting] in
                end(waiting, RequestError(.deadlineExceeded, "context deadline exceeded"))
            }
        }
        waiters.enter(waiting)
        return waiting
    }

    // MARK: End of a call

    /// Completes a call. Its queue entry stays.
    func finish(_ waiting: QueueCall, _ response: [UInt8], _ fence: String? = nil) {
        forget(waiting)
        waiting.call.respond(response, again: .none, fence: fence)
    }

    /// Ends a call with an error and releases its queue entry.
    func end(_ waiting: QueueCall, _ rejection: RequestError) {
        guard !waiting.hasEnded else { return }
        giveUp(waiting)
        var rejection = rejection
        // The outcome is unknown: the release may fail, for example for lack of a permission, and it keeps a key that
        // has become the oldest.
        if let place = waiting.place, place.exists(in: member.node.state.view) {
            rejection.outcome = .unknown
        }
        waiting.call.fail(rejection)
    }

    private func giveUp(_ waiting: QueueCall) {
        forget(waiting)
        if let place = waiting.place { release(place, of: waiting) }
    }

    func release(_ place: EtcdLockEntry, of ended: QueueCall) {
        if !ended.keepsPlace { send(.release(EtcdLockWaiters.Release(place, of: ended))) }
    }

    func forget(_ waiting: QueueCall) {
        if let deadline = waiting.deadline { member.loop.cancel(deadline) }
        waiters.remove(waiting)
        member.endWait(of: waiting.call)
    }
}
