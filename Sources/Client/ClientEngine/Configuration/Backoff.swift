/// The pauses of a loop that retries: each is about twice as long as the one before, up to a maximum.
package struct Backoff: Sendable {
    private let first: Duration
    private let longest: Duration?
    private var last: (pause: Duration, end: HoldfastClock.Instant)?

    /// An attempt that has lasted this long resets the pause to its first value.
    private static let lasting = Duration.seconds(10)

    /// - Parameter longest: the maximum pause. With nil it is one second, so that the end of an outage is noticed soon,
    ///   or five seconds after a rejection by a quota.
    package init(from first: Duration = .milliseconds(100), to longest: Duration? = nil) {
        (self.first, self.longest) = (first, longest)
    }

    /// Returns the next pause. It has jitter, so that clients do not retry in step.
    package mutating func next(after error: HoldfastError? = nil) -> Duration {
        let (now, longest) = (HoldfastClock().now, longest ?? .seconds(error?.isQuota == true ? 5 : 1))
        let full = last.flatMap { now - $0.end < Self.lasting ? min($0.pause * 2, longest) : nil } ?? first
        let pause = full.randomPart(atLeast: 0.75)
        last = (full, now + pause)
        return pause
    }

    /// The error is untyped, because with a typed one the loops that call this crash the optimiser of Swift 6.3.
    @inline(never)
    package mutating func pause(after error: HoldfastError? = nil) async throws {
        do {
            try await HoldfastClock().sleep(for: next(after: error))
        } catch {
            throw HoldfastError(.cancelled, .notApplied, "the task was cancelled")
        }
    }
}
