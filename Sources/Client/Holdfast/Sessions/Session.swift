internal import Bytes
internal import Synchronization

/// A lease that this client renews, and everything that depends on it: locks, leaderships and attached keys.
///
/// Get one with ``HoldfastClient/withSession(timeToLive:lockDelay:isolation:_:)``. The task of its body is cancelled before the lease can have expired on any member:
/// the time counts from when the last successful renewal was *sent*. From then on, every request of that task, and of tasks that it started,
/// fails with ``HoldfastError/Code/sessionExpired`` before anything is sent, even if the whole process was paused in the meantime.
///
/// Other tasks can use the session too. What they hold with it is cancelled in the same way, and also when the session ends.
public struct Session: Sendable {
    public let lease: LeaseID
    /// The requested TTL. The cluster keeps the lease at least this long after a renewal.
    public let timeToLive: Duration
    /// How long the next holder waits if this session is lost while it holds a lock or a leadership.
    public let lockDelay: Duration
    package internal(set) var client: HoldfastClient
    var clock: SessionClock
    let state: LeaseState
    /// The locks and elections that the session holds or waits for. The cluster allows a lease only one entry in each queue.
    let names = Names()
    let cleanups = Cleanups()

    final class Names: Sendable {
        private let taken = Mutex<Set<String>>([])

        func take(_ name: String) throws(HoldfastError) {
            guard taken.withLock({ $0.insert(name).inserted }) else {
                throw HoldfastError(
                    .failedPrecondition, .notApplied,
                    "this session already holds or waits for \(name). Use one session per task.")
            }
        }

        func has(_ name: String) -> Bool { taken.withLock { $0.contains(name) } }

        func release(_ name: String) {
            let wasTaken = taken.withLock { $0.remove(name) != nil }
            invariant(wasTaken, "only the call that has taken a name releases it, and only once")
        }
    }

    package static let lockDelayMax = Duration.seconds(600)

    /// The explanation for an error message, if the cluster responds but rejects the renewals.
    package var rejectionText: String? { clock.rejection.map { "the cluster does not renew the lease: \($0)" } }

    package var renewed: RenewedSession {
        RenewedSession(lease: lease, timeToLive: timeToLive, state: state, clock: clock)
    }

    var withoutPrefix: Session {
        var session = self
        session.client = client.withoutPrefix
        return session
    }

    /// Runs `body`, and cancels it when the session is lost or ends. Each public call that holds something goes through here,
    /// because its task need not be a child of the session's own.
    ///
    /// - Parameter keepsResult: for a `body` that runs the user's code in `holding`, and then releases something.
    ///   A loss during that release must not fail work that is done.
    func whileAlive<Success>(
        keepsResult: Bool = false, isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Success
    ) async throws -> Success {
        try await FencingContext.$current.withValue(FencingContext.current.adding(clock)) {
            var kept: Result<Success, any Error>?
            let result = await client.run(
                {
                    let value = try await body()
                    if keepsResult { kept = .success(value) } else { try clock.check() }
                    return value
                },
                until: { await clock.waitForLoss() })
            return try (kept ?? result).get()
        }
    }

    /// Runs the user's code with these tokens. It succeeds only if the session is valid at its start and at its end.
    func holding<Success>(
        _ grants: FencingContext, isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Success
    ) async throws -> Success {
        try clock.check()
        let value = try await FencingContext.$current.withValue(grants) { try await body() }
        try clock.check()
        return value
    }

    /// How long the session stays valid if no further renewal succeeds.
    public var remaining: Duration { clock.remaining }
}
