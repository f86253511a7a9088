#if Mutations
    internal import Mutations
#endif

package import Holdfast
internal import Synchronization

/// Stops a program, and the processes that it has started, before another process can get what its session holds.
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

    package static let defaultGrace = Duration.seconds(10)
    /// How long children may outlive their program before they get SIGTERM. One that writes its output to a file ends by itself.
    private static let lingering = Duration.seconds(1)

    private let session: Session?
    private let grace: Duration?

    /// - Parameters:
    ///   - session: nil for a program that goes on through an outage.
    ///   - grace: the longest time between SIGTERM and SIGKILL. With nil it is ``defaultGrace``, and in an outage at least a quarter of the TTL.
    package init(_ session: Session?, grace: Duration?) { (self.session, self.grace) = (session, grace) }

    /// Whether the session has enough time left to start a program.
    package var mayStart: Bool { session.map { $0.remaining > $0.timeToLive / 4 } ?? true }

    /// The error of a command whose program has ``Ending/stopped``.
    package static var interruption: any Error {
        Task.isCancelled
            ? CancellationError()
            : HoldfastError(.sessionExpired, .notApplied, "no response from the cluster for too long")
    }

    /// Returns when the program and its children have ended. A cancellation stops them, without a grace period if the resource is lost.
    ///
    /// - Parameter onOutage: is called before the program is stopped for a lack of renewals.
    package func supervise(_ process: some SupervisedProcess, onOutage: @escaping @Sendable () -> Void = {})
        async throws -> Ending
    {
        let end = End()
        return try await withThrowingTaskGroup(of: Ending?.self) { group in
            group.addTask {
                defer { end.report() }
                let code = try await process.exitCode()
                end.hasExited.store(true, ordering: .releasing)
                await withoutCancellation { await endChildren(of: process, end) }
                return .exited(code)
            }
            group.addTask {
                let isOutage = (try? await wait(untilLeft: (session?.timeToLive ?? .zero) / 4)) != nil
                guard !end.hasHappened else { return nil }
                let isStopped = !end.hasExited.load(ordering: .acquiring)
                if isOutage, isStopped { onOutage() }
                let left = isOutage ? (session?.timeToLive ?? .zero) / 4 : .zero
                await stop(process, within: grace ?? max(Self.defaultGrace, left), end)
                return isStopped ? .stopped : nil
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

    private func stop(_ process: some SupervisedProcess, within grace: Duration, _ end: End) async {
        let holding = Holding.current
        await withTaskCancellationHandler {
            process.dismiss()
            await withoutCancellation {
                await withTaskGroup(of: Void.self) { race in
                    race.addTask { for await _ in end.events {} }
                    race.addTask { try? await wait(untilLeft: .zero) }
                    race.addTask { try? await HoldfastClock().sleep(for: grace) }
                    // A task is cancelled only once, and the resource may be lost after that.
                    race.addTask {
                        while holding?.isLost != true, session?.remaining != .zero, !Task.isCancelled {
                            try? await HoldfastClock().sleep(for: .milliseconds(50))
                        }
                    }
                    await race.next()
                    race.cancelAll()
                }
            }
            kill(process, end)
        } onCancel: {
            if holding?.isLost == true { kill(process, end) }
        }
    }

    /// The kernel reports the end of a group to no process, so this polls.
    private func endChildren(of process: some SupervisedProcess, _ end: End) async {
        let (clock, grace) = (HoldfastClock(), grace ?? Self.defaultGrace)
        let dismissal = clock.now + min(Self.lingering, grace)
        var pause = Duration.milliseconds(1)
        while process.hasChildren {
            #if Mutations
                if hasMutation(.childrenOutliveProgram) { return }
            #endif
            if end.wasKilled.load(ordering: .acquiring) || clock.now >= dismissal + grace {
                kill(process, end)
            } else if clock.now >= dismissal {
                process.dismiss()
            }
            try? await clock.sleep(for: pause)
            pause = min(pause * 2, .milliseconds(50))
        }
    }

    private func kill(_ process: some SupervisedProcess, _ end: End) {
        guard !end.hasHappened else { return }
        #if Mutations
            if hasMutation(.supervisorNeverKills) { return }
        #endif
        end.wasKilled.store(true, ordering: .releasing)
        process.kill()
    }

    /// Renewals move the end of this wait.
    private func wait(untilLeft time: Duration) async throws {
        var remaining: Duration { session?.remaining ?? .seconds(86_400) }
        repeat {
            try await HoldfastClock().sleep(for: max(remaining - time, .zero))
        } while remaining > time
    }

    /// The end of the program and its children.
    private final class End: Sendable {
        /// Whether the program itself has ended.
        let hasExited = Atomic(false)
        let wasKilled = Atomic(false)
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
