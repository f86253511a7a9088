internal import Determinism
internal import LinuxSystem

/// The clock by which a client waits. Get it with ``HoldfastClient/clock``.
///
/// It behaves like `ContinuousClock`, except in a simulation of `HoldfastTestKit`, where it follows the simulated time. See <doc:Testing>.
public struct HoldfastClock: Clock {
    public struct Instant: InstantProtocol {
        /// The time since the machine started.
        fileprivate let offset: Duration

        public static var now: Instant { Instant(offset: .nanoseconds(Clocks.boottime())) }

        public func advanced(by duration: Duration) -> Instant { Instant(offset: offset + duration) }

        public func duration(to other: Instant) -> Duration { other.offset - offset }

        public static func < (a: Instant, b: Instant) -> Bool { a.offset < b.offset }

        public static func + (instant: Instant, duration: Duration) -> Instant { instant.advanced(by: duration) }

        public static func - (later: Instant, earlier: Instant) -> Duration { earlier.duration(to: later) }
    }

    public init() {}

    public var now: Instant { .now }

    public var minimumResolution: Duration { .nanoseconds(Clocks.monotonicStep()) }

    public func sleep(until deadline: Instant, tolerance: Duration? = nil) async throws {
        try await sleep(for: deadline - now, tolerance: tolerance)
    }

    public func sleep(for duration: Duration, tolerance: Duration? = nil) async throws {
        // The standard library traps on the huge durations that callers use for "no limit".
        let duration = min(duration, .seconds(1 << 32))
        if let simulation = CurrentSimulation.system { return try await simulation.sleep(for: duration) }
        if TaskThreads.areRunning { return try await TaskThreads.sleep(for: duration) }
        try await Task.sleep(for: duration, tolerance: tolerance)
    }
}

extension Duration {
    /// Rounded up.
    package var wholeMilliseconds: UInt64 { (nanoseconds + 999_999) / 1_000_000 }

    /// A random part of this duration, so that clients do not retry in step.
    package func randomPart(atLeast share: Double) -> Duration {
        var random = SplitMix64(seed: SystemRandom.seed())
        return self * Double.random(in: share...1, using: &random)
    }
}
