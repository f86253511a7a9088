#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf
internal import Synchronization

/// A lease that this client renews, and everything that depends on it: locks, leaderships and attached keys.
///
/// Get one with ``HoldfastClient/withSession(timeToLive:isolation:_:)``. The task of its body is cancelled before the lease can have expired on any member:
/// the time counts from when the last successful renewal was *sent*. From then on, every request of that task, and of tasks that it started,
/// fails with ``HoldfastError/Code/sessionExpired`` before anything is sent, even if the whole process was paused in the meantime.
public struct Session: Sendable {
    public let lease: LeaseID
    /// The requested TTL. The cluster keeps the lease at least this long after a renewal.
    public let timeToLive: Duration
    package private(set) var client: HoldfastClient
    let clock: SessionClock
    /// The locks and elections that the session holds or waits for. The cluster allows a lease only one entry in each queue.
    let names = Names()

    final class Names: Sendable {
        private let taken = Mutex<Set<String>>([])

        func take(_ name: String) throws(HoldfastError) {
            guard taken.withLock({ $0.insert(name).inserted }) else {
                throw HoldfastError(
                    .failedPrecondition, .notApplied,
                    "this session already holds or waits for \(name). Use one session per task.")
            }
        }

        func release(_ name: String) { taken.withLock { _ = $0.remove(name) } }
    }

    var withoutPrefix: Session {
        var session = self
        session.client = client.withoutPrefix
        return session
    }

    /// How long the session stays valid if no further renewal succeeds.
    public var remaining: Duration { clock.remaining }
}

extension Session {
    /// Call this before the cleanup after a write that attaches something to the lease. A write with an unknown outcome may still be on its way,
    /// and would otherwise be applied after the cleanup. Returns false if the write is not applied.
    @discardableResult
    func settle(after error: HoldfastError) async -> Bool {
        guard error.outcome == .unknown else { return false }
        #if Mutations
            if error.request != nil, hasMutation(.cleanupOvertakesWrite) { return true }
        #endif
        guard clock.isAlive, let id = error.request else { return true }
        var query = OutcomeRequest()
        query.id = id.text
        let request = CallRequest(
            method: .operationsOutcome, message: query.encoded(), timeout: remaining, grants: FencingContext())
        guard let response = try? await client.runtime.perform(request, isFinal: true) else { return true }
        return (try? OutcomeResponse(decoding: response.message))?.state != .notApplied
    }

    /// Releases something for which other clients may wait, even if the task has been cancelled.
    ///
    /// The client retries this while the session is valid. If it fails, the end of the session has the same effect.
    func giveUp<Request, Response>(
        _ method: Method<Request, Response>, _ message: Request
    ) async {
        _ = try? await client.write(
            method, message, within: max(remaining, .milliseconds(100)), grants: FencingContext(), isFinal: true)
    }

    /// Deletes a key that is attached to the session's lease.
    func giveUp(_ key: Key) async {
        await giveUp(.kvDeleteRange, DeleteRangeRequest(key: key.bytes))
    }
}
