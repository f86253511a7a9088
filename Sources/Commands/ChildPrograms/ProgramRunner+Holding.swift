#if Mutations
    internal import Mutations
#endif

internal import Bytes
package import Holdfast
internal import LinuxSystem
internal import Synchronization

/// For the commands that run their program once, while they hold a lock, a leadership or a registration.
extension ProgramRunner {
    /// The command has given up its resource, or lost it.
    package struct Loss: Error, CustomStringConvertible {
        package var description: String
        /// The end of the session; nil if the program has failed its health check.
        package var cause: HoldfastError?
    }

    /// One attempt to get the resource.
    package final class Attempt: Sendable {
        package let session: Session
        package let runner: ProgramRunner
        private let isHeld = Atomic(false)
        /// If the program has ended by itself: its exit code, and until when the session was certain to last.
        fileprivate let ending = Mutex<(code: Int32, expiry: HoldfastClock.Instant?)?>(nil)

        fileprivate init(_ session: Session, _ runner: ProgramRunner) {
            (self.session, self.runner) = (session, runner)
        }

        fileprivate var wasHeld: Bool { isHeld.load(ordering: .acquiring) }

        /// From now on an outage ends the command.
        func begin() throws {
            if !runner.settings.command.isEmpty { try Supervisor(session, grace: nil).checkStart() }
            isHeld.store(true, ordering: .releasing)
        }

        /// Call it when the resource is held. Returns the exit code of the program, and stops one that fails its health check.
        ///
        /// - Parameter variables: describe the resource to the program.
        package func run(variables: [String: String]) async throws -> Int32 {
            try begin()
            guard let health = runner.settings.health else {
                return try await runOnce(variables: variables)
            }
            return try await withThrowingTaskGroup(of: Int32.self) { [self] group in
                group.addTask { [self] in try await runOnce(variables: variables) }
                group.addTask { [self] in
                    try await health.follow(by: runner, variables: variables) { failure in
                        guard let failure else { return }
                        self.session.keepLockDelay()
                        throw HealthCheck.Failure(description: failure)
                    }
                    throw CancellationError()
                }
                defer { group.cancelAll() }
                return try await group.next() ?? 0
            }
        }

        func runOnce(variables: [String: String]) async throws -> Int32 {
            invariant(wasHeld, "a program starts only after its resource is held")
            let isNested = runner.settings.lockDelay > .zero && runner.launcher.isNested
            let code = try await runner.runOnce(in: session, variables: variables)
            // An enclosing command may have sent the signal because of an outage.
            let hasInnerLoss = runner.launcher.takeAgeOfInnerLoss().map { $0 < runner.settings.lockDelay } ?? false
            // An inner command that is killed cannot report it.
            if hasInnerLoss || code == 128 + Signal.kill.rawValue || (isNested && runner.stopSignal != nil) {
                session.keepLockDelay()
            }
            let (now, remaining) = (HoldfastClock().now, Task.isCancelled ? .zero : session.remaining)
            ending.withLock { $0 = (code, remaining > .zero ? now + remaining : nil) }
            #if Mutations
                if (1...127).contains(code), hasMutation(.hidesFailureOfProgram) { return 0 }
            #endif
            return code
        }
    }

    func runOnce(in session: Session?, variables: [String: String]) async throws -> Int32 {
        let ending = try await runProgram(in: session, variables: variables)
        if let interruption = ending.interruption { throw interruption }
        return ending.code
    }

    /// Runs `body` in a session. A wait that an outage or a quota has ended begins again, at the end of the queue.
    /// Without a deadline the first session must be granted in time.
    ///
    /// - Parameters:
    ///   - resource: for messages, such as `lock jobs`.
    ///   - deadline: after it the wait does not begin again.
    package func hold(
        _ resource: String, until deadline: HoldfastClock.Instant?, with client: HoldfastClient,
        _ body: @escaping @Sendable (Attempt) async throws -> Int32
    ) async throws -> Int32 {
        let stopped = settings.command.isEmpty ? "" : "; the program was stopped"
        // Even a single try takes several writes.
        let rateDeadline = deadline.map { max($0, .now + client.configuration.requestTimeout) }
        let isOver: @Sendable () -> Bool = { [self] in !hasStarted && rateDeadline.map { .now >= $0 } ?? false }
        var last: Attempt?
        var (hasWaitedBefore, backoff) = (false, Backoff())
        while true {
            do {
                return try await HoldfastClient.waitingForRate(until: isOver) {
                    try await client.withSession(timeToLive: settings.timeToLive, lockDelay: settings.lockDelay) {
                        session in
                        let attempt = Attempt(session, self)
                        last = attempt
                        return try await body(attempt)
                    }
                }
            } catch let failure as HealthCheck.Failure {
                launcher.reportLoss()
                throw Loss(description: "gave up \(resource)\(stopped): \(failure)")
            } catch let error as HoldfastError {
                if last?.wasHeld == true {
                    guard error.code == .sessionExpired else { throw error }
                    let ending = last?.ending.withLock { $0 }
                    // The work was done in time, and only the release has met an outage.
                    if let ending, let expiry = ending.expiry, expiry - .now < .milliseconds(100) { return ending.code }
                    let stopped = ending == nil ? stopped : ""
                    throw Loss(description: "lost \(resource)\(stopped): \(error.message)", cause: error)
                }
                invariant(!hasStarted, "the wait never begins again after the program has started")
                let isOwnLoss = await client.isOwnLoss(error)
                let isOutage = (isOwnLoss || error.kind == .unavailable) && (last != nil || deadline != nil)
                guard isOutage || error.isQuota || ((last != nil || hasWaitedBefore) && error.isPassing),
                    !error.isLockBusy,
                    deadline.map({ .now < $0 }) ?? true
                else { throw error }
                if !hasWaitedBefore { note("waiting again for \(resource): \(error.message)") }
                hasWaitedBefore = true
                let pause = backoff.next(after: error)
                try await client.clock.sleep(for: deadline.map { min($0 - .now, pause) } ?? pause)
            }
        }
    }
}
