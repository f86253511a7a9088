public import Testing

/// Runs a scenario in which a real timeout must expire, and something else must happen before it does.
///
/// `attempt` gets the timeout and returns whether the scenario went as planned. If not, the machine may have been too slow, and it runs again with
/// four times the timeout. The test fails if no timeout up to `Duration.testTimeout` is enough. Check with `#expect` what must hold at any speed.
public func retryWithLongerTimes(
    from first: Duration, sourceLocation: SourceLocation = #_sourceLocation, _ attempt: (Duration) throws -> Bool
) rethrows {
    for time in times(from: first) where try attempt(time) { return }
    Issue.record("the scenario failed with each of \(times(from: first))", sourceLocation: sourceLocation)
}

/// The same for an asynchronous scenario.
public func retryWithLongerTimes(
    from first: Duration, isolation: isolated (any Actor)? = #isolation,
    sourceLocation: SourceLocation = #_sourceLocation, _ attempt: (Duration) async throws -> Bool
) async rethrows {
    for time in times(from: first) where try await attempt(time) { return }
    Issue.record("the scenario failed with each of \(times(from: first))", sourceLocation: sourceLocation)
}

private func times(from first: Duration) -> [Duration] {
    Array(sequence(first: first) { $0 * 4 }.prefix { $0 <= .testTimeout })
}
