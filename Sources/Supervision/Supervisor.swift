#if Mutations
    internal import Mutations
#endif

package import Holdfast
internal import Synchronization

/// Stops a program before another process can get what its session holds.
///
///     last successful renewal ─────────────► a quarter of the TTL is left ───► the session may have expired
///     the program runs                       SIGTERM                           SIGKILL
package struct Supervisor: Sendable {
    package enum Ending: Hashable, Sendable {
        /// It has ended by itself, or by a signal of someone else.
        case exited(Int32)
        /// The supervisor has stopped it. Its exit code then does not say whether its work is done.
        case stopped
    }

    private let session: Session
    private let grace: Duration?

    /// - Parameter grace: the longest time between SIGTERM and SIGKILL. With nil a cancellation kills at once.
    package init(_ session: Session, grace: Duration?) { (self.session, self.grace) = (session, grace) }

    /// Whether the session has enough time left to start a program.
    package var mayStart: Bool { session.remaining > session.timeToLive / 4 }

    /// The error of a command whose program has ``Ending/stopped``.
    package static var interruption: any Error {
        Task.isCancelled
            ? CancellationError()
            : HoldfastError(.sessionExpired, .notApplied, "no response from the cluster for too long")
    }

    /// Returns when the program has ended. A cancellation stops it.
    ///
    /// - Parameter onOutage: is called before the program is stopped for a lack of renewals.
    package func supervise(_ process: some SupervisedProcess, onOutage: @escaping @Sendable () -> Void = {})
        async throws -> Ending
    {
        let end = End()
        return try await withThrowingTaskGroup(of: Ending?.self) { group in
            group.addTask {
                defer { end.report() }
                return .exited(try await process.exitCode())
            }
            group.addTask {
                let isOutage = (try? await wait(untilLeft: session.timeToLive / 4)) != nil
                guard !end.hasHappened else { return nil }
                if isOutage { onOutage() }
                await stop(process, end)
                return .stopped
            }
            var ending = Ending.stopped
            var wasStopped = false
            for try await case let result? in group {
                if result == .stopped { wasStopped = true } else { ending = result }
                if end.hasHappened { group.cancelAll() }
            }
            return wasStopped ? .stopped : ending
        }
    }

    private func stop(_ process: some SupervisedProcess, _ end: End) async {
        await withTaskCancellationHandler {
            process.dismiss()
            await withoutCancellation {
                await withTaskGroup(of: Void.self) { race in
                    race.addTask { for await _ in end.events {} }
                    race.addTask { try? await wait(untilLeft: .zero) }
                    if let grace { race.addTask { try? await HoldfastClock().sleep(for: grace) } }
                    await race.next()
                    race.cancelAll()
                }
            }
            kill(process, end)
        } onCancel: {
            if grace == nil || session.remaining == .zero { kill(process, end) }
        }
    }

    private func kill(_ process: some SupervisedProcess, _ end: End) {
        guard !end.hasHappened else { return }
        #if Mutations
            if hasMutation(.supervisorNeverKills) { return }
        #endif
        process.kill()
    }

    /// Renewals move the end of this wait.
    private func wait(untilLeft time: Duration) async throws {
        repeat {
            try await HoldfastClock().sleep(for: max(session.remaining - time, .zero))
        } while session.remaining > time
    }

    /// The end of the program.
    private final class End: Sendable {
        private let channel = AsyncStream.makeStream(of: Void.self)
        private let isReported = Atomic(false)

        var hasHappened: Bool { isReported.load(ordering: .acquiring) }

        /// Finishes at the end. One task may iterate it.
        var events: AsyncStream<Void> { channel.stream }

        func report() {
            isReported.store(true, ordering: .releasing)
            channel.continuation.finish()
        }
    }
}
