#if Mutations
    internal import Mutations
#endif

internal import Bytes
internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Synchronization

extension Session {
    /// Waits for a lock, holds it while `body` runs, and releases it.
    ///
    /// Clients get the lock in the order of their requests. Every write that `body` makes through this client carries the lock's fencing token,
    /// also in tasks that `body` starts. The cluster rejects these writes with ``HoldfastError/Code/staleToken`` once another client may have the
    /// lock. So a holder that was paused and has lost its lock changes nothing. If another client removes this one's entry,
    /// `body` is cancelled and this throws ``HoldfastError/Code/sessionExpired``.
    ///
    /// An etcd cluster has no such service. There, exclusive locks are keys, as etcd's own clients create
    /// them; other modes fail with ``HoldfastError/Code/unsupported``.
    ///
    /// - Parameters:
    ///   - name: the name of the lock, the same for all clients that use it.
    ///   - mode: how many clients can hold the lock at the same time.
    ///   - time: how long to wait before failing with ``HoldfastError/Code/timedOut``; nil for no limit.
    ///   - label: a description of this holder, for people who inspect the queue. If empty, the host name and the process ID.
    @discardableResult
    public func withLock<Result>(
        _ name: String, _ mode: LockMode = .exclusive, waitAtMost time: Duration? = nil, label: String = "",
        isolation: isolated (any Actor)? = #isolation, _ body: (HeldLock) async throws -> Result
    ) async throws -> Result {
        try await withLock(name, mode, waitAtMost: time, label: label, afterEntry: {}, isolation: isolation, body)
    }

    /// - Parameter afterEntry: runs when the request is in the lock's queue.
    func withLock<Result>(
        _ name: String, _ mode: LockMode, waitAtMost time: Duration?, label: String, afterEntry: () -> Void,
        isolation: isolated (any Actor)? = #isolation, _ body: (HeldLock) async throws -> Result
    ) async throws -> Result {
        try names.take("lock \(name)")
        defer { names.release("lock \(name)") }
        return try await whileAlive(keepsResult: true) {
            let place = try await enter(name, mode, label, tryOnly: false, isBounded: time != nil)
            afterEntry()
            return try await hold(place, mode, waitAtMost: time, body)
        }
    }

    /// Runs `body` with the lock if the lock is available immediately. Otherwise returns nil.
    public func tryLock<Result>(
        _ name: String, _ mode: LockMode = .exclusive, label: String = "",
        isolation: isolated (any Actor)? = #isolation, _ body: (HeldLock) async throws -> Result
    ) async throws -> Result? {
        try names.take("lock \(name)")
        defer { names.release("lock \(name)") }
        let place: any LockEntry
        do throws(HoldfastError) {
            place = try await enter(name, mode, label, tryOnly: true)
        } catch {
            #if Mutations
                if error.code != .taken, hasMutation(.tryLockHidesError) { return nil }
            #endif
            guard error.code == .taken else { throw error }
            return nil
        }
        return try await whileAlive(keepsResult: true) { try await hold(place, mode, body) }
    }

    /// Holds a lock of etcd's own clients, which is a key, even if the cluster has fenced locks.
    ///
    /// - Parameter body: also receives the key.
    package func withKeyLock<Result>(
        _ name: String, waitAtMost time: Duration? = nil, isolation: isolated (any Actor)? = #isolation,
        _ body: (HeldLock, Key) async throws -> Result
    ) async throws -> Result {
        try names.take("lock \(name)")
        defer { names.release("lock \(name)") }
        let place = try await EtcdLockEntry.enter(name, tryOnly: false, isBounded: time != nil, self)
        return try await hold(place, .exclusive, waitAtMost: time) { try await body($0, place.candidate.key) }
    }

    /// Keeps the place of this holder taken for a time from now on, also after its release or the end of the session.
    package func keep(_ lock: HeldLock, for time: Duration) async throws(HoldfastError) {
        var request = KeepLockRequest()
        (request.name, request.token) = (client.prefix + lock.name, lock.token.number)
        request.milliseconds = time.wholeMilliseconds
        _ = try await client.write(
            .locksKeep, request, grants: time == .zero ? FencingContext() : .current, isFinal: true)
    }

    private func enter(
        _ name: String, _ mode: LockMode, _ label: String, tryOnly: Bool, isBounded: Bool = false
    ) async throws(HoldfastError) -> any LockEntry {
        // With `tryOnly` there is no wait, and the cluster responds that the lock is taken.
        if !tryOnly {
            let token = FencingToken("held", client.absolute(Key(name)).bytes, 0)
            try await client.checkWaiting(
                for: token, isExclusive: mode == .exclusive, isBounded: isBounded, "lock \(name)")
        }
        var request = AcquireRequest()
        request.name = client.prefix + name
        request.lease = lease.number
        (request.mode, request.permits) = mode.message
        request.tryOnly = tryOnly
        request.delayMilliseconds = lockDelay.wholeMilliseconds
        request.label = label.isEmpty ? Self.processLabel : label
        do throws(HoldfastError) {
            let entry = try await FencedLockEntry.enter(request, self)
            if !entry.isHeld, mode != .exclusive {
                try await checkWaiting(entry, permits: Int(request.permits), isBounded: isBounded)
            }
            return entry
        } catch {
            guard error.code == .unsupported, mode == .exclusive, lockDelay == .zero else { throw error }
            return try await EtcdLockEntry.enter(name, tryOnly: tryOnly, isBounded: isBounded, self)
        }
    }

    /// An entry that has to wait although this code has a shared hold or all permits, perhaps by a parent process, waits for this code.
    private func checkWaiting(_ entry: FencedLockEntry, permits: Int, isBounded: Bool) async throws(HoldfastError) {
        do throws(HoldfastError) {
            let (held, token) = (try await FencingContext.current.known(to: client), entry.lock.token)
            let own = held.tokens.filter { $0.resource == token.resource }
            if own.count < permits {
                guard !own.isEmpty else { return }
                // A waiter of another mode waits for all holders, and no entry overtakes it.
                var request = DescribeLockRequest()
                request.name = entry.message.name
                let ahead = try await client.read(.locksDescribe, request).places.filter { $0.token < token.number }
                guard ahead.contains(where: { $0.mode != .permit }) else { return }
            }
            try await client.checkWaiting(
                for: token, isExclusive: true, isBounded: isBounded, "lock \(entry.lock.name)")
        } catch {
            await entry.leave()
            throw error
        }
    }

    static var processLabel: String { "\(ThisProcess.hostName) pid \(ThisProcess.id)" }

    /// A timeout is no answer. So at the limit the cluster is asked whether other clients are ahead, and without a response that is the error.
    private func wait(for place: any LockEntry, atMost time: Duration?) async throws {
        guard let time else { return try await place.wait(within: nil) }
        var backoff = Backoff()
        let deadline = HoldfastClock().now + time
        repeat {
            do {
                return try await place.wait(within: max(deadline - .now, .milliseconds(1)))
            } catch let error as HoldfastError where error.kind == .unavailable {
                try await client.pause(for: min(max(deadline - .now, .zero), backoff.next()))
            }
        } while .now < deadline
        guard try await place.isBlocked() else {
            return try await place.wait(within: client.configuration.requestTimeout)
        }
        var busy = HoldfastError(
            .timedOut, .notApplied, "other clients hold lock \(place.lock.name), or wait ahead of this one")
        busy.isLockBusy = true
        throw busy
    }

    /// For work that was stopped for a reason that only its caller knows.
    package func keepLockDelay() { clock.keepsLockDelay.store(true, ordering: .releasing) }

    /// For work that a loss has cut short while its session lives. If the cluster does not confirm the delay, the end of the lease begins it.
    private func beginDelay(after lock: HeldLock, isLoss: Bool) async {
        guard lockDelay > .zero, clock.isAlive, isLoss || clock.keepsLockDelay.load(ordering: .acquiring) else {
            return
        }
        var request = KeepLockRequest()
        (request.name, request.token) = (client.prefix + lock.name, lock.token.number)
        request.milliseconds = lockDelay.wholeMilliseconds
        do throws(HoldfastError) {
            try await writeInCleanup(.locksKeep, request)
        } catch {
            guard error.code != .staleToken else { return }
            clock.stop(
                HoldfastError(
                    .sessionExpired, .notApplied, "the work under lock \(lock.name) was stopped: \(error.message)"))
        }
    }

    private func hold<Result>(
        _ place: any LockEntry, _ mode: LockMode, waitAtMost time: Duration? = nil,
        isolation: isolated (any Actor)? = #isolation,
        _ body: (HeldLock) async throws -> Result
    ) async throws -> Result {
        invariant(names.has("lock \(place.lock.name)"), "an entry belongs to the call that has the name of its lock")
        var wasHeld = false
        // A release would spare the next holder the delay. The end of the lease removes the entry.
        var leavesDelay: Bool { wasHeld && lockDelay > .zero && !clock.isAlive }
        do {
            try await wait(for: place, atMost: time)
            wasHeld = true
            let grants = FencingContext.current.adding(
                place.lock.token, of: client, while: place.condition, isExclusive: mode == .exclusive)
            let result = try await client.run(
                { try await holding(grants) { try await body(place.lock) } },
                until: { await place.loss() }
            ).get()
            await beginDelay(after: place.lock, isLoss: false)
            if !leavesDelay { await place.leave() }
            return result
        } catch {
            let isLoss = (error as? HoldfastError)?.code == .sessionExpired || Holding.current?.isLost == true
            if wasHeld { await beginDelay(after: place.lock, isLoss: isLoss) }
            // Clients behind this entry should not wait for a client that has left.
            if !leavesDelay { await place.leave() }
            #if Mutations
                if leavesDelay, hasMutation(.releasesAfterLoss) { await place.leave() }
            #endif
            throw error
        }
    }
}

/// An entry in a lock queue that consists of keys, as etcd's own clients create it. Used for exclusive locks on servers without fenced locks.
struct EtcdLockEntry: LockEntry {
    let candidate: ElectionCandidate
    let since: Revision
    let lock: HeldLock
    var condition: Transaction.Condition? { candidate.condition(since: since) }

    /// - Parameter tryOnly: whether to leave the queue, and throw ``HoldfastError/Code/taken``, if another client has the lock.
    static func enter(
        _ name: String, tryOnly: Bool, isBounded: Bool, _ session: Session
    ) async throws(HoldfastError) -> Self {
        let candidate = ElectionCandidate(session: session, election: Key(name), isLock: true)
        if !tryOnly { try await candidate.checkWaiting(isBounded: isBounded, "lock \(name)") }
        let since = try await candidate.enter("")
        do throws(HoldfastError) {
            if tryOnly, try await candidate.last(before: since) != nil {
                throw HoldfastError(.taken, .notApplied, "lock \(name) is held")
            }
            let token = candidate.token(since)
            return Self(candidate: candidate, since: since, lock: HeldLock(name: name, token: token))
        } catch {
            await candidate.leave(since: since)
            throw error
        }
    }

    func wait(within time: Duration?) async throws { try await candidate.win(since: since, within: time) }

    func isBlocked() async throws -> Bool { try await candidate.last(before: since) != nil }

    func loss() async -> HoldfastError? { await candidate.loss(since: since, of: "lock \(lock.name)") }

    func leave() async { await candidate.leave(since: since) }
}

/// An entry in the queue of a fenced lock, which Holdfast's own lock service provides.
struct FencedLockEntry: LockEntry {
    let session: Session
    let lock: HeldLock
    let isHeld: Bool
    /// The entries that were ahead of it at first.
    let behind: Int
    var condition: Transaction.Condition? { nil }

    static func enter(_ request: AcquireRequest, _ session: Session) async throws(HoldfastError) -> Self {
        try await session.awaitCleanups(of: "lock \(request.name)")
        do throws(HoldfastError) {
            return Self(request, try await session.client.write(.locksAcquire, request), session)
        } catch {
            await session.settle("lock \(request.name)", after: error, of: .locksAcquire, request) {
                response throws(HoldfastError) in
                try await session.writeInCleanup(.locksRelease, Self(request, response, session).message)
            }
            throw error
        }
    }

    private init(_ request: AcquireRequest, _ response: AcquireResponse, _ session: Session) {
        let token = FencingToken("held", Array(request.name.utf8), response.token)
        let name = String(decoding: request.name.utf8.dropFirst(session.client.prefix.utf8.count), as: UTF8.self)
        (self.session, lock) = (session, HeldLock(name: name, token: token))
        (isHeld, behind) = (response.held, Int(clamping: response.behind))
    }

    func wait(within time: Duration?) async throws {
        guard !isHeld else { return }
        _ = try await session.client.read(
            .locksWait, message, attemptFor: .seconds(5), within: time ?? .seconds(1 << 30))
    }

    func isBlocked() async throws -> Bool {
        var request = DescribeLockRequest()
        request.name = message.name
        let places = try await session.client.read(.locksDescribe, request).places
        guard let own = places.first(where: { $0.token == lock.token.number }) else {
            // The list has only the beginning of a long queue.
            return places.count >= 1_000
        }
        return !own.held
    }

    /// The key of an entry of this lock, without the client's prefix before it.
    func key(of token: Int64) -> Key {
        Key(Array("\0holdfast/lock/\(message.name)\0".utf8) + withUnsafeBytes(of: token.bigEndian, Array.init))
    }

    func loss() async -> HoldfastError? {
        await session.client.withoutPrefix.lossOfEntry(key(of: lock.token.number), of: "lock \(lock.name)")
    }

    func leave() async { await session.giveUp("lock \(message.name)", .locksRelease, message) }

    var message: PlaceRequest {
        var request = PlaceRequest()
        request.name = session.client.prefix + lock.name
        request.token = lock.token.number
        return request
    }
}

/// An entry in the queue of a lock.
protocol LockEntry: Sendable {
    var lock: HeldLock { get }
    /// The condition that the entry still exists, for servers that do not know fencing tokens; nil for others.
    var condition: Transaction.Condition? { get }

    /// Returns when this entry holds the lock.
    ///
    /// - Parameter time: the timeout, after which this throws ``HoldfastError/Code/timedOut``; nil for no limit.
    func wait(within time: Duration?) async throws

    /// Whether other entries keep this one from holding the lock, by a linearizable read.
    func isBlocked() async throws -> Bool

    /// Returns an error once the entry is gone; nil if the task is cancelled.
    func loss() async -> HoldfastError?

    /// Leaves the queue, or releases the lock.
    func leave() async
}
