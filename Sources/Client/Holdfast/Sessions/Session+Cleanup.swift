#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf
internal import Synchronization

/// What a call has attached to the lease blocks other clients until it is removed, or the session ends.
/// So a cleanup that fails in an outage goes on after its call has returned, for as long as the session lives.
extension Session {
    typealias Cleanup = @Sendable () async throws -> Void

    /// The cleanups that have failed, and the later ones, in order. A task works on them while there are any.
    final class Cleanups: Sendable {
        fileprivate let pending = Mutex<[Cleanup]>([])

        fileprivate var isEmpty: Bool { pending.withLock(\.isEmpty) }
    }

    private static let cleanupPause = Duration.milliseconds(200)

    /// Waits for one attempt, unless earlier cleanups are pending.
    func cleanUp(_ cleanup: @escaping Cleanup) async {
        if cleanups.isEmpty, await isOver(after: cleanup) { return }
        #if Mutations
            if hasMutation(.cleanupIsNotRepeated) { return }
        #endif
        let isFirst = cleanups.pending.withLock { pending in
            pending.append(cleanup)
            return pending.count == 1
        }
        if isFirst { Task(executorPreference: CurrentSimulation.system?.executor) { await repeatCleanups() } }
    }

    /// Call this before attaching something to the lease, which a pending cleanup could remove.
    func awaitCleanups() async throws(HoldfastError) {
        guard !cleanups.isEmpty else { return }
        let deadline = HoldfastClock().now + client.configuration.requestTimeout
        while !cleanups.isEmpty {
            guard HoldfastClock().now < deadline else {
                throw HoldfastError(
                    .unavailable, .notApplied,
                    "the cluster has not yet released what an earlier call of this session held")
            }
            try await client.pause(for: .milliseconds(20))
        }
    }

    private func repeatCleanups() async {
        var next = cleanups.pending.withLock(\.first)
        while let cleanup = next {
            guard await isOver(after: cleanup) else {
                try? await client.pause(for: Self.cleanupPause)
                continue
            }
            next = cleanups.pending.withLock { pending in
                pending.removeFirst()
                return pending.first
            }
        }
    }

    /// Makes one attempt. False if another one is needed and may succeed.
    private func isOver(after cleanup: Cleanup) async -> Bool {
        do {
            try await cleanup()
            return true
        } catch {
            return (error as? HoldfastError)?.isPassing != true || !clock.isAlive
        }
    }

    /// The first cleanup after a failed write that attaches something to the lease. A write with an unknown outcome may still be on its way,
    /// and would otherwise be applied after its removal.
    ///
    /// - Parameter undo: runs unless the write is known not to be applied.
    func settle(after error: HoldfastError, undo: @escaping Cleanup = {}) async {
        guard error.outcome == .unknown, clock.isAlive else { return }
        await cleanUp { if try await mayBeApplied(error.request), clock.isAlive { try await undo() } }
    }

    private func mayBeApplied(_ id: RequestID?) async throws(HoldfastError) -> Bool {
        guard let id else { return true }
        #if Mutations
            if hasMutation(.cleanupOvertakesWrite) { return true }
        #endif
        var query = OutcomeRequest()
        query.id = id.text
        let request = CallRequest(
            method: .operationsOutcome, message: query.encoded(), timeout: cleanupTime, grants: FencingContext())
        do throws(HoldfastError) {
            let response = try await client.runtime.perform(request, isFinal: true)
            return (try? OutcomeResponse(decoding: response.message))?.state != .notApplied
        } catch {
            guard error.kind == .unavailable else { return true }
            throw error
        }
    }

    /// The time limit of each request of a cleanup.
    var cleanupTime: Duration { max(min(remaining, client.configuration.requestTimeout), .milliseconds(100)) }

    /// A write of a cleanup. It goes on when the task is cancelled, and carries no fencing tokens.
    @discardableResult
    func writeInCleanup<Request, Response>(
        _ method: Method<Request, Response>, _ message: Request
    ) async throws(HoldfastError) -> Response {
        try await client.write(method, message, within: cleanupTime, grants: FencingContext(), isFinal: true)
    }

    /// Releases something for which other clients may wait.
    func giveUp<Request, Response>(_ method: Method<Request, Response>, _ message: Request) async {
        await cleanUp { try await writeInCleanup(method, message) }
    }

    /// Deletes a key that is attached to the session's lease.
    func giveUp(_ key: Key) async {
        await giveUp(.kvDeleteRange, DeleteRangeRequest(key: key.bytes))
    }
}
