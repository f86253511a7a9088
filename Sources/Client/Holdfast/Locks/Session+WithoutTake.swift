internal import EtcdAPI
internal import HoldfastAPI

/// Locks and elections on etcd and on clusters below feature level 7. These lack the method Take, and need several
/// calls.
extension Session {
    func holdWithoutTake<Success>(
        _ wanted: Acquisition, afterEntry: () -> Void, isolation: isolated (any Actor)? = #isolation,
        _ body: (Hold) async throws -> Success
    ) async throws -> Success {
        let entry: any QueueEntry
        switch wanted.subject {
        case .locks where wanted.names.count != 1: return try await holdInTurn(wanted, afterEntry: afterEntry, body)
        case .locks: entry = try await enterLock(wanted)
        case .keyLock(let name): entry = try await KeyEntry.enter(Key(name), wanted, self)
        case .election(let election, _):
            try await checkPermissionForLockDelay(of: election)
            entry = try await KeyEntry.enter(election, wanted, self)
        }
        afterEntry()
        return try await hold(entry, wanted) { hold in
            guard case .election(let election, _) = wanted.subject else { return try await body(hold) }
            // The keys of an election have no lock delay. So a winner with a lock delay also holds a lock.
            let (name, grants) = (client.lockName(ofElection: election), FencingContext.current)
            guard lockDelay > .zero else {
                try await waitUntilFree(name)
                return try await holding(grants) { try await body(hold) }
            }
            return try await withoutPrefix.withLock(name) { _ in try await holding(grants) { try await body(hold) } }
        }
    }

    /// All clients take the locks in the order of their names, so these calls cannot deadlock with each other.
    private func holdInTurn<Success>(
        _ wanted: Acquisition, afterEntry: () -> Void, isolation: isolated (any Actor)? = #isolation,
        _ body: (Hold) async throws -> Success
    ) async throws -> Success {
        let deadline = wanted.limit.map { HoldfastClock().now + $0 }
        var finished: Success?
        func take(after held: Hold) async throws -> Success {
            guard held.tokens.count < wanted.names.count else {
                let value = try await body(held)
                if let writes = try held.writes.transaction(for: client) { _ = try await client.write(.kvTxn, writes) }
                try clock.check()
                if Holding.current?.isLost != true { finished = .some(value) }
                return value
            }
            let patience = deadline.map { Acquisition.Patience.atMost($0 - .now) } ?? wanted.patience
            let next = Acquisition(
                .locks([wanted.names[held.tokens.count]]), wanted.mode, patience, label: wanted.label)
            return try await holdWithoutTake(next, afterEntry: afterEntry) {
                var held = held
                held.tokens += $0.tokens
                return try await take(after: held)
            }
        }
        do {
            return try await take(after: Hold(session: self, wanted: wanted, tokens: []))
        } catch {
            // An outer lock was lost while an inner one was released.
            guard let finished else { throw error }
            return finished
        }
    }

    private func enterLock(_ wanted: Acquisition) async throws(HoldfastError) -> any QueueEntry {
        let take = wanted.message(for: client)
        var request = AcquireRequest()
        (request.name, request.mode, request.permits) = (take.names[0], take.mode, take.permits)
        (request.tryOnly, request.label) = (take.tryOnly, take.label)
        (request.lease, request.delayMilliseconds) = (lease.number, lockDelay.wholeMilliseconds)
        do throws(HoldfastError) {
            let entry = try await AcquiredEntry.enter(request, self)
            if !entry.isHeld, wanted.mode != .exclusive { try await entry.checkSharedWaiting(wanted) }
            return entry
        } catch {
            guard error.code == .unsupported, wanted.mode == .exclusive, lockDelay == .zero else { throw error }
            return try await KeyEntry.enter(Key(wanted.names[0]), wanted, self)
        }
    }

    /// Checks the permission now, so that a standby does not find out only at the failover that it may not take the
    /// lock. The check releases a token that no entry has.
    private func checkPermissionForLockDelay(of election: Key) async throws(HoldfastError) {
        guard lockDelay > .zero else { return }
        var request = PlaceRequest()
        (request.name, request.token) = (client.lockName(ofElection: election), 1)
        do throws(HoldfastError) {
            _ = try await client.write(.locksRelease, request)
        } catch {
            if error.kind == .permissionDenied || error.kind == .cancelled || error.code == .invalidArgument {
                throw error
            }
        }
    }

    /// Waits until the lock is free. A candidate that may not read the lock does not wait, and neither does one on
    /// etcd.
    private func waitUntilFree(_ name: String) async throws(HoldfastError) {
        var (request, backoff) = (DescribeLockRequest(), Backoff())
        request.name = name
        while true {
            do throws(HoldfastError) {
                let lock = try await client.read(.locksDescribe, request)
                guard !lock.places.isEmpty || lock.delayedMilliseconds > 0 else { return }
            } catch {
                if error.kind == .permissionDenied || error.kind == .invalid { return }
                throw error
            }
            try await client.pause(for: backoff.next())
        }
    }
}

extension HoldfastClient {
    /// The lock under whose name the delay of an election is stored, including this client's prefix.
    package func lockName(ofElection election: Key) -> String {
        let bytes = absolute(election).bytes
        let text = String(validating: bytes, as: UTF8.self).flatMap { bytes.contains(0) ? nil : $0 }
        return "holdfast/elections/" + (text ?? FencingToken.escaped(bytes))
    }
}

/// An entry that a request to Acquire has made in the queue of one lock.
struct AcquiredEntry: ServiceEntry {
    let session: Session
    let place: PlaceRequest
    let tokens: [FencingToken]
    let isHeld: Bool
    /// The number of entries that were ahead of this one when it was created.
    let behind: Int

    static func enter(_ request: AcquireRequest, _ session: Session) async throws(HoldfastError) -> Self {
        try await session.awaitCleanups(of: "lock \(request.name)")
        do throws(HoldfastError) {
            return Self(request, try await session.client.write(.locksAcquire, request), session)
        } catch {
            await session.settle(["lock \(request.name)"], after: error, of: .locksAcquire, request) {
                response throws(HoldfastError) in
                try await session.writeInCleanup(.locksRelease, Self(request, response, session).place)
            }
            throw error
        }
    }

    private init(_ request: AcquireRequest, _ response: AcquireResponse, _ session: Session) {
        var place = PlaceRequest()
        (place.name, place.token) = (request.name, response.token)
        (self.session, self.place, isHeld, behind) = (session, place, response.held, Int(clamping: response.behind))
        tokens = [FencingToken(response.fence) ?? FencingToken("held", Array(request.name.utf8), response.token)]
    }

    func wait(within time: Duration?) async throws { if !isHeld { try await waitOnce(within: time) } }

    /// If the cluster does not confirm the lock delay, the entry is not released. The delay then begins when the lease
    /// ends.
    func leave(beginsDelay: Bool) async {
        if beginsDelay, session.clock.isAlive {
            var request = KeepLockRequest()
            (request.name, request.token) = (place.name, place.token)
            request.milliseconds = session.lockDelay.wholeMilliseconds
            do throws(HoldfastError) {
                try await session.writeInCleanup(.locksKeep, request)
            } catch {
                let reason = "the work under lock \(place.name) was stopped: \(error.message)"
                if error.code != .staleToken { session.end(HoldfastError(.sessionExpired, .notApplied, reason)) }
            }
        }
        guard !beginsDelay || session.clock.isAlive else { return }
        await session.giveUp("lock \(place.name)", .locksRelease, place)
    }
}

/// An entry in a queue that consists of keys, as etcd's own clients create it.
///
/// A member decides when the entry is granted, because the member also knows the fenced lock of that name, lock delays
/// and recoveries. On etcd and 0.3.0 the order of the keys decides.
private struct KeyEntry: ServiceEntry {
    let candidate: ElectionCandidate
    let since: Revision
    let isLock: Bool
    var session: Session { candidate.session }
    var tokens: [FencingToken] { [candidate.token(since)] }
    var isHeld: Bool { false }

    var place: PlaceRequest {
        var place = PlaceRequest()
        (place.election, place.token) = (session.client.absolute(candidate.election).bytes, since.number)
        return place
    }

    static func enter(_ name: Key, _ wanted: Acquisition, _ session: Session) async throws(HoldfastError) -> Self {
        let (candidate, resource) = (ElectionCandidate(session: session, election: name), wanted.resources[0])
        if wanted.patience != .tryOnly {
            try await session.client.checkWaiting(
                for: candidate.token(Revision(0)), isExclusive: true, isBounded: wanted.limit != nil, resource)
        }
        let value: Value? = if case .election(_, let value) = wanted.subject { value } else { nil }
        let since = try await session.attach(candidate.key, value ?? "")
        let entry = Self(candidate: candidate, since: since, isLock: value == nil)
        do throws(HoldfastError) {
            guard wanted.patience == .tryOnly, try await entry.isBlocked() else { return entry }
            throw HoldfastError(.taken, .notApplied, "\(resource) is held")
        } catch {
            await entry.leave(beginsDelay: false)
            throw error
        }
    }

    func condition() async throws(HoldfastError) -> Transaction.Condition? {
        if !isLock, try await session.client.knowsTokens() { return nil }
        return .comparison(Transaction.Comparison(session.client.absolute(candidate.key), .equal, .created(since)))
    }

    func wait(within time: Duration?) async throws {
        do throws(HoldfastError) {
            async let _ = reportObstacles()
            return try await waitOnce(within: time)
        } catch {
            if error.code == .staleToken { throw HoldfastError.deletedCandidate(candidate.election) }
            guard error.lacksElections else { throw error }
        }
        guard let time else { return try await win() }
        try await withThrowingTaskGroup(of: Void.self) { race in
            race.addTask { try await win() }
            race.addTask {
                try await HoldfastClock().sleep(for: time)
                throw HoldfastError(.timedOut, .notApplied, "did not get \(candidate.election) in time")
            }
            defer { race.cancelAll() }
            _ = try await race.next()
        }
    }

    /// Waits until all earlier candidates have left.
    private func win() async throws {
        while let before = try await candidate.last(before: since) {
            _ = try await session.client.waitForChange(
                of: .key(before.content.key), after: before.revision, where: \.isDeletion)
        }
        guard try await session.client.get(candidate.key).content?.created == since else {
            throw HoldfastError.deletedCandidate(candidate.election)
        }
    }

    func isBlocked() async throws(HoldfastError) -> Bool {
        do throws(HoldfastError) {
            return try await isDescribedAsBlocked()
        } catch {
            guard error.lacksElections else { throw error }
            return try await candidate.last(before: since) != nil
        }
    }

    func loss(of index: Int) async -> HoldfastError? {
        let name = "\(isLock ? "lock" : "election") \(candidate.election)"
        return await session.client.lossOfEntry(candidate.key, of: name, after: .zero) { $0.created == since }
    }

    func leave(beginsDelay: Bool) async { await session.giveUp(candidate.key, created: since) }
}
