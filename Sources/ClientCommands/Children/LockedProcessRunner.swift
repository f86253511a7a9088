internal import Holdfast
internal import LinuxSystem

/// Runs a program while this process holds a lock or leadership, and stops the program before another process can get it.
///
///     last successful renewal ─────────────► a quarter of the TTL is left ───► the session may have expired
///     the program runs                       SIGTERM                           SIGKILL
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
        return try await withTaskCancellationHandler {
            try await context.interruption.withSignals { signals in
                try await withThrowingTaskGroup(of: ExitCode?.self) { group in
                    group.addTask { try await child.ending() }
                    group.addTask { await pass(signals, to: child) }
                    group.addTask { await warn(child) }
                    defer { group.cancelAll() }
                    while let code = try await group.next() { if let code { return code } }
                    throw CancellationError()
                }
            }
        } onCancel: {
            child.send(.kill)
        }
    }

    private func holdOn() async -> ExitCode {
        await context.interruption.withSignals { signals in
            for await _ in signals { break }
        }
        return .done
    }

    /// Forwards signals to the program. Not Ctrl-C at a terminal, because the terminal sends SIGINT to both processes.
    private func pass(_ signals: AsyncStream<Signal>, to child: RunningChild) async -> ExitCode? {
        for await signal in signals where signal != .interrupt || !context.console.isTerminal(.error) {
            child.send(signal)
        }
        return nil
    }

    private func warn(_ child: RunningChild) async -> ExitCode? {
        while !Task.isCancelled {
            let left = session.remaining - session.timeToLive / 4
            guard left > .zero else {
                context.note("holdfast: no response from the cluster for too long, stopping \(command[0])")
                child.dismiss()
                return nil
            }
            try? await Task.sleep(for: left)
        }
        return nil
    }
}
