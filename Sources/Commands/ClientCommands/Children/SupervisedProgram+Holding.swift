internal import ChildPrograms
internal import Holdfast
internal import LinuxSystem
internal import Synchronization

/// For the commands that run their program once, while they hold a lock, a leadership or a registration.
extension SupervisedProgram {
    /// One attempt to get the resource.
    final class Attempt: Sendable {
        let session: Session
        private let program: SupervisedProgram
        /// Its messages never block.
        let context: CommandContext
        fileprivate let isHeld = Atomic(false)

        fileprivate init(_ session: Session, _ program: SupervisedProgram, _ context: CommandContext) {
            (self.session, self.program, self.context) = (session, program, context)
        }

        /// Call it when the resource is held.
        ///
        /// - Parameter variables: describe the resource to the program.
        func run(variables: [String: String]) async throws -> ExitCode {
            guard program.command.isEmpty || Supervisor(session, grace: nil).mayStart else {
                throw Supervisor.interruption
            }
            isHeld.store(true, ordering: .releasing)
            return try await program.runOnce(in: session, context, variables: variables)
        }
    }

    /// Runs `body` in a session. A wait that an outage has ended begins again, at the end of the queue. Without a deadline the first session must be granted in time.
    ///
    /// - Parameters:
    ///   - resource: for messages, such as `lock jobs`.
    ///   - deadline: after it the wait does not begin again.
    func hold(
        _ resource: String, until deadline: HoldfastClock.Instant? = nil, in context: CommandContext,
        _ body: @escaping @Sendable (Attempt) async throws -> ExitCode
    ) async throws -> ExitCode {
        try await context.withQueuedErrors { context in
            try await context.interruption.cancelling { try await retry(resource, until: deadline, in: context, body) }
        }
    }

    private func retry(
        _ resource: String, until deadline: HoldfastClock.Instant?, in context: CommandContext,
        _ body: @escaping @Sendable (Attempt) async throws -> ExitCode
    ) async throws -> ExitCode {
        try await context.withClient { client in
            var last: Attempt?
            var hasWaitedBefore = false
            while true {
                do {
                    return try await client.withSession(timeToLive: timeToLive) { session in
                        let attempt = Attempt(session, self, context)
                        last = attempt
                        return try await body(attempt)
                    }
                } catch let error as HoldfastError {
                    guard last != nil || deadline != nil else { throw error }
                    if last?.isHeld.load(ordering: .acquiring) == true { throw loss(of: resource, error) }
                    // What a parent process has lost does not come back.
                    let isOwnLoss = error.code == .sessionExpired || (error.kind == .lost && context.fences.isEmpty)
                    let isOutage = isOwnLoss || error.kind == .unavailable
                    guard isOutage || (hasWaitedBefore && error.isPassing), context.dialect == .holdfast,
                        !error.isLockBusy,
                        deadline.map({ .now < $0 }) ?? true
                    else { throw error }
                    if !hasWaitedBefore {
                        context.note("holdfast: waiting again for \(resource): \(error.message)")
                    }
                    hasWaitedBefore = true
                }
                try await client.clock.sleep(for: .milliseconds(100))
            }
        }
    }

    private func loss(of resource: String, _ error: HoldfastError) -> any Error {
        guard error.code == .sessionExpired else { return error }
        return CommandError("lost \(resource)\(command.isEmpty ? "" : "; the program was stopped"): \(error.message)")
    }

    /// Passes signals on to the program, and returns its exit code. Without a program it returns at the first signal.
    func runOnce(in session: Session?, _ context: CommandContext, variables: [String: String]) async throws -> ExitCode
    {
        // At a terminal a separate process group could neither read input nor receive Ctrl-C.
        let isAtTerminal = context.console.isTerminal(.error) || context.console.isInputTyped
        return try await context.interruption.withSignals { signals in
            guard !command.isEmpty else {
                for await _ in signals { break }
                return .done
            }
            try Task.checkCancellation()
            let child = try RunningChild(
                command, adding: variables, ownGroup: !isAtTerminal, isSupervised: true, in: context)
            async let _ = {
                for await signal in signals {
                    child.send(signal, isTyped: signal == .interrupt && context.interruption.wasInterruptTyped)
                }
            }()
            let ending = try await Supervisor(session, grace: grace).supervise(child) {
                context.note("holdfast: no response from the cluster for too long, stopping \(command[0])")
            }
            guard case .exited(let code) = ending else { throw Supervisor.interruption }
            return ExitCode(rawValue: code)
        }
    }
}
