internal import Glibc
public import Testing

extension Duration {
    /// The timeout for something that must happen. Only a failing test waits this long.
    public static let testTimeout = Duration.seconds(120)

    /// A timeout, TTL or delay that must not end during a test. It is longer than the time limit of any test.
    public static let forever = Duration.seconds(3_600)

    /// The duration in whole milliseconds, for functions that take a number.
    public var inMilliseconds: Int { Int(self / .milliseconds(1)) }

    /// The duration in whole nanoseconds, for functions that take a number.
    public var inNanoseconds: UInt64 { UInt64(self / .nanoseconds(1)) }
}

/// Blocks the thread until the condition is true. Returns false if it is still false after `Duration.testTimeout`.
public func waitUntil(_ condition: () throws -> Bool) rethrows -> Bool {
    let deadline = ContinuousClock.now + .testTimeout
    while true {
        // Reads the clock first, so that the condition is checked once more after a long pause of this thread.
        let isLate = ContinuousClock.now > deadline
        if try condition() { return true }
        if isLate { return false }
        usleep(5_000)
    }
}

/// While other tests fill the thread pool, a task that is ready may wait for minutes, although one that has slept runs in time.
private let turnsAfterTimeout = 1_000

/// Waits until the condition is true. Fails the test and throws if it is still false after `Duration.testTimeout`, and
/// after the other tasks have had enough turns.
public func eventually(
    isolation: isolated (any Actor)? = #isolation, sourceLocation: SourceLocation = #_sourceLocation,
    _ condition: () async throws -> Bool
) async throws {
    let deadline = ContinuousClock.now + .testTimeout
    var turns = 0
    while true {
        if ContinuousClock.now > deadline {
            // A yield would stay on the test's own thread, and so would not wait for the tasks in the queue of the pool.
            await Task.detached {}.value
            turns += 1
        }
        let isLate = turns > turnsAfterTimeout
        if try await condition() { return }
        try #require(!isLate, "the condition is still false after the timeout", sourceLocation: sourceLocation)
        try await Task.sleep(for: .milliseconds(5))
    }
}
