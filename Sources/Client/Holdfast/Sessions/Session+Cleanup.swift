#if Mutations
    internal import Mutations
#endif

internal import Bytes
internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf
internal import Synchronization

/// What a call has attached to the lease blocks other clients until it is removed, or the session ends.
/// So a cleanup that fails goes on after its call has returned, for as long as the session lives.
///
/// A cleanup has a *subject*, such as `lock jobs`. Those of one subject run in order, and no subject waits for another.
/// Each removal names what it removes by a token or a revision, because an attempt that has timed out may arrive after the next acquisition.
extension Session {
    typealias Cleanup = @Sendable () async throws(HoldfastError) -> Void

    /// The cleanups of each subject that have failed, and the later ones. A task works on them while there are any.
    final class Cleanups: Sendable {
        fileprivate struct Pending {
            var cleanups: [Cleanup] = []
            var failures = 0
            var lastError: HoldfastError?
        }

        fileprivate let pending = Mutex<[String: Pending]>([:])

        var subjects: [String] { pending.withLock { $0.keys.sorted() } }

        fileprivate subscript(subject: String) -> Pending? { pending.withLock { $0[subject] } }
    }

    /// Waits for one attempt, unless earlier cleanups of the subject are pending.
    func cleanUp(_ subject: String, _ cleanup: @escaping Cleanup) async { await cleanUp([subject], cleanup) }

    /// The same for one removal of several subjects. The later calls of each wait for it.
    func cleanUp(_ subjects: [String], _ cleanup: @escaping Cleanup) async {
        if subjects.allSatisfy({ cleanups[$0] == nil }) {
            guard let error = await failure(of: cleanup) else { return }
            client.configuration.log(
                .warning, "a release has failed, and is repeated",
                ["of": subjects.joined(separator: ", "), "reason": error.message])
        }
        #if Mutations
            if hasMutation(.cleanupIsNotRepeated) { return }
        #endif
        let isDone = Mutex(false)
        let once: Cleanup = { () throws(HoldfastError) in
            if !isDone.withLock({ $0 }) { try await cleanup() }
            isDone.withLock { $0 = true }
        }
        for subject in subjects {
            let isFirst = cleanups.pending.withLock { pending in
                pending[subject, default: .init()].cleanups.append(once)
                return pending[subject]?.cleanups.count == 1
            }
            guard isFirst else { continue }
            Task(executorPreference: CurrentSimulation.system?.executor) { await repeatCleanups(of: subject) }
        }
    }

    /// Call this before attaching something to the lease, which a pending cleanup could remove.
    func awaitCleanups(of subject: String) async throws(HoldfastError) {
        guard let before = cleanups[subject] else { return }
        let deadline = HoldfastClock().now + client.configuration.requestTimeout
        while let pending = cleanups[subject] {
            // The first attempt that fails from now on may have begun before its cause was removed.
            let lasting = pending.lastError.flatMap {
                !$0.isPassing && pending.failures > before.failures + 1 ? $0 : nil
            }
            guard lasting == nil, HoldfastClock().now < deadline else {
                let reason = pending.lastError.map { ": \($0.message)" } ?? ""
                var error = lasting ?? HoldfastError(.unavailable, .notApplied, "")
                error.message = "an earlier call of this session has not yet released \(subject)\(reason)"
                (error.outcome, error.request) = (.notApplied, nil)
                throw error
            }
            try await client.pause(for: .milliseconds(20))
        }
    }

    private func repeatCleanups(of subject: String) async {
        var backoff = Backoff(from: .milliseconds(200), to: .seconds(1))
        let deadline = HoldfastClock().now + timeToLive
        while let cleanup = cleanups[subject]?.cleanups.first {
            let error = await failure(of: cleanup)
            // The open renewal stream still works after a password change. Only the end of the session can release the resource then.
            if error?.isWrongPassword == true, HoldfastClock().now > deadline {
                end(
                    HoldfastError(
                        .sessionExpired, .notApplied,
                        "the password has changed, so the session cannot release \(subject)"))
            }
            let isDone = cleanups.pending.withLock { pending in
                invariant(pending[subject]?.cleanups.isEmpty == false, "one task works on the cleanups of a subject")
                pending[subject]?.lastError = error
                if error == nil { pending[subject]?.cleanups.removeFirst() } else { pending[subject]?.failures += 1 }
                if pending[subject]?.cleanups.isEmpty == true { pending[subject] = nil }
                return pending[subject] == nil
            }
            if isDone { return }
            if error != nil { try? await backoff.pause() }
        }
    }

    /// Makes one attempt. Returns its error if another one is needed.
    private func failure(of cleanup: Cleanup) async -> HoldfastError? {
        do {
            try await cleanup()
            return nil
        } catch {
            #if Mutations
                if error.kind == .permissionDenied, hasMutation(.deniedCleanupIsDropped) { return nil }
            #endif
            return error.endsCleanup || !clock.isAlive ? nil : error
        }
    }

    /// The time limit of each request of a cleanup.
    var cleanupTime: Duration { max(min(remaining, client.configuration.requestTimeout), .milliseconds(100)) }

    /// A removal. It goes on when the task is cancelled, and carries no fencing tokens.
    @discardableResult
    func writeInCleanup<Request, Response>(
        _ method: Method<Request, Response>, _ message: Request, within time: Duration? = nil
    ) async throws(HoldfastError) -> Response {
        try await client.write(
            method, message, within: time ?? cleanupTime, grants: FencingContext(), isIdempotent: true, isFinal: true)
    }

    /// Releases something for which other clients may wait.
    func giveUp<Request, Response>(_ subject: String, _ method: Method<Request, Response>, _ message: Request) async {
        await cleanUp(subject) { () throws(HoldfastError) in try await writeInCleanup(method, message) }
    }
}

/// A failed write that attaches something to the lease may still be on its way, and must not be applied after its removal.
extension Session {
    enum WriteOutcome {
        /// It is not applied and never will be, or it was rejected.
        case notApplied
        case response([UInt8])
        /// The cluster no longer has its result, or has no request IDs.
        case unknown
    }

    /// The first cleanup after such a write.
    ///
    /// - Parameter undo: runs unless the write is known not to be applied.
    func settle(_ subject: String, after error: HoldfastError, undo: @escaping Cleanup) async {
        guard error.outcome == .unknown, clock.isAlive else { return }
        await cleanUp(subject) { () throws(HoldfastError) in
            if case .notApplied = try await outcome(of: error.request) { return }
            try await undo()
        }
    }

    /// Nothing can stop a write without a request ID, as on etcd. So its cleanup runs again and again for two minutes.
    func repeatIfUnsettled(_ subject: String, after error: HoldfastError, _ cleanup: @escaping Cleanup) {
        guard error.outcome == .unknown, error.request == nil, clock.isAlive else { return }
        Task(executorPreference: CurrentSimulation.system?.executor) {
            for seconds in [1, 2, 4, 8, 16, 32, 64] {
                guard (try? await client.pause(for: .seconds(seconds))) != nil, clock.isAlive else { return }
                await cleanUp(subject, cleanup)
            }
        }
    }

    /// Like `settle(_:after:undo:)`, for a write that can be undone only with its response. If the cluster no longer has that, a second request returns it.
    ///
    /// - Parameter stored: decodes the result that the cluster has stored.
    func settle<Request, Response>(
        _ subjects: [String], after error: HoldfastError, of method: Method<Request, Response>, _ request: Request,
        stored: @escaping @Sendable ([UInt8]) -> Response? = { try? Response(decoding: $0) },
        undo: @escaping @Sendable (Response) async throws(HoldfastError) -> Void
    ) async {
        guard error.outcome == .unknown, clock.isAlive else { return }
        let last = Mutex(error.request)
        await cleanUp(subjects) { [first = error.request] () throws(HoldfastError) in
            let id = last.withLock { $0 }
            switch try await outcome(of: id) {
            case .response(let message):
                if let response = stored(message) { return try await undo(response) }
            case .notApplied: if id == first { return }
            case .unknown: break
            }
            let response: Response
            do throws(HoldfastError) {
                response = try await client.write(
                    method, request, within: cleanupTime, grants: FencingContext(), isFinal: true)
            } catch {
                // A cluster that lacks the call has not applied its first attempt either.
                if error.lacksUpdates { return }
                if error.outcome == .unknown { last.withLock { $0 = error.request } }
                throw error
            }
            try await undo(response)
        }
    }

    func outcome(of id: RequestID?, within time: Duration? = nil) async throws(HoldfastError) -> WriteOutcome {
        guard let id else { return .unknown }
        #if Mutations
            if hasMutation(.cleanupOvertakesWrite) { return .unknown }
        #endif
        var query = OutcomeRequest()
        query.id = id.text
        let request = CallRequest(
            method: .operationsOutcome, message: query.encoded(), timeout: time ?? cleanupTime, grants: FencingContext()
        )
        do throws(HoldfastError) {
            let message = try await client.runtime.perform(request, isFinal: true).message
            guard let found = try? OutcomeResponse(decoding: message) else { return .unknown }
            if found.state == .notApplied || found.status != 0 { return .notApplied }
            return found.state == .applied && !found.result.isEmpty ? .response(found.result) : .unknown
        } catch {
            guard error.endsCleanup else { throw error }
            return .unknown
        }
    }
}

extension HoldfastError {
    /// Whether it proves that there is nothing to remove. Other errors, such as those of a login, say nothing about that.
    fileprivate var endsCleanup: Bool {
        [.staleToken, .notFound, .expired, .notOwner, .taken, .exists, .policyRejected, .unsupported, .notRunning]
            .contains(code)
    }
}
