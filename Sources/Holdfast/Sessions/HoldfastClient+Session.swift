internal import EtcdAPI
internal import LinuxSystem
internal import Protobuf

extension HoldfastClient {
    /// Creates a session, keeps it alive while `body` runs, and ends it.
    ///
    /// `body` runs in the caller's isolation, so an actor can use its state there. It runs in a task of its own, which is cancelled when the session may have expired. Cancellation is cooperative:
    /// if `body` ignores it, `body` continues, and this function returns only after it. Its writes through this client fail nevertheless.
    /// For effects outside the cluster, use a fencing token.
    ///
    /// - Parameter timeToLive: how long the cluster waits for a renewal before other clients can get what this session held. At least 100 ms.
    ///   A session with much less than two seconds does not survive a leader change.
    /// - Throws: ``HoldfastError/Code/sessionExpired`` if the session was lost before `body` ended, whatever `body` returned or
    ///   threw; otherwise the error of `body`.
    @discardableResult
    public func withSession<Success>(
        timeToLive: Duration = .seconds(10), isolation: isolated (any Actor)? = #isolation,
        _ body: @escaping (Session) async throws -> Success
    ) async throws -> Success {
        let lease = SessionLease(client: self, timeToLive: timeToLive)
        let session = try await lease.begin()
        let work = CallerWork { try await body(session) }
        let actor = isolation
        let loss = await withTaskGroup(of: HoldfastError?.self) { group in
            group.addTask {
                await FencingContext.$current.withValue(FencingContext.current.adding(session.clock)) {
                    await work.run(on: actor)
                }
                return nil
            }
            group.addTask { await session.clock.waitForLoss() }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
        await lease.end(session)
        if let loss { throw loss }
        return try work.result.get()
    }

    /// Runs `body` in a session. Starts again with a new one when that or something it holds is lost, or the cluster is unavailable.
    package func withRenewedSessions<Success>(
        timeToLive: Duration, isolation: isolated (any Actor)? = #isolation,
        _ body: @escaping (Session) async throws -> Success
    ) async throws -> Success {
        while true {
            do {
                return try await withSession(timeToLive: timeToLive) { session in
                    do {
                        return try await body(session)
                    } catch let error as HoldfastError {
                        throw error.kind == .notFound ? await session.loss() ?? error : error
                    }
                }
            } catch let error as HoldfastError {
                // What an enclosing scope has lost does not come back with a new session.
                let outer = FencingContext.current
                let isOwnLoss =
                    error.code == .sessionExpired ? outer.isAlive : outer.tokens.isEmpty && outer.conditions.isEmpty
                guard error.kind == .lost && isOwnLoss || error.isPassing else { throw error }
                configuration.log(.warning, "starting again with a new session", ["reason": error.message])
            }
            try await pauseBeforeRestart()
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

/// A closure of the caller that runs in a child task, and its result.
///
/// Unchecked: the closure runs once, on the caller's actor, while the caller waits for the task. The result is read after that.
private final class CallerWork<Success>: @unchecked Sendable {
    private let body: () async throws -> Success
    private(set) var result: Result<Success, any Error> = .failure(CancellationError())

    init(_ body: @escaping () async throws -> Success) { self.body = body }

    func run(on actor: isolated (any Actor)?) async {
        do {
            result = .success(try await body())
        } catch {
            result = .failure(error)
        }
    }
}

/// Grants and revokes the lease of a session.
struct SessionLease: Sendable {
    let client: HoldfastClient
    let timeToLive: Duration

    func begin() async throws(HoldfastError) -> Session {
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
        // Start the renewals before this task resumes, because it may wait for a thread for longer than the TTL.
        _ = try await client.runtime.perform(request) { [timeToLive] response, engine in
            let granted = (try? LeaseGrantResponse(decoding: response.message))?.ttl ?? 0
            session.clock.renewed(sentAt: response.sentAt, timeToLive: min(timeToLive, .seconds(granted)))
            engine.keep(session)
        }
        return session
    }

    /// Revokes the lease, so that other clients do not have to wait until it expires.
    func end(_ session: Session) async {
        let wasAlive = session.clock.isAlive
        client.runtime.giveBack(session.lease)
        guard wasAlive else { return }
        // If this fails, the lease expires by itself.
        let _: LeaseRevokeResponse? = try? await client.write(
            .leaseRevoke, LeaseRevokeRequest(id: session.lease.number), within: min(timeToLive, .seconds(5)),
            grants: FencingContext(), isFinal: true)
    }
}
