internal import EtcdAPI
internal import Synchronization

/// The common implementation of locks and elections: enter the queues, wait, run the work, and leave.
extension HoldfastClient {
    /// Acquires `wanted` with a new lease, and holds it while `body` runs. A waiter keeps its place through outages.
    ///
    /// - Parameter afterEntry: runs when the request is in the queues.
    package func hold<Success>(
        _ wanted: Acquisition, timeToLive: Duration, lockDelay: Duration = .zero, maxHold: Duration? = nil,
        afterEntry: () -> Void = {}, isolation: isolated (any Actor)? = #isolation,
        _ body: (Hold) async throws -> Success
    ) async throws -> Success {
        let session = try Session(of: self, timeToLive: timeToLive, lockDelay: lockDelay)
        guard maxHold.map({ $0 > .zero }) ?? true else {
            throw HoldfastError(.invalidArgument, .notApplied, "maxHold must be more than zero")
        }
        var wasHeld = false
        func work(_ hold: Hold) async throws -> Success {
            wasHeld = true
            if let maxHold { hold.session.end(after: maxHold, of: wanted.resources.joined(separator: ", ")) }
            return try await body(hold)
        }
        do {
            if let entry = try await TakenEntry.enter(wanted, session, ownsLease: true) {
                afterEntry()
                return try await session.hold(entry, wanted) { try await work($0) }
            }
            return try await withSession(timeToLive: timeToLive, lockDelay: lockDelay, keepsResult: true) { session in
                try await session.explainingLoss {
                    try await session.holdWithoutTake(wanted, afterEntry: afterEntry) { try await work($0) }
                }
            }
        } catch let error as HoldfastError where !wasHeld {
            throw await namingHolders(error, of: wanted)
        }
    }

    fileprivate func namingHolders(_ error: HoldfastError, of wanted: Acquisition) async -> HoldfastError {
        guard error.isLockBusy, case .atMost(_, namesHolders: true) = wanted.patience else { return error }
        var (name, holders) = (wanted.names.joined(separator: ", "), [ClientEngine.LockRequest]())
        for next in wanted.names where holders.isEmpty {
            holders = (try? await lockStatus(next).holders) ?? []
            if !holders.isEmpty { name = next }
        }
        let list = holders.map(\.description).joined(separator: ", ")
        var timedOut = HoldfastError(
            .lockTimeout, .notApplied,
            "did not get lock \(name) in time: " + (list.isEmpty ? "other clients held it" : "it is held by \(list)"))
        timedOut.holders = holders
        return timedOut
    }
}

extension Session {
    /// Acquires `wanted` with the lease of this session, and holds it while `body` runs.
    package func hold<Success>(
        _ wanted: Acquisition, afterEntry: () -> Void = {}, isolation: isolated (any Actor)? = #isolation,
        _ body: (Hold) async throws -> Success
    ) async throws -> Success {
        var (resources, taken, wasHeld) = (wanted.resources, 0, false)
        // Reserve the election of that name too, because its candidate would use the same key.
        if case .keyLock(let name) = wanted.subject { resources.append("election \(name)") }
        defer { for resource in resources.prefix(taken) { names.release(resource) } }
        for resource in resources {
            try names.take(resource)
            taken += 1
        }
        func work(_ hold: Hold) async throws -> Success {
            wasHeld = true
            return try await body(hold)
        }
        do {
            return try await whileAlive(keepsResult: true) {
                guard let entry = try await TakenEntry.enter(wanted, self, ownsLease: false) else {
                    return try await holdWithoutTake(wanted, afterEntry: afterEntry) { try await work($0) }
                }
                afterEntry()
                return try await hold(entry, wanted) { try await work($0) }
            }
        } catch let error as HoldfastError where !wasHeld {
            throw await client.namingHolders(error, of: wanted)
        }
    }

    /// Waits until the entry is granted, runs `body`, and removes the entry in every case.
    func hold<Success>(
        _ entry: any QueueEntry, _ wanted: Acquisition, isolation: isolated (any Actor)? = #isolation,
        _ body: (Hold) async throws -> Success
    ) async throws -> Success {
        var (session, grants) = (self, FencingContext.current)
        do {
            try await entry.wait(for: wanted)
            if entry.ownsLease {
                session = try await confirmed(waitsThroughOutages: wanted.patience == .unlimited)
                grants = grants.adding(session.clock)
            }
            let condition = try await entry.condition()
            for token in entry.tokens {
                grants = grants.adding(token, of: client, while: condition, isExclusive: wanted.mode == .exclusive)
            }
        } catch {
            await entry.leave(beginsDelay: false)
            throw error
        }
        let hold = Hold(session: session, wanted: wanted, tokens: entry.tokens)
        var writes: TxnRequest?
        let result = await client.run(
            {
                try await hold.session.holding(grants) {
                    let value = try await body(hold)
                    writes = try hold.writes.transaction(for: client)
                    // Without the method Take, the release writes are a separate transaction, which carries the tokens
                    // of the work.
                    if !(entry is TakenEntry), let writes = writes.take() { _ = try await client.write(.kvTxn, writes) }
                    return value
                }
            },
            until: { await hold.session.loss(of: entry) })
        let beginsDelay = session.needsDelay(after: result)
        if case .success = result, let writes, let entry = entry as? TakenEntry {
            try await entry.leave(beginsDelay: beginsDelay, writing: writes)
        } else {
            await entry.leave(beginsDelay: beginsDelay)
        }
        return try result.get()
    }

    /// Makes the lock delay apply after the release. For work that was stopped for a reason that only its caller knows.
    package func keepLockDelay() { clock.keepsLockDelay.store(true, ordering: .releasing) }

    /// Whether the next holder must wait for the lock delay, because a loss has interrupted the work.
    private func needsDelay<Success>(after result: Result<Success, any Error>) -> Bool {
        guard lockDelay > .zero else { return false }
        if !clock.isAlive || clock.keepsLockDelay.load(ordering: .acquiring) { return true }
        guard case .failure(let error) = result else { return false }
        return (error as? HoldfastError)?.kind == .lost || Holding.current?.isLost == true
    }

    /// Returns an error once the entry is gone, or its own lease may have expired; nil if the task is cancelled. For
    /// short work this costs only one timer.
    private func loss(of entry: any QueueEntry) async -> HoldfastError? {
        guard (try? await client.clock.sleep(for: min(Holding.unwatchedTime, remaining))) != nil else { return nil }
        return await withTaskGroup(of: HoldfastError?.self) { watches in
            if entry.ownsLease { watches.addTask { await clock.waitForLoss() } }
            for index in entry.tokens.indices { watches.addTask { await entry.loss(of: index) } }
            defer { watches.cancelAll() }
            for await case let loss? in watches { return loss }
            return nil
        }
    }
}

/// The place of one request in the queues of its locks, or of its election.
protocol QueueEntry: Sendable {
    var session: Session { get }
    /// In the order of the names.
    var tokens: [FencingToken] { get }
    /// Whether the lease was granted for this entry, and ends with it.
    var ownsLease: Bool { get }
    /// How long the request that created the entry has already waited in the queue; nil if that request did not wait.
    var waited: Duration? { get }

    /// The condition that the entry still exists, for servers that do not know fencing tokens; nil for others.
    func condition() async throws(HoldfastError) -> Transaction.Condition?

    /// Returns when this entry is granted.
    ///
    /// - Parameter time: the timeout, after which this throws ``HoldfastError/Code/timedOut``; nil for no limit.
    func wait(within time: Duration?) async throws

    /// Whether other entries block this one, according to a linearizable read.
    func isBlocked() async throws -> Bool

    /// Returns an error once the queue entry for the token at `index` is gone; nil if the task is cancelled.
    func loss(of index: Int) async -> HoldfastError?

    /// Leaves the queues, or releases what the entry holds.
    func leave(beginsDelay: Bool) async
}

extension QueueEntry {
    var ownsLease: Bool { false }
    var waited: Duration? { nil }

    /// Waits until the entry is granted. A timeout does not prove that the lock is busy, so at the time limit the
    /// client reads whether other clients are ahead. If that read fails, its error is thrown.
    fileprivate func wait(for wanted: Acquisition) async throws {
        guard let limit = wanted.limit else { return try await wait(within: nil) }
        if waited.map({ $0 < limit }) ?? true {
            var backoff = Backoff()
            let deadline = HoldfastClock().now + (limit - (waited ?? .zero))
            repeat {
                do {
                    return try await wait(within: max(deadline - .now, .milliseconds(1)))
                } catch let error as HoldfastError where error.kind == .unavailable {
                    try await session.client.pause(for: min(max(deadline - .now, .zero), backoff.next()))
                }
            } while .now < deadline
        }
        guard try await isBlocked() else { return try await wait(within: session.client.configuration.requestTimeout) }
        var busy = HoldfastError(
            .timedOut, .notApplied,
            "other clients hold \(wanted.resources.joined(separator: " or ")), or wait ahead of this one")
        busy.isLockBusy = true
        throw busy
    }
}
