internal import LinuxSystem
internal import Synchronization

/// Passes signals such as SIGINT from the program's first thread to the command, so that the command can clean up.
final class SignalHandler: Sendable {
    private let listener = Mutex<AsyncStream<Signal>.Continuation?>(nil)
    private let wasTyped = Atomic(false)

    /// Whether the last SIGINT was Ctrl-C. The whole process group has got it then.
    var wasInterruptTyped: Bool { wasTyped.load(ordering: .acquiring) }

    /// Passes a signal to the command. Returns false if the command does not handle signals; the signal then ends the program.
    func report(_ signal: Signal, isFromTerminal: Bool = false) -> Bool {
        if signal == .interrupt { wasTyped.store(isFromTerminal, ordering: .releasing) }
        return listener.withLock { listener in
            guard let listener else { return false }
            listener.yield(signal)
            return true
        }
    }

    /// Runs `body` with a stream of signals, which then no longer end the program or reach an enclosing scope.
    func withSignals<Result>(
        isolation: isolated (any Actor)? = #isolation, _ body: (AsyncStream<Signal>) async throws -> Result
    ) async rethrows -> Result {
        let (signals, continuation) = AsyncStream.makeStream(of: Signal.self)
        let outer = listener.withLock { listener in
            defer { listener = continuation }
            return listener
        }
        defer {
            listener.withLock { $0 = outer }
            continuation.finish()
        }
        return try await body(signals)
    }

    /// Runs `body`, cancels it when a signal arrives, and waits until it has cleaned up. A second signal ends the program immediately.
    func cancelling<Success: Sendable>(
        _ body: @escaping @Sendable () async throws -> Success
    ) async throws -> Success {
        try await withThrowingTaskGroup(of: Outcome<Success>.self) { group in
            group.addTask { .ended(try await body()) }
            group.addTask {
                await self.withSignals { signals in
                    for await signal in signals { return .interrupted(signal) }
                    return .left
                }
            }
            defer { group.cancelAll() }
            while let outcome = try await group.next() {
                switch outcome {
                case .ended(let success): return success
                case .interrupted(let signal):
                    group.cancelAll()
                    // The result or error after the cancellation is ignored.
                    _ = await group.nextResult()
                    throw Interrupted(signal: signal)
                case .left: continue
                }
            }
            throw CancellationError()
        }
    }

    private enum Outcome<Success: Sendable>: Sendable {
        case ended(Success)
        case interrupted(Signal)
        case left
    }
}

/// A signal ended the command, after the command had cleaned up.
struct Interrupted: Error {
    var signal: Signal

    /// The exit code that shells use for this signal.
    var exitCode: ExitCode { ExitCode(rawValue: 128 + signal.rawValue) }
}
