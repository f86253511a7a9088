internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HTTP2
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica

/// Advances the queues of locks and elections once in each turn, after everything that the turn has applied.
///
/// A call follows only the key before its own, as etcd's clients do, so that a release wakes one call and not all.
extension EtcdLocksService {
    /// How many keys of queues are read in one turn, and in one slice of one queue.
    private static let keysPerTurn = 4_096
    private static let keysPerSlice = 1_024
    /// How many calls receive the result of their search in one turn.
    private static let responsesPerTurn = 256

    func endTurn() {
        guard !waiters.isEmpty else { return }
        let view = member.node.state.view
        let writer = waiters.writer
        let turn = waiters.watchStreams?.advance(on: view, to: writer)
        if turn?.wantsAnother == true { member.loop.requestTurn() }
        for stream in writer.takeStirred() {
            if let waiting = waiters.call(stream) { stirred(waiting, view) }
        }
        advanceSearches(view)
        member.updateWatchedRevision()
    }

    // MARK: Searches

    func beginWaiting(_ waiting: QueueCall) {
        guard let place = waiting.place else { return }
        let view = member.node.state.view
        waiters.follow(ownEnd(place), from: waiting.entered.next, for: waiting, on: view)
        beginSearch(waiting)
    }

    private func ownEnd(_ place: EtcdLockEntry) -> WatchFilter {
        WatchFilter(KeyRange(key: place.key), wantsPuts: false)
    }

    private func beginSearch(_ waiting: QueueCall) {
        waiting.phase = .searching
        waiters.searches.ask(waiting.query, created: waiting.place?.created ?? .zero, by: waiting)
        member.loop.requestTurn()
    }

    private func advanceSearches(_ view: StoreView) {
        guard !waiters.searches.isEmpty else { return }
        let responses = waiters.searches.advance(
            on: view, keysMax: member.slice(Self.keysPerTurn), sliceMax: member.slice(Self.keysPerSlice),
            responsesMax: member.slice(Self.responsesPerTurn))
        for response in responses {
            guard case .searching = response.requester.phase else { continue }
            switch response.found {
            case .success(let keyValue): found(keyValue, at: response.revision, response.requester)
            case .failure(let error): end(response.requester, RequestError(error))
            }
        }
        if !waiters.searches.isEmpty { member.loop.requestTurn() }
    }

    /// A search has ended. `keyValue` is the key that it found, as it was at `revision`.
    private func found(_ keyValue: MVCC.KeyValue?, at revision: Revision, _ waiting: QueueCall) {
        switch waiting.task {
        case .acquire:
            guard let keyValue else {
                waiting.phase = .confirming
                return send(.read(waiting))
            }
            follow(WatchFilter(KeyRange(key: keyValue.key), wantsPuts: false), after: revision, waiting)
        case .leader(let queue):
            do throws(RequestError) {
                // Only clients with permission to read the queue may learn that there is no leader.
                try checkReadable(queue.range, waiting)
                guard let keyValue else { throw RequestError(EtcdError.electionNoLeader) }
                var read = ReadSize()
                read.add(keyValue)
                if member.isSmall(read, for: waiting.call) { return finish(waiting, leaderResponse(keyValue)) }
                forget(waiting)
                member.largeResponses.add(ResponseParts(leader: keyValue, member.header()), for: waiting.call)
            } catch {
                end(waiting, error)
            }
        case .observe(let queue):
            waiting.leader = keyValue.map { EtcdLockEntry(key: $0.key, created: $0.created) }
            let interest =
                keyValue.map { WatchFilter(KeyRange(key: $0.key)) }
                ?? WatchFilter(queue.range, wantsDeletes: false)
            follow(interest, after: revision, waiting)
            if let keyValue { write(keyValue, waiting) }
        }
    }

    private func follow(_ interest: WatchFilter, after revision: Revision, _ waiting: QueueCall) {
        let view = member.node.state.view
        waiting.phase = .following
        waiters.follow(interest, from: revision.next, for: waiting, on: view)
        // Changes during the search are handled in the next turn.
        if revision < view.revision { member.loop.requestTurn() }
    }

    /// Something that the call follows has changed.
    private func stirred(_ waiting: QueueCall, _ view: StoreView) {
        if let place = waiting.place {
            guard place.exists(in: view) else { return end(waiting, expiry(of: waiting)) }
            waiters.watchOwn(ownEnd(place), for: waiting, on: view)
        }
        guard case .following = waiting.phase else { return }
        if let leader = waiting.leader, let keyValue = view.get(leader.key), keyValue.created == leader.created {
            write(keyValue, waiting)
        } else {
            beginSearch(waiting)
        }
    }

    // MARK: Responses

    /// A linearizable read has succeeded. The call starts its search from this state, or its key must still exist in it.
    func readable(_ waiting: QueueCall) {
        guard !waiting.hasEnded else { return }
        let view = member.node.state.view
        guard let place = waiting.place else {
            do throws(RequestError) {
                try checkReadable(waiting.queue.range, waiting)
                return beginSearch(waiting)
            } catch {
                return end(waiting, error)
            }
        }
        guard place.exists(in: view) else { return end(waiting, expiry(of: waiting)) }
        succeed(waiting, at: view.revision)
    }

    /// Completes a call whose key is the oldest.
    func succeed(_ waiting: QueueCall, at revision: Revision) {
        guard case .acquire(let acquisition) = waiting.task, let place = waiting.place else { return }
        do throws(RequestError) {
            try checkReadable(acquisition.queue.range, waiting)
        } catch {
            return end(waiting, error)
        }
        switch acquisition.aim {
        case .lock: finish(waiting, LockResponse(header: member.header(revision), key: place.key).encoded())
        case .leadership:
            let leader = LeaderKey(
                name: acquisition.queue.name, key: place.key, revision: place.created.number,
                lease: acquisition.lease.rawValue)
            // As in etcd, the header has the revision of the entry, not the present one.
            finish(waiting, CampaignResponse(header: member.header(waiting.entered), leader: leader).encoded())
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
        if let error = member.node.state.auth.openCallError(range, of: waiting.user) { throw error }
    }

    private func leaderResponse(_ keyValue: MVCC.KeyValue) -> [UInt8] {
        LeaderResponse(header: member.header(), kv: EtcdAPI.KeyValue(keyValue)).encoded()
    }

    /// Sends the leader to an observer, unless it was sent already. An observer whose client does not read gets the then present leader later.
    private func write(_ keyValue: MVCC.KeyValue, _ waiting: QueueCall) {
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

    /// If so, the call is notified when there is room.
    private func mustWait(toSend keyValue: MVCC.KeyValue, on call: Call) -> Bool {
        if call.holdsBack() { return true }
        let bytes = keyValue.key.count + keyValue.value.count
        guard bytes > MemoryBudget.smallResponseBytes,
            bytes * (1 + call.responseCopies) > member.memory.roomForResponses || member.memory.isShort
        else { return false }
        call.waitForMemory()
        return true
    }

    /// An observer's client has read what was sent.
    func writable(_ call: Call) {
        guard let waiting = waiters.call(call.requestID), waiting.isFull else { return }
        waiting.isFull = false
        guard waiting.isBehind, case .following = waiting.phase else { return }
        let view = member.node.state.view
        stirred(waiting, view)
    }
}
