internal import Holdfast
internal import LinuxSystem
internal import Synchronization

/// Waits for conditions that have no event, such as a loss during a stop. One task checks them for all programs of a command,
/// because thousands of tasks that poll would delay the renewal of its session.
final class SharedPoll: Sendable {
    private static let interval = Duration.milliseconds(20)

    private struct Waiter {
        let condition: @Sendable () -> Bool
        let end: AsyncStream<Never>.Continuation
    }

    private struct State {
        var waiters: [Waiter] = []
        var isPolling = false
    }

    private let state = Mutex(State())

    /// Returns when the condition is true, or the task is cancelled. The condition is first checked after up to one interval.
    func wait(until condition: @escaping @Sendable () -> Bool) async {
        let (end, hasEnded) = (AsyncStream.makeStream(of: Never.self), Flag())
        defer { hasEnded.value.store(true, ordering: .releasing) }
        let waiter = Waiter(
            condition: { hasEnded.value.load(ordering: .acquiring) || condition() }, end: end.continuation)
        let isFirst = state.withLock { state in
            state.waiters.append(waiter)
            return !exchange(&state.isPolling, with: true)
        }
        if isFirst { Task(executorPreference: CurrentSimulation.system?.executor) { await self.poll() } }
        for await _ in end.stream {}
    }

    private func poll() async {
        var waiting: [Waiter] = []
        repeat {
            try? await HoldfastClock().sleep(for: Self.interval)
            waiting += state.withLock { exchange(&$0.waiters, with: []) }
            waiting.removeAll { waiter in
                guard waiter.condition() else { return false }
                waiter.end.finish()
                return true
            }
        } while goesOn(hasWaiters: !waiting.isEmpty)
    }

    private func goesOn(hasWaiters: Bool) -> Bool {
        state.withLock { state in
            state.isPolling = hasWaiters || !state.waiters.isEmpty
            return state.isPolling
        }
    }

    private final class Flag: Sendable { let value = Atomic(false) }
}
