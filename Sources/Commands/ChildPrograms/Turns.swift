internal import Synchronization

/// Lets tasks run a blocking step one after the other. Those that wait block no thread, and other tasks run between two steps.
final class Turns: Sendable {
    private struct State {
        var isTaken = false
        var waiters: ArraySlice<CheckedContinuation<Void, Never>> = []
    }

    private let state = Mutex(State())

    func take<Result>(_ step: () throws -> Result) async rethrows -> Result {
        if state.withLock({ exchange(&$0.isTaken, with: true) }) {
            await withCheckedContinuation { waiter in
                state.withLock {
                    if exchange(&$0.isTaken, with: true) { $0.waiters.append(waiter) } else { waiter.resume() }
                }
            }
        }
        defer {
            state.withLock { state in
                if let next = state.waiters.popFirst() { next.resume() } else { state = State() }
            }
        }
        return try step()
    }
}
