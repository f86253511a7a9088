internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HTTP2
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
package import ServiceCore

/// Follows the queues of locks and elections once in each turn, after everything that the turn has applied.
extension EtcdLocksService {
    package func endTurn() {
        guard !waiters.queues.isEmpty else { return }
        for decision in waiters.queues.advance(member.node.state) {
            guard let waiting = waiters.call(decision.id) else { continue }
            if waiting.place == nil {
                writeLeader(waiting)
            } else if decision.isHeld {
                waiting.phase = .confirming
                send(.read(waiting))
            } else {
                end(waiting, expiry(of: waiting))
            }
        }
    }

    /// For a call whose entry has just been applied, or confirmed by a linearizable read.
    func beginWaiting(_ waiting: QueueCall, at place: EtcdLockEntry) {
        let state = member.node.state
        switch state.locks.standing(of: place.created.number, in: .election(waiting.queue)) {
        case .holds: succeed(waiting, at: state.revision)
        case .gone: end(waiting, expiry(of: waiting))
        case .waits: follow(place.created.number, waiting)
        }
    }

    private func follow(_ token: Int64, _ waiting: QueueCall) {
        waiting.phase = .following
        waiters.queues.enter(waiting.id, for: token, in: .election(waiting.queue), member.node.state)
    }

    // MARK: Responses

    /// A linearizable read has succeeded.
    func readable(_ waiting: QueueCall) {
        guard !waiting.hasEnded else { return }
        if let place = waiting.place { return beginWaiting(waiting, at: place) }
        do throws(RequestError) {
            // Only clients with permission to read the queue may learn that the election has no winner.
            try checkReadable(waiting.queue.range, waiting)
            guard case .observe = waiting.task else { return try respondWithLeader(waiting) }
            follow(QueueWaiters.observer, waiting)
            writeLeader(waiting)
        } catch {
            end(waiting, error)
        }
    }

    private func respondWithLeader(_ waiting: QueueCall) throws(RequestError) {
        guard let leader = member.node.state.locks.leader(of: waiting.queue) else {
            throw RequestError(EtcdError.electionNoLeader)
        }
        var read = ReadSize()
        read.add(leader)
        if member.isSmall(read, for: waiting.call) { return finish(waiting, leaderResponse(leader)) }
        forget(waiting)
        member.largeResponses.add(ResponseParts(leader: leader, member.header()), for: waiting.call)
    }

    /// Completes a call whose key has acquired the lock or won the election.
    private func succeed(_ waiting: QueueCall, at revision: Revision) {
        guard case .acquire(let acquisition) = waiting.task, let place = waiting.place else { return }
        do throws(RequestError) {
            try checkReadable(acquisition.queue.range, waiting)
        } catch {
            return end(waiting, error)
        }
        // Omit the token for a long name, because a trailer has little room.
        let fence =
            acquisition.queue.name.count > FencedLockLimits.nameBytesMax
            ? nil : ConditionsText.text(of: .election(acquisition.queue), token: place.created.number)
        switch acquisition.aim {
        case .lock: finish(waiting, LockResponse(header: member.header(revision), key: place.key).encoded(), fence)
        case .leadership:
            let leader = LeaderKey(
                name: acquisition.queue.name, key: place.key, revision: place.created.number,
                lease: acquisition.lease.rawValue)
            // As in etcd, the header has the revision of the entry, not the present one.
            finish(waiting, CampaignResponse(header: member.header(waiting.entered), leader: leader).encoded(), fence)
        }
    }

    /// The error for a call whose key was deleted.
    private func expiry(of waiting: QueueCall) -> RequestError {
        guard case .acquire(let acquisition) = waiting.task, case .leadership = acquisition.aim else {
            return RequestError(EtcdError.sessionExpired)
        }
        return RequestError(EtcdError.electionNotLeader)
    }

    /// Checks the caller's present permissions.
    private func checkReadable(_ range: KeyRange, _ waiting: QueueCall) throws(RequestError) {
        try member.checkReliable()
        if let error = member.node.state.auth.openCallError(range, of: waiting.caller) { throw error }
    }

    private func leaderResponse(_ keyValue: MVCC.KeyValue) -> [UInt8] {
        LeaderResponse(header: member.header(), kv: EtcdAPI.KeyValue(keyValue)).encoded()
    }

    /// Sends the winner to an observer, unless it was sent already. An observer whose client does not read gets the
    /// latest winner later.
    private func writeLeader(_ waiting: QueueCall) {
        guard let keyValue = member.node.state.locks.leader(of: waiting.queue) else { return }
        let reported = QueueCall.Reported(key: keyValue.key, modified: keyValue.modified)
        guard reported != waiting.reported else { return }
        if !waiting.isFull { waiting.isFull = mustWait(toSend: keyValue, on: waiting.call) }
        guard !waiting.isFull else {
            waiting.isBehind = true
            return
        }
        do throws(RequestError) {
            try checkReadable(waiting.queue.range, waiting)
        } catch {
            return end(waiting, error)
        }
        let before = waiting.reported
        waiting.reported = reported
        waiting.isBehind = false
        switch waiting.call.send(leaderResponse(keyValue)) {
        case .accepted, .gone: break
        case .congested: waiting.isFull = true
        case .rejected: (waiting.isFull, waiting.isBehind, waiting.reported) = (true, true, before)
        }
    }

    /// Whether the call must wait before it can send this key. If so, it is notified when there is room.
    private func mustWait(toSend keyValue: MVCC.KeyValue, on call: Call) -> Bool {
        if call.holdsBack() { return true }
        let bytes = keyValue.key.count + keyValue.value.count
        guard bytes > MemoryLedger.smallBytes,
            bytes * (1 + call.responseCopies) > member.memory.roomForResponses || member.memory.isShort
        else { return false }
        call.waitForMemory()
        return true
    }

    /// An observer's client has read what was sent.
    package func writable(_ call: Call) {
        guard let waiting = waiters.call(call.requestID), waiting.isFull else { return }
        waiting.isFull = false
        guard waiting.isBehind, case .following = waiting.phase else { return }
        writeLeader(waiting)
    }
}
