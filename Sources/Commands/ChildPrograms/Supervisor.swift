internal import Bytes
package import Holdfast
internal import LinuxSystem
internal import Synchronization

/// Stops a program, and the processes that it has started, before another process can get what its session holds.
///
///     last successful renewal ─────────────► a quarter of the TTL is left ───► the session may have expired
///     the program runs                       SIGTERM                           SIGKILL
package struct Supervisor: Sendable {
    package struct Ending: Sendable {
        package var code: Int32
        /// Why the supervisor has stopped the program: a cancellation, or a lack of renewals. Nil if it has ended by itself.
        package var interruption: (any Error)?
        /// Whether it has signalled the program itself. One that ends within its finishing time gets no signal.
        package var wasSignalled = false
        /// When the program itself has ended.
        package var exitedAt = HoldfastClock().now
        /// Whether the program or one of its children got SIGKILL.
        package var wasKilled = false
        /// Whether a process that has outlived the program got SIGTERM or SIGKILL, so that its work may be unfinished.
        package var hasStoppedChildren = false
        /// Whether its children were released, which happens only after an orderly end.
        package var hasLeftDaemons = false
    }

    package static let defaultGrace = Duration.seconds(10)
    /// How long children may outlive their program before they get SIGTERM. One that writes its output to a file ends by itself.
    private static let lingering = Duration.seconds(1)

    private let session: Session?
    private let grace: Duration?
    private let poll: SharedPoll

    /// - Parameters:
    ///   - session: nil for a program that goes on through an outage.
    ///   - grace: the longest time between SIGTERM and SIGKILL. With nil it is ``defaultGrace``, and in an outage at least a quarter of the TTL.
    package init(_ session: Session?, grace: Duration?) { self.init(session, grace: grace, poll: SharedPoll()) }

    init(_ session: Session?, grace: Duration?, poll: SharedPoll) {
        (self.session, self.grace, self.poll) = (session, grace, poll)
    }

    /// Whether the session has enough time left to start a program.
    package var mayStart: Bool { session.map { $0.remaining > $0.timeToLive / 4 } ?? true }

    /// Throws ``shortage(_:)`` unless a program may start.
    package func checkStart() throws(HoldfastError) { if !mayStart { throw Self.shortage(session?.rejectionText) } }

    /// The error of a command whose session has too little time left.
    package static func shortage(_ cause: String? = nil) -> HoldfastError {
        HoldfastError(.sessionExpired, .notApplied, cause ?? "no response from the cluster for too long")
    }

    /// Returns when the program and its children have ended. A cancellation stops them, without a grace period if the resource is lost.
    ///
    /// - Parameters:
    ///   - finishingTime: how long the program may go on after a cancellation, before it gets SIGTERM.
    ///   - isWanted: false ends that time.
    ///   - keepsDaemons: whether the children of a program that has exited at this time may stay, if its end is orderly.
    ///   - onShortage: is called before the program is stopped for a lack of renewals.
    ///   - onExit: is called when the program itself has ended.
    package func supervise(
        _ process: any SupervisedProcess, finishingTime: @escaping @Sendable () -> Duration = { .zero },
        isWanted: @escaping @Sendable () -> Bool = { true },
        keepsDaemons: @escaping @Sendable (HoldfastClock.Instant) async -> Bool = { _ in false },
        onShortage: @escaping @Sendable (HoldfastError) -> Void = { _ in }, onExit: @escaping @Sendable () -> Void = {}
    ) async throws -> Ending {
        let end = End()
        return try await withThrowingTaskGroup(of: (code: Int32?, interruption: (any Error)?).self) { group in
            group.addTask {
                defer { end.report() }
                let code = try await process.exitCode()
                end.exitedAt.withLock { $0 = .now }
                end.hasExited.store(true, ordering: .releasing)
                onExit()
                guard process.hasChildren else { return (code, nil) }
                let mayKeep = await keepsDaemons(end.exitedAt.withLock { $0 })
                if mayKeep, isOrderlyEnd(end, code: code) {
                    end.hasLeftDaemons.store(true, ordering: .releasing)
                    process.releaseChildren()
                    await process.waitForChildren()
                } else {
                    await withoutCancellation { await endChildren(of: process, end) }
                }
                return (code, nil)
            }
            group.addTask {
                let shortage = try? await waitForShortage()
                guard !end.hasHappened else { return (nil, nil) }
                let isStopped = !end.hasExited.load(ordering: .acquiring)
                if let shortage, isStopped { onShortage(shortage) }
                if shortage == nil { await letFinish(within: finishingTime(), while: isWanted, end) }
                await stop(process, within: grace ?? max(Self.defaultGrace, shortage == nil ? .zero : margin), end)
                guard isStopped else { return (nil, nil) }
                guard let shortage else { return (nil, CancellationError()) }
                return (nil, shortage)
            }
            var ending = Ending(code: 0)
            for try await part in group {
                ending = Ending(code: part.code ?? ending.code, interruption: part.interruption ?? ending.interruption)
                if end.hasHappened { group.cancelAll() }
            }
            invariant(end.hasExited.load(ordering: .acquiring), "supervision ends only after the program")
            ending.wasKilled = end.wasKilled.load(ordering: .acquiring)
            ending.hasStoppedChildren = end.hasStoppedChildren.load(ordering: .acquiring)
            ending.hasLeftDaemons = end.hasLeftDaemons.load(ordering: .acquiring)
            ending.wasSignalled = end.wasSignalled.load(ordering: .acquiring)
            ending.exitedAt = end.exitedAt.withLock { $0 }
            invariant(!ending.wasSignalled || ending.interruption != nil, "a program that was signalled has a reason")
            return ending
        }
    }

    /// The time that is left when the program gets SIGTERM.
    private var margin: Duration { (session?.timeToLive ?? .zero) / 4 }

    private func waitForShortage() async throws -> HoldfastError {
        while true {
            let late = try await wait(untilLeft: margin)
            guard let session, let pause = session.renewed.pauseText(lateBy: late) else {
                return Self.shortage(session?.rejectionText)
            }
            // The same pause has delayed the renewal of the session, which may still arrive in time.
            try await HoldfastClock().sleep(for: min(session.remaining / 2, .milliseconds(100)))
            if !mayStart { return Self.shortage(pause) }
        }
    }

    private func letFinish(within time: Duration, while isWanted: @escaping @Sendable () -> Bool, _ end: End) async {
        guard time > .zero else { return }
        let (holding, deadline) = (Holding.current, HoldfastClock().now + time)
        let isOver: @Sendable () -> Bool = {
            end.hasExited.load(ordering: .acquiring) || holding?.isLost == true || !mayStart || .now >= deadline
        }
        if !isOver() { await withoutCancellation { await poll.wait { isOver() || !isWanted() } } }
    }

    private func stop(_ process: any SupervisedProcess, within grace: Duration, _ end: End) async {
        // What outlives a program that has ended by itself gets its usual time: it may be writing the program's output.
        let (holding, hasExited) = (Holding.current, end.hasExited.load(ordering: .acquiring))
        let grace = grace + (hasExited ? min(Self.lingering, grace) : .zero)
        end.wasSignalled.store(!hasExited, ordering: .releasing)
        await withTaskCancellationHandler {
            if !hasExited { process.dismiss() }
            await withoutCancellation {
                await withTaskGroup(of: Void.self) { race in
                    race.addTask { for await _ in end.events {} }
                    race.addTask { _ = try? await wait(untilLeft: .zero) }
                    race.addTask { try? await HoldfastClock().sleep(for: grace) }
                    // A task is cancelled only once, and the resource may be lost after that.
                    race.addTask {
                        let isLost: @Sendable () -> Bool = { holding?.isLost == true || session?.remaining == .zero }
                        if !isLost() { await poll.wait(until: isLost) }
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

    /// Otherwise the work may go to another process, and nothing of this run may be left beside that.
    private func isOrderlyEnd(_ end: End, code: Int32) -> Bool {
        return code == 0 && !end.wasSignalled.load(ordering: .acquiring) && !Task.isCancelled && mayStart
            && Holding.current?.isLost != true
    }

    private func endChildren(of process: any SupervisedProcess, _ end: End) async {
        let (clock, grace) = (HoldfastClock(), grace ?? Self.defaultGrace)
        await withThrowingTaskGroup(of: Void.self) { timers in
            timers.addTask {
                try await clock.sleep(for: min(Self.lingering, grace))
                end.recordStop(ofChildrenOf: process)
                process.dismiss()
                try await clock.sleep(for: grace)
                kill(process, end)
            }
            await process.waitForChildren()
            timers.cancelAll()
        }
    }

    private func kill(_ process: any SupervisedProcess, _ end: End) {
        guard !end.hasHappened else { return }
        end.wasKilled.store(true, ordering: .releasing)
        end.recordStop(ofChildrenOf: process)
        process.send(.kill, to: .all)
    }

    /// Renewals move the end of this wait. Returns by how much the wait has overrun.
    private func wait(untilLeft time: Duration) async throws -> Duration {
        var remaining: Duration { session?.remaining ?? .seconds(86_400) }
        while true {
            let due = HoldfastClock().now + max(remaining - time, .zero)
            try await HoldfastClock().sleep(until: due)
            if remaining <= time { return .now - due }
        }
    }

    /// The end of the program and its children.
    private final class End: Sendable {
        /// Whether the program itself has ended.
        let hasExited = Atomic(false)
        let exitedAt = Mutex(HoldfastClock().now)
        let wasSignalled = Atomic(false)
        let wasKilled = Atomic(false)
        let hasStoppedChildren = Atomic(false)
        let hasLeftDaemons = Atomic(false)
        private let channel = AsyncStream.makeStream(of: Void.self)
        private let isReported = Atomic(false)

        var hasHappened: Bool { isReported.load(ordering: .acquiring) }

        /// Finishes at the end. One task may iterate it.
        var events: AsyncStream<Void> { channel.stream }

        /// Call it before the signal is sent.
        func recordStop(ofChildrenOf process: any SupervisedProcess) {
            guard hasExited.load(ordering: .acquiring), process.hasChildren else { return }
            hasStoppedChildren.store(true, ordering: .releasing)
        }

        func report() {
            isReported.store(true, ordering: .releasing)
            channel.continuation.finish()
        }
    }
}
