internal import Dispatch
public import Testing

/// A time limit for a test, counted from the moment it starts to run.
///
/// The time limit of Swift Testing starts when a test is queued. A machine with few processors queues all tests at once, so those that wait longest
/// would fail for no reason of their own.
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
        let overrun = DispatchWorkItem { [limit] in Issue.record("\(name) runs for longer than \(limit)") }
        let hang = DispatchWorkItem { fatalError("the test \"\(name)\" does not end") }
        let end = DispatchTime.now() + .seconds(Int(limit.components.seconds))
        DispatchQueue.global().asyncAfter(deadline: end, execute: overrun)
        DispatchQueue.global().asyncAfter(deadline: end + .seconds(120), execute: hang)
        defer {
            overrun.cancel()
            hang.cancel()
        }
        try await function()
    }
}

extension Trait where Self == OwnTimeLimit {
    /// The test, or each test of the suite, fails if it runs for longer than this.
    public static func ownTime(_ limit: Duration) -> Self { Self(limit: limit) }
}
