#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI
internal import LinuxSystem
internal import Protobuf
internal import Synchronization

extension HoldfastClient {
    /// Creates a session, keeps it alive while `body` runs, and ends it. `body` begins with most of the TTL ahead, also after an outage.
    ///
    /// `body` runs in the caller's isolation, so an actor can use its state there. It runs in a task of its own, which is cancelled when the session may have expired. Cancellation is cooperative:
    /// if `body` ignores it, `body` continues, and this function returns only after it. Its writes through this client fail nevertheless.
    /// For effects outside the cluster, use a fencing token.
    ///
    /// - Parameters:
    ///   - timeToLive: how long the cluster waits for a renewal before other clients can get what this session held. At least 100 ms.
    ///     A session with much less than two seconds does not survive a leader change.
    ///   - lockDelay: if the session is lost while it holds a lock or leads, the next holder waits for this time, up to ten minutes.
    ///     For resources that cannot check fencing tokens; see <doc:LocksAndFencing>.
    /// - Throws: ``HoldfastError/Code/sessionExpired`` if the session was lost before `body` ended, whatever `body` returned or
    ///   threw; otherwise the error of `body`.
    @discardableResult
    public func withSession<Success>(
        timeToLive: Duration = .seconds(10), lockDelay: Duration = .zero, isolation: isolated (any Actor)? = #isolation,
        _ body: @escaping (Session) async throws -> Success
    ) async throws -> Success {
        try await withSession(timeToLive: timeToLive, lockDelay: lockDelay, keepsResult: false, body)
    }

    /// - Parameter keepsResult: for a `body` that only holds a lock or leads, and so has checked the session itself.
    func withSession<Success>(
        timeToLive: Duration, lockDelay: Duration, keepsResult: Bool, isolation: isolated (any Actor)? = #isolation,
        _ body: @escaping (Session) async throws -> Success
    ) async throws -> Success {
        let lease = SessionLease(client: self, timeToLive: timeToLive)
        guard (.zero...Session.lockDelayMax).contains(lockDelay) else {
            throw HoldfastError(.invalidArgument, .notApplied, "a lock delay can be up to ten minutes")
        }
        let session = try await lease.begin().with(lockDelay: lockDelay)
        let result: Result<Success, any Error>
        do {
            result = .success(try await session.whileAlive(keepsResult: keepsResult) { try await body(session) })
        } catch {
            result = .failure(error)
        }
        await lease.end(session)
        return try result.get()
    }

    /// Whether a new session can get back what was lost. That is not so for what an enclosing scope or a parent process has held.
    package func isOwnLoss(_ error: HoldfastError) async -> Bool {
        guard error.kind == .lost, FencingContext.current.isAlive else { return false }
        return error.code == .sessionExpired ? true : await staleTokenError() == nil
    }

    /// Asks the cluster whether the tokens of this task are valid. Nil also if there is no answer.
    func staleTokenError() async -> HoldfastError? {
        guard !FencingContext.current.isEmpty else { return nil }
        do throws(HoldfastError) {
            _ = try await transaction { (_: inout Transaction) in }
            return nil
        } catch {
            return error.kind == .lost ? error : nil
        }
    }

    /// Runs `body`, which writes to this cluster, without the fencing tokens of this task if they are those of the other cluster.
    package func withoutTokens<Success>(
        of other: HoldfastClient, isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Success
    ) async throws -> Success {
        guard await staleTokenError() != nil else { return try await body() }
        if let error = await other.staleTokenError() { throw error }
        return try await FencingContext.$current.withValue(FencingContext()) { try await body() }
    }

    /// Runs `body` in a session. Starts again with a new one when that or something it holds is lost, or the cluster is unavailable.
    package func withRenewedSessions<Success>(
        timeToLive: Duration, lockDelay: Duration = .zero, keepsResult: Bool = false,
        isolation: isolated (any Actor)? = #isolation,
        _ body: @escaping (Session) async throws -> Success
    ) async throws -> Success {
        var backoff = Backoff()
        while true {
            do {
                return try await withSession(timeToLive: timeToLive, lockDelay: lockDelay, keepsResult: keepsResult) {
                    session in
                    do {
                        return try await body(session)
                    } catch let error as HoldfastError {
                        throw error.kind == .notFound ? await session.loss() ?? error : error
                    }
                }
            } catch let error as HoldfastError {
                guard await isOwnLoss(error) || error.isPassing else { throw error }
                configuration.log(.warning, "starting again with a new session", ["reason": error.message])
                try await backoff.pause(after: error)
            }
        }
    }
}

extension Session {
    /// An error if the cluster no longer has the lease. A request that needs it can notice that before the next renewal does.
    fileprivate func loss() async -> HoldfastError? {
        do throws(HoldfastError) {
            try await client.renew(lease)
            return nil
        } catch {
            return error.code == .notFound ? HoldfastError(.sessionExpired, .notApplied, error.message) : error
        }
    }
}

/// Grants and revokes the lease of a session.
struct SessionLease: Sendable {
    let client: HoldfastClient
    let timeToLive: Duration

    /// The session has more than half of its TTL ahead.
    func begin() async throws(HoldfastError) -> Session {
        for _ in 0..<Self.grantsMax { if let session = try await grant() { return session } }
        throw HoldfastError(.sessionExpired, .notApplied, "each lease had expired before its grant arrived")
    }

    private static let grantsMax = 3

    /// Nil if the lease has expired before it could be used.
    private func grant() async throws(HoldfastError) -> Session? {
        let (seconds, attoseconds) = timeToLive.components
        guard timeToLive >= .milliseconds(100) else {
            throw HoldfastError(.invalidArgument, .notApplied, "the TTL of a session must be at least 100 ms")
        }
        let whole = seconds + (attoseconds > 0 ? 1 : 0)
        // The client chooses the ID, so that it is known from the first attempt on.
        let id = max(1, Int64(SystemRandom.seed() >> 1))
        var request = CallRequest(
            method: .leaseGrant, message: LeaseGrantRequest(ttl: whole, id: id).encoded(),
            timeout: client.configuration.requestTimeout, isWrite: true, isRepeatable: false)
        if attoseconds > 0 {
            request.fields = [("holdfast-lease-ttl-milliseconds", "\(timeToLive.nanoseconds / 1_000_000)")]
        }
        let session = Session(
            lease: LeaseID(id), timeToLive: timeToLive, client: client,
            clock: SessionClock(client.configuration.time))
        let (clock, isKept) = (HoldfastClock(), Switch())
        // Start the renewals before this task resumes, because it may wait for a thread for longer than the TTL.
        @Sendable func keep(_ response: CallResponse, granted: Int64?, _ engine: Engine) {
            session.clock.begin(sentAt: response.sentAt, timeToLive: min(timeToLive, .seconds(granted ?? 0)))
            var isFresh = session.remaining > timeToLive / 2
            #if Mutations
                if !isFresh, hasMutation(.handsOutSpentSession) { isFresh = true }
            #endif
            guard isFresh else { return }
            isKept.isOn.store(true, ordering: .releasing)
            engine.keep(session)
        }
        try await send(request, of: session) {
            let response = try? LeaseGrantResponse(decoding: $0.message)
            client.runtime.clusterID = response?.header?.clusterID ?? 0
            keep($0, granted: response?.ttl, $1)
        }
        // The TTL counts from when a request was sent, and the grant may have waited for the end of an outage.
        let end = clock.now + client.configuration.requestTimeout
        while !isKept.isOn.load(ordering: .acquiring) {
            guard clock.now < end else {
                throw HoldfastError(
                    .sessionExpired, .notApplied, "the cluster responds too slowly for a TTL of \(timeToLive)")
            }
            let renewal = CallRequest(
                method: .leaseKeepAlive, message: LeaseKeepAliveRequest(id: id).encoded(),
                timeout: client.configuration.requestTimeout)
            let response = try await client.runtime.perform(renewal) {
                keep($0, granted: (try? LeaseKeepAliveResponse(decoding: $0.message))?.ttl, $1)
            }
            guard (try? LeaseKeepAliveResponse(decoding: response.message))?.ttl ?? 0 > 0 else { return nil }
        }
        return session
    }

    private func send(
        _ grant: CallRequest, of session: Session, first: @escaping @Sendable (CallResponse, Engine) -> Void
    )
        async throws(HoldfastError)
    {
        while true {
            do throws(HoldfastError) {
                _ = try await client.runtime.perform(grant, first: first)
                return
            } catch {
                if HoldfastClient.waitsForRate, error.isWriteRate, error.outcome == .notApplied,
                    !HoldfastClient.isRateWaitOver()
                {
                    continue
                }
                if error.code == .cancelled, error.outcome == .unknown {
                    let _: LeaseRevokeResponse? = try? await client.write(
                        .leaseRevoke, LeaseRevokeRequest(id: session.lease.number), within: .seconds(1),
                        grants: FencingContext(), isIdempotent: true, isFinal: true)
                }
                throw error
            }
        }
    }

    private final class Switch: Sendable {
        let isOn = Atomic(false)
    }

    /// Revokes the lease, so that other clients do not have to wait until it expires.
    func end(_ session: Session) async {
        let (wasAlive, unreleased) = (session.clock.isAlive, session.cleanups.subjects)
        client.runtime.giveBack(session.lease)
        #if Mutations
            if !wasAlive, hasMutation(.lostSessionIsNotRevoked) { return }
        #endif
        guard wasAlive else { return client.runtime.revokeLater(session.lease) }
        do throws(HoldfastError) {
            let _: LeaseRevokeResponse = try await client.write(
                .leaseRevoke, LeaseRevokeRequest(id: session.lease.number), within: min(timeToLive, .seconds(5)),
                grants: FencingContext(), isIdempotent: true, isFinal: true)
        } catch {
            // Otherwise the lease expires by itself.
            if error.isPassing { client.runtime.revokeLater(session.lease) }
            for subject in unreleased where error.code != .notFound {
                client.configuration.log(
                    .warning, "not released yet: if this process exits first, others wait until the TTL has passed",
                    ["of": subject, "reason": error.message])
            }
        }
    }
}
