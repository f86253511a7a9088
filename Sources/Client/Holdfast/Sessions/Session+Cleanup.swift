internal import Bytes
internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf
internal import Synchronization

/// Removes what a call has attached to the lease, such as a lock entry. That blocks other clients until it is removed
/// or the session ends, so a failed cleanup is retried after its call has returned, for as long as the session lasts.
///
/// A cleanup has a *subject*, such as `lock jobs`. Cleanups of one subject run in order, and no subject waits for
/// another. Each removal identifies its target by a token or a revision, because an attempt that has timed out may
/// arrive after the next acquisition.
extension Session {
    typealias Cleanup = @Sendable () async throws(HoldfastError) -> Void

    /// The pending cleanups of each subject: one that has failed, and those queued behind it. A task retries them while
    /// there are any.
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

    /// Runs a cleanup, and waits for its first attempt. If earlier cleanups of the subject are pending, it only queues
    /// this one.
    func cleanUp(_ subject: String, _ cleanup: @escaping Cleanup) async { await cleanUp([subject], cleanup) }

    /// Runs one cleanup that covers several subjects. Later calls for any of them wait for it.
    func cleanUp(_ subjects: [String], _ cleanup: @escaping Cleanup) async {
        if subjects.allSatisfy({ cleanups[$0] == nil }) {
            guard let error = await failure(of: cleanup) else { return }
            client.configuration.log(
                .warning, "a release has failed, and is retried",
                ["of": subjects.joined(separator: ", "), "reason": error.message])
        }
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
            // Ignore the first failure from now on: that attempt may have begun before the cause was removed.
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
            // After a password change the cleanup cannot log in, but the open renewal stream still works. Only ending
            // the session can then release the resource.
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
            return error.endsCleanup || !clock.isAlive ? nil : error
        }
    }

    /// The time limit of each request of a cleanup.
    var cleanupTime: Duration { max(min(remaining, client.configuration.requestTimeout), .milliseconds(100)) }

    /// Sends the write of a cleanup. It continues when the task is cancelled, and carries no fencing tokens.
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

/// Settles failed writes. A write that attaches something to the lease may still be in flight, and must not be applied
/// after its cleanup.
extension Session {
    enum WriteOutcome {
        /// The write was rejected, or is not applied and never will be.
        case notApplied
        case response([UInt8])
        /// The cluster no longer has the result of the write, or does not support request IDs.
        case unknown
    }

    /// Determines the outcome of a failed write, and undoes the write if necessary.
    ///
    /// - Parameter undo: runs unless the write is known not to be applied.
    func settle(_ subject: String, after error: HoldfastError, undo: @escaping Cleanup) async {
        guard error.outcome == .unknown, clock.isAlive else { return }
        await cleanUp(subject) { () throws(HoldfastError) in
            if case .notApplied = try await outcome(of: error.request) { return }
            try await undo()
        }
    }

    /// Repeats the cleanup for two minutes, because nothing can stop a delayed write without a request ID, as on etcd.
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
                // etcd lacks the method, so it has not applied the first attempt either.
                if error.isFromEtcd { return }
                if error.outcome == .unknown { last.withLock { $0 = error.request } }
                throw error
            }
            try await undo(response)
        }
    }

    func outcome(of id: RequestID?, within time: Duration? = nil) async throws(HoldfastError) -> WriteOutcome {
        guard let id else { return .unknown }
        var query = OutcomeRequest()
        query.id = id.text
        let request = CallRequest(
            method: .operationsOutcome, message: query.encoded(), timeout: time ?? cleanupTime, grants: .none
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
    /// Whether the error proves that there is nothing to remove. Other errors, such as those of a login, do not.
    fileprivate var endsCleanup: Bool {
        [.staleToken, .notFound, .expired, .notOwner, .taken, .exists, .policyRejected, .unsupported, .notRunning]
            .contains(code)
    }
}
