internal import Synchronization

/// Asks work to stop, some time before it is cancelled.
final class StopSignal: Sendable {
    private struct State {
        var isSet = false
        var waiters: [(number: Int, wake: AsyncStream<Never>.Continuation)] = []
        var count = 0
    }

    /// How often work that is stopping checks whether it has lost what it holds.
    private static let lossInterval = Duration.milliseconds(20)

    private let state = Mutex(State())

    var isSet: Bool { state.withLock { $0.isSet } }

    private func set() {
        let waiters = state.withLock { state in
            state.isSet = true
            return state.waiters
        }
        for waiter in waiters { waiter.wake.finish() }
    }

    /// Returns when the signal is set, or the task is cancelled.
    func wait() async {
        let (woken, wake) = AsyncStream.makeStream(of: Never.self)
        let number: Int? = state.withLock { state in
            guard !state.isSet else { return nil }
            state.count += 1
            state.waiters.append((state.count, wake))
            return state.count
        }
        guard let number else { return }
        for await _ in woken {}
        state.withLock { $0.waiters.removeAll { $0.number == number } }
    }

    /// Runs `work`. A cancellation of the caller sets the signal, and reaches `work` after `grace`, or at once when something that it holds is lost.
    func run(grace: Duration, _ work: @escaping @Sendable () async throws -> Void) async throws {
        try await withTaskCancellationHandler {
            guard grace > .zero else { return try await work() }
            try Task.checkCancellation()
            let failure: (any Error)? = await withoutCancellation { [self] in
                await withTaskGroup(of: (any Error)?.self) { race in
                    race.addTask {
                        do { try await work() } catch { return error }
                        return nil
                    }
                    race.addTask {
                        await self.waitForEnd(of: grace)
                        return nil
                    }
                    var failure: (any Error)?
                    for await ended in race {
                        failure = failure ?? ended
                        race.cancelAll()
                    }
                    return failure
                }
            }
            if let failure { throw failure }
        } onCancel: {
            set()
        }
    }

    private func waitForEnd(of grace: Duration) async {
        await wait()
        let (clock, context) = (HoldfastClock(), FencingContext.current)
        let start = clock.now
        while clock.now - start < grace, !Holding.isAnyLost {
            // The work is cancelled before its lease can have ended, as without a grace.
            let pause = min(Self.lossInterval, max(context.remaining, .milliseconds(1)))
            guard (try? await clock.sleep(for: pause)) != nil else { return }
        }
    }
}
