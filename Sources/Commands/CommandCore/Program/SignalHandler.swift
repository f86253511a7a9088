internal import ChildPrograms
internal import Holdfast
package import LinuxSystem
internal import Synchronization

/// Passes signals such as SIGINT from the program's first thread to the command, so that the command can clean up.
package final class SignalHandler: Sendable {
    /// It also gets whether the terminal has sent the signal, and returns false to end the program.
    package typealias Listener = @Sendable (Signal, Bool) -> Bool

    /// `timeout` sends its signal to the program and then to the group, and the second must not end the cleanup.
    private static let repeatNanoseconds: UInt64 = 1_000_000_000

    private let listener = Mutex<Listener?>(nil)
    /// When a listener has accepted a signal that stops the command.
    private let stoppedAt = Mutex<UInt64?>(nil)

    package init() {}

    /// Passes a signal to the command. Returns false if the signal has to end the program.
    package func report(_ signal: Signal, isFromTerminal: Bool = false) -> Bool {
        let (stops, now) = (LifeCycle.stopSignals.contains(signal), Clocks.monotonic())
        guard let listener = listener.withLock({ $0 }) else {
            guard stops, !isFromTerminal, let first = stoppedAt.withLock({ $0 }) else { return !stops }
            return now < first + Self.repeatNanoseconds
        }
        if stops { stoppedAt.withLock { $0 = $0 ?? now } }
        return listener(signal, isFromTerminal)
    }

    /// While `body` runs, signals no longer end the program or reach an enclosing scope.
    package func passingSignals<Result>(
        to new: @escaping Listener, isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Result
    ) async rethrows -> Result {
        let outer = listener.withLock { listener in
            defer { listener = new }
            return listener
        }
        defer { listener.withLock { $0 = outer } }
        return try await body()
    }

    /// The same with a stream of the signals that would end the program.
    package func withSignals<Result>(
        unless isBlocked: @escaping @Sendable () -> Bool = { false },
        isolation: isolated (any Actor)? = #isolation, _ body: (AsyncStream<Signal>) async throws -> Result
    ) async rethrows -> Result {
        let (signals, continuation) = AsyncStream.makeStream(of: Signal.self)
        defer { continuation.finish() }
        let listener: Listener = { signal, _ in
            guard LifeCycle.stopSignals.contains(signal) else { return true }
            continuation.yield(signal)
            return !isBlocked()
        }
        return try await passingSignals(to: listener) { try await body(signals) }
    }

    /// Runs `body`, cancels it when a signal arrives, and waits until it has cleaned up. A signal a second later, or another Ctrl-C, ends the program immediately.
    ///
    /// - Parameter isBlocked: whether `body` is in a system call that no cancellation ends. The first signal then ends the program.
    package func cancelling<Success: Sendable>(
        unless isBlocked: (@Sendable () -> Bool)? = nil, _ body: @escaping @Sendable () async throws -> Success
    ) async throws -> Success {
        try await withThrowingTaskGroup(of: Outcome<Success>.self) { group in
            group.addTask { .ended(try await body()) }
            group.addTask {
                await self.withSignals(unless: { isBlocked?() == true }) { signals in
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
                    async let _ = Self.endProgram(by: signal, when: isBlocked)
                    // The result or error after the cancellation is ignored.
                    _ = await group.nextResult()
                    throw Interrupted(signal: signal)
                case .left: continue
                }
            }
            throw CancellationError()
        }
    }

    /// For a system call that had only just begun when the signal came.
    private static func endProgram(by signal: Signal, when isBlocked: (@Sendable () -> Bool)?) async throws {
        guard let isBlocked else { return }
        repeat { try await HoldfastClock().sleep(for: .milliseconds(200)) } while !isBlocked()
        signal.endThisProcess()
    }

    private enum Outcome<Success: Sendable>: Sendable {
        case ended(Success)
        case interrupted(Signal)
        case left
    }
}

/// A signal ended the command, after the command had cleaned up.
package struct Interrupted: Error {
    var signal: Signal

    /// The exit code that shells use for this signal.
    package var exitCode: ExitCode { ExitCode(rawValue: 128 + signal.rawValue) }
}
