internal import Holdfast
internal import LinuxSystem
internal import Supervision

/// Runs a program once, while this process holds a lock, a leadership or a registration, and passes signals on to it.
struct LockedProcessRunner: Sendable {
    let session: Session
    /// The program and its arguments. If empty, the lock is held until a signal arrives.
    let command: [String]
    /// Environment variables that describe the lock or the leadership to the program.
    let variables: [String: String]
    let context: CommandContext

    func callAsFunction() async throws -> ExitCode {
        guard !command.isEmpty else { return await holdOn() }
        // Uses a separate process group, because a terminated shell leaves its children behind, and these must not continue without the lock.
        // Not at a terminal: there such a group could neither read input nor receive Ctrl-C, and the user can stop leftover processes.
        let child = try RunningChild(
            command, adding: variables, ownGroup: !context.console.isTerminal(.error), isSupervised: true, in: context)
        let ending = try await context.interruption.withSignals { signals in
            async let _ = pass(signals, to: child)
            return try await Supervisor(session, grace: nil).supervise(child) {
                context.note("holdfast: no response from the cluster for too long, stopping \(command[0])")
            }
        }
        guard case .exited(let code) = ending else { throw Supervisor.interruption }
        return ExitCode(rawValue: code)
    }

    private func holdOn() async -> ExitCode {
        await context.interruption.withSignals { signals in
            for await _ in signals { break }
        }
        return .done
    }

    /// Forwards signals to the program. Not Ctrl-C at a terminal, because the terminal sends SIGINT to both processes.
    private func pass(_ signals: AsyncStream<Signal>, to child: RunningChild) async {
        for await signal in signals where signal != .interrupt || !context.console.isTerminal(.error) {
            child.send(signal)
        }
    }
}
