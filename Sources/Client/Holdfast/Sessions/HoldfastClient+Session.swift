extension HoldfastClient {
    /// Creates a session, keeps it alive while `body` runs, and ends it. `body` begins with most of the TTL ahead, also
    /// after an outage.
    ///
    /// `body` runs in the caller's isolation, so an actor can use its state there. It runs in a task of its own, which
    /// is cancelled when the session may have expired. Cancellation is cooperative: if `body` ignores it, `body`
    /// continues, and this function returns only after it. Its writes through this client fail nevertheless. For
    /// effects outside the cluster, use a fencing token. The lease is renewed until `body` has ended, and then revoked.
    ///
    /// - Parameters:
    ///   - timeToLive: how long the cluster waits for a renewal before other clients can get what this session held. At
    ///     least 100 ms. A session with much less than two seconds does not survive a leader change.
    ///   - lockDelay: if the session is lost while it holds a lock or a leadership, the next holder waits for this
    ///     time, up to ten minutes. For resources that cannot check fencing tokens; see <doc:LocksAndFencing>.
    /// - Throws: ``HoldfastError/Code/sessionExpired`` if the session was lost before `body` ended, whatever `body`
    ///   returned or threw; otherwise the error of `body`.
    @discardableResult
    public func withSession<Success>(
        timeToLive: Duration = .seconds(10), lockDelay: Duration = .zero, isolation: isolated (any Actor)? = #isolation,
        _ body: @escaping (Session) async throws -> Success
    ) async throws -> Success {
        try await withSession(timeToLive: timeToLive, lockDelay: lockDelay, keepsResult: false, body)
    }

    /// - Parameter keepsResult: for a `body` that only holds a lock or a leadership, and so has checked the session
    ///   itself.
    func withSession<Success>(
        timeToLive: Duration, lockDelay: Duration, keepsResult: Bool, isolation: isolated (any Actor)? = #isolation,
        _ body: (Session) async throws -> Success
    ) async throws -> Success {
        try await withLease(timeToLive: timeToLive, lockDelay: lockDelay) { session in
            try await session.whileAlive(keepsResult: keepsResult) { try await body(session) }
        }
    }

    /// Runs `body` with the first session of a lease. `body` is not cancelled when that session is lost.
    func withLease<Success>(
        timeToLive: Duration, lockDelay: Duration = .zero, isolation: isolated (any Actor)? = #isolation,
        _ body: (Session) async throws -> Success
    ) async throws -> Success {
        let session = try await Session.begin(self, timeToLive: timeToLive, lockDelay: lockDelay)
        let result: Result<Success, any Error>
        do { result = .success(try await body(session)) } catch { result = .failure(error) }
        await session.close()
        return try result.get()
    }

    /// Whether a new session can reacquire what was lost. It cannot if an enclosing scope or a parent process held the
    /// resource.
    package func isOwnLoss(_ error: HoldfastError) async -> Bool {
        guard error.kind == .lost, FencingContext.current.isAlive else { return false }
        return error.code == .sessionExpired ? true : await staleTokenError() == nil
    }

    /// Asks the cluster whether the tokens of this task are valid. Returns nil if they are, or if the cluster does not
    /// respond.
    func staleTokenError() async -> HoldfastError? {
        guard !fencingContext.isEmpty else { return nil }
        do throws(HoldfastError) {
            _ = try await transaction { (_: inout Transaction) in }
            return nil
        } catch {
            return error.kind == .lost || error.code == .unsupported ? error : nil
        }
    }

    /// Runs `body`, which writes to this cluster, without the fencing tokens of this task if they are those of the other cluster.
    package func withoutTokens<Success>(
        of other: HoldfastClient, isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Success
    ) async throws -> Success {
        guard await staleTokenError() != nil else { return try await body() }
        if let error = await other.staleTokenError() { throw error }
        return try await FencingContext.$current.withValue(.unfenced) { try await body() }
    }

    /// Runs `body` in a session. Starts again with a new one when that or something it holds is lost, or the cluster is unavailable.
    ///
    /// - Parameter keepsLease: whether the sessions before and after an outage have the same lease, with all that is attached to it.
    package func withRenewedSessions<Success>(
        timeToLive: Duration, keepsLease: Bool = false, isolation: isolated (any Actor)? = #isolation,
        _ body: (Session) async throws -> Success
    ) async throws -> Success {
        try await repeatingAfterLoss {
            try await withLease(timeToLive: timeToLive) { session in
                try await session.explainingLoss {
                    guard !keepsLease else {
                        return try await session.resuming { session, _ in try await body(session) }
                    }
                    return try await session.whileAlive { try await body(session) }
                }
            }
        }
    }

    /// Runs `body` again when what it holds is lost, or the cluster is unavailable.
    package func repeatingAfterLoss<Success>(
        isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Success
    ) async throws -> Success {
        var backoff = Backoff()
        while true {
            do {
                return try await body()
            } catch let error as HoldfastError {
                guard await isOwnLoss(error) || error.isPassing else { throw error }
                configuration.log(.warning, "starting again with a new session", ["reason": error.message])
                try await backoff.pause(after: error)
            }
        }
    }
}

extension Session {
    /// Runs `body` while a session of this lease is valid, and again after each outage, until the lease ends.
    func resuming<Success>(
        isolation: isolated (any Actor)? = #isolation, _ body: (Session, _ isResumed: Bool) async throws -> Success
    ) async throws -> Success {
        var (session, isResumed, backoff) = (latest, false, Backoff())
        while true {
            do {
                return try await session.whileAlive { try await body(session, isResumed) }
            } catch let error as HoldfastError {
                let isSuspended = error.code == .sessionExpired && !session.clock.isAlive
                guard isSuspended || (error.kind == .unavailable && !error.isLockBusy), state.end == nil,
                    FencingContext.current.isAlive, !Task.isCancelled
                else { throw error }
                client.configuration.log(
                    .warning, "starting again with a new session of the same lease when the cluster responds",
                    ["reason": error.message])
                try await backoff.pause()
                (session, isResumed) = (try await confirmed(waitsThroughOutages: true), true)
            }
        }
    }

    /// Reports the end of the lease as a loss. A request that needs the lease can notice that before the next renewal does.
    func explainingLoss<Success>(isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Success)
        async throws -> Success
    {
        do {
            return try await body()
        } catch let missing as HoldfastError where missing.kind == .notFound {
            do throws(HoldfastError) {
                try await client.renew(lease)
            } catch {
                throw error.code == .notFound ? HoldfastError(.sessionExpired, .notApplied, error.message) : error
            }
            throw missing
        }
    }
}
