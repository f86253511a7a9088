internal import Bytes
package import Holdfast
package import LinuxSystem
internal import Synchronization

/// Runs one command: starts and supervises its programs, and carries out what its ``LifeCycle`` decides.
package final class ProgramRunner: Sendable {
    package struct Settings: Sendable {
        package var kind: LifeCycle.Kind
        /// Empty for a command that only holds its resource.
        package var command: [String]
        package var timeToLive = Duration.seconds(10)
        package var lockDelay = Duration.zero
        /// After this time the program is stopped.
        package var maxHold: Duration?
        /// Where the standard output of a program that succeeds is stored, with the release.
        package var outputKey: Key?
        package var grace: Duration?
        /// How long a program may go on after a stop signal, before it gets SIGTERM.
        package var finishingTime = Duration.zero
        package var health: HealthCheck?
        /// Whether the descendants of a program stay if it exits with 0, and the command is not stopping.
        package var keepsDaemons = false
        /// Whether repeated programs read the standard input of the command.
        package var sharesInput = false
        /// See ``ProgramStart/spoolsOutput``.
        package var spoolsOutput = false

        package init(_ kind: LifeCycle.Kind, _ command: [String]) { (self.kind, self.command) = (kind, command) }
    }

    /// A signal has ended the command, which has released everything.
    package struct Stopped: Error { package var signal: Signal }

    /// The program has ended by itself, and its work is not done.
    package struct Failure: Error, CustomStringConvertible {
        package var description: String
        /// For the command, if it ends because of this.
        package var code: Int32 = 1

        static func exit(of program: String, code: Int32) -> Self {
            Self(description: "\(program) exited with code \(code)", code: code)
        }

        /// Nothing tells a helper such as ssh-agent from a process that does a part of the work.
        static func stoppedChildren(of program: String) -> Self {
            Self(
                description: "\(program) exited with code 0, but left processes running, which were stopped and may "
                    + "not have finished. Let it wait for them or end them. If they are helpers such as ssh-agent, "
                    + "add --keep-daemons")
        }
    }

    private struct Program {
        let process: any SupervisedProcess
        let session: Session?
        /// Whether the program had a handler for the stop signal when the command got that signal. Some programs remove their handlers before they exit.
        var handledStop = false
        /// Whether a second stop signal has made the command kill all its processes.
        var wasKilled = false
    }

    /// A program that has ended.
    struct Run {
        let ending: Supervisor.Ending
        let time: Duration
        let process: any SupervisedProcess
        fileprivate let handledStop: Bool
    }

    private struct State {
        var lifeCycle: LifeCycle
        var programs: [Int: Program] = [:]
        var started = 0
        var withdraw: (@Sendable () async -> Void)?
    }

    package let settings: Settings
    let launcher: any ProgramLauncher
    /// Prints a message for the user. It must not block.
    package let note: @Sendable (String) -> Void
    private let state: Mutex<State>
    private let effects = AsyncStream.makeStream(of: LifeCycle.Effect.self)
    /// A start blocks its thread. Thousands of them at once would keep the session from being renewed.
    private let starts = Turns()
    /// Held during a start, so that a signal either prevents it or reaches the program. It is taken before `state`.
    private let starting = Mutex(())
    private let poll = SharedPoll()
    private let began = HoldfastClock().now

    package init(
        _ settings: Settings, isAtTerminal: Bool, _ launcher: any ProgramLauncher,
        note: @escaping @Sendable (String) -> Void
    ) {
        (self.settings, self.launcher, self.note) = (settings, launcher, note)
        let lifeCycle = LifeCycle(
            settings.kind, hasProgram: !settings.command.isEmpty || settings.sharesInput, isAtTerminal: isAtTerminal,
            sharesInput: settings.sharesInput, grace: settings.grace ?? Supervisor.defaultGrace)
        state = Mutex(State(lifeCycle: lifeCycle))
    }

    /// Returns false if the process has to end now.
    package func receive(_ signal: Signal, isTyped: Bool) -> Bool {
        starting.withLock { _ in state.withLock { receive(signal, isTyped: isTyped, &$0) } }
    }

    private func receive(_ signal: Signal, isTyped: Bool, _ state: inout State) -> Bool {
        let decided = state.lifeCycle.step(.signal(signal, isTyped: isTyped, at: .now - began))
        if decided.contains(.cancel) {
            for (number, program) in state.programs {
                state.programs[number]?.handledStop = program.process.handles(signal)
            }
        }
        if decided.contains(.pass(.kill, to: .all)) {
            for number in state.programs.keys { state.programs[number]?.wasKilled = true }
        }
        for effect in decided { effects.continuation.yield(effect) }
        return !decided.contains(.exit)
    }

    /// A broadcast counts as a signal for the command, whose own may still be on its way.
    @discardableResult
    private func takeBroadcast() -> Broadcast {
        let broadcast = launcher.broadcast
        if case .seen(let signal) = broadcast {
            starting.withLock { _ in
                state.withLock { if $0.lifeCycle.stop == nil { _ = receive(signal, isTyped: false, &$0) } }
            }
        }
        return broadcast
    }

    /// Whether a stop signal may have reached the program, from this command or from outside.
    func mayHaveBeenSignalled(_ run: Run) -> Bool {
        let broadcast = takeBroadcast()
        return state.withLock { state in
            let handlesSignal = state.lifeCycle.stop.map { run.handledStop || run.process.handles($0.signal) } ?? false
            return run.ending.wasSignalled
                || state.lifeCycle.mayHaveReached(
                    programThatEndedAt: run.ending.exitedAt - began, handlesSignal: handlesSignal, broadcast)
        }
    }

    var stopSignal: Signal? { state.withLock { $0.lifeCycle.stop?.signal } }

    package var hasStarted: Bool { state.withLock { $0.started > 0 } }

    var checksHealth: Bool { state.withLock { $0.lifeCycle.checksHealth(at: .now - began) } }

    var isServing: Bool { state.withLock { $0.lifeCycle.isServing(at: .now - began) } }

    /// Runs the command, once. Its client must run outside, because `body` needs it after a cancellation.
    ///
    /// - Throws: ``Stopped``, whatever `body` has done after its cancellation.
    package func run<Success: Sendable>(_ body: @escaping @Sendable () async throws -> Success) async throws -> Success
    {
        let ending = AsyncStream.makeStream(of: Never.self)
        // Also while the programs are stopping, and after a cancellation of the caller.
        async let _ = withoutCancellation { [self] in
            for await effect in effects.stream {
                if effect == .cancel { ending.continuation.finish() } else { await perform(effect) }
            }
        }
        defer { effects.continuation.finish() }
        return try await withThrowingTaskGroup(of: Success?.self) { group in
            group.addTask { try await HoldfastClient.$waitsForRate.withValue(true) { try await body() } }
            group.addTask {
                for await _ in ending.stream {}
                return nil
            }
            defer { group.cancelAll() }
            do {
                if let success = try await group.next() ?? nil { return success }
            } catch {
                // The stop has kept a program from starting.
                guard error is CancellationError else { throw error }
            }
            guard let stopSignal else { throw CancellationError() }
            throw Stopped(signal: stopSignal)
        }
    }

    private func perform(_ effect: LifeCycle.Effect) async {
        let (programs, withdraw) = state.withLock { state in
            (state.programs.keys.sorted().compactMap { state.programs[$0] }, state.withdraw)
        }
        switch effect {
        case .withdraw: await withdraw?()
        case .pass(let signal, let receivers): for program in programs { program.process.send(signal, to: receivers) }
        case .suspend(let delay):
            if delay > .zero { try? await HoldfastClock().sleep(for: delay) }
            // Under the lock, so that no other program starts in between.
            starting.withLock { _ in
                let programs = state.withLock { state in state.programs.keys.sorted().compactMap { state.programs[$0] }
                }
                for program in programs { program.process.send(.stop, to: .all) }
                launcher.suspendThisProcess()
                for program in programs {
                    program.process.send(program.session?.remaining == .zero ? .kill : .resume, to: .all)
                }
            }
        case .cancel, .exit: break
        }
    }

    /// Sets what happens before the program gets a stop signal.
    func beforeStop(_ withdraw: @escaping @Sendable () async -> Void) { state.withLock { $0.withdraw = withdraw } }

    private func start(
        _ command: [String], under supervisor: Supervisor, in session: Session?, _ variables: [String: String],
        _ input: [UInt8]?
    ) async throws -> (Int, any SupervisedProcess) {
        while true {
            var mayWait = false
            do {
                return try await starts.take {
                    try Task.checkCancellation()
                    try supervisor.checkStart()
                    return try starting.withLock { _ in
                        let (isStopping, hasPrograms) = state.withLock {
                            ($0.lifeCycle.stop != nil, !$0.programs.isEmpty)
                        }
                        guard !isStopping else { throw CancellationError() }
                        // At the limit on tasks a start may wait for other programs to end, because programs with an input end by themselves.
                        mayWait = input?.isEmpty == false && hasPrograms
                        var start = ProgramStart(
                            command: command, variables: variables, input: input,
                            sharesTerminal: state.withLock { $0.lifeCycle.sharesTerminal })
                        start.capturesOutput = settings.outputKey != nil
                        start.spoolsOutput = settings.spoolsOutput
                        let process = command.isEmpty ? NoProgram() : try launcher.start(start)
                        return state.withLock { state -> (Int, any SupervisedProcess) in
                            state.started += 1
                            state.programs[state.started] = Program(process: process, session: session)
                            _ = state.lifeCycle.step(.programStarted)
                            return (state.started, process)
                        }
                    }
                }
            } catch {
                guard mayWait else { throw error }
                try await HoldfastClock().sleep(for: .milliseconds(200))
            }
        }
    }

    /// Returns when the program and all its children have ended.
    ///
    /// - Parameter session: nil for a program that goes on through an outage.
    func runProgram(in session: Session?, variables: [String: String], input: [UInt8]? = nil) async throws
        -> Supervisor.Ending
    {
        try await runProgram(in: session, variables: variables, input: input) { true }.ending
    }

    /// - Parameters:
    ///   - command: instead of that of the settings.
    ///   - isWanted: whether a program whose task is cancelled gets its finishing time.
    func runProgram(
        _ command: [String]? = nil, in session: Session?, variables: [String: String], input: [UInt8]?,
        isWanted: @escaping @Sendable () -> Bool
    ) async throws -> Run {
        let command = command ?? settings.command
        let supervisor = Supervisor(command.isEmpty ? nil : session, grace: settings.grace, poll: poll)
        let (number, process) = try await start(command, under: supervisor, in: session, variables, input)
        let startedAt = HoldfastClock().now
        defer {
            state.withLock { state in
                let program = state.programs.removeValue(forKey: number)
                invariant(program != nil, "each program ends once")
                _ = state.lifeCycle.step(.programEnded)
            }
        }
        var ending = try await supervisor.supervise(process) { [self] in
            state.withLock { $0.lifeCycle.haveProgramsHadStop }
                ? max(settings.finishingTime, settings.grace ?? Supervisor.defaultGrace) : settings.finishingTime
        } isWanted: {
            isWanted()
        } keepsDaemons: { [self] exitedAt in
            guard settings.keepsDaemons else { return false }
            await waitForOwnSignal(afterSuccessAt: exitedAt, of: exitedAt - startedAt)
            takeBroadcast()
            return stopSignal == nil
        } onShortage: { [self] shortage in
            if settings.kind == .once { note("\(shortage.message), stopping \(settings.command[0])") }
            report(.shortage)
        } onExit: { [self] in
            report(.programExited)
        }
        if ending.wasKilled, settings.kind == .once { session?.keepLockDelay() }
        if ending.wasKilled || ending.interruption is HoldfastError || Holding.current?.isLost == true {
            launcher.reportLoss()
        }
        if state.withLock({ $0.programs[number]?.wasKilled == true }) { ending.hasStoppedChildren = true }
        let handledStop = state.withLock { $0.programs[number]?.handledStop == true }
        return Run(ending: ending, time: ending.exitedAt - startedAt, process: process, handledStop: handledStop)
    }

    private func report(_ input: LifeCycle.Input) {
        for effect in state.withLock({ $0.lifeCycle.step(input) }) { effects.continuation.yield(effect) }
    }
}

/// Stands in for the program of a command that only holds its resource. It ends at the first signal that it gets.
private struct NoProgram: ChildlessProcess {
    private let end = AsyncStream.makeStream(of: Never.self)

    func handles(_ signal: Signal) -> Bool { true }

    func send(_ signal: Signal, to receivers: SignalReceivers) { if signal != .stop, signal != .resume { dismiss() } }

    func dismiss() { end.continuation.finish() }

    func exitCode() async -> Int32 {
        await withoutCancellation { for await _ in end.stream {} }
        return 0
    }
}
