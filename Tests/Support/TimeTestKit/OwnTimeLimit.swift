public import Testing

/// A time limit for a test, counted from the moment it starts to run.
///
/// The time limit of Swift Testing starts when a test is queued. A machine with few processors queues all tests at once, so those that wait longest
/// would fail for no reason of their own.
///
/// A test may also wait for the common threads while others compute there, for longer on a slow machine. So the time
/// is counted in short sleeps on those threads, and hardly advances while they are busy.
///
/// If a test still runs two minutes after its timeout, the test process aborts. Otherwise `swift test` would hang and never flush the timeout message.
public struct OwnTimeLimit: SuiteTrait, TestTrait, TestScoping {
    let limit: Duration

    public var isRecursive: Bool { true }

    public func provideScope(
        for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
    ) async throws {
        // Reports the timeout while the test runs, and from another thread, because a test that hangs blocks its own.
        let name = test.displayName ?? test.name
        let timer = Task.detached { [limit] in
            try await Self.count(limit)
            Issue.record("\(name) runs for longer than \(limit)")
            try await Self.count(.seconds(120))
            fatalError("the test \"\(name)\" does not end")
        }
        defer { timer.cancel() }
        try await function()
    }

    private static func count(_ time: Duration) async throws {
        let step = Duration.seconds(5)
        for _ in 0..<Int((time / step).rounded(.up)) { try await Task.sleep(for: step) }
    }
}

extension Trait where Self == OwnTimeLimit {
    /// The test, or each test of the suite, fails if it runs for longer than this.
    public static func ownTime(_ limit: Duration) -> Self { Self(limit: limit) }
}
