/// The delay before the next attempt. It doubles up to a maximum, and each delay is a random value between half and all of it,
/// so that members that lost the same peer do not reconnect at the same time.
struct Backoff {
    private let first: Duration
    private let last: Duration
    private var failures = 0

    init(first: Duration, last: Duration) {
        self.first = first
        self.last = last
    }

    mutating func reset() { failures = 0 }

    /// Sets the next delay to the maximum, for problems that will not disappear within milliseconds.
    mutating func exhaust() { failures = 30 }

    mutating func next(using random: inout some RandomNumberGenerator) -> Duration {
        let whole = min(last, first * (1 << min(failures, 20)))
        failures = min(failures + 1, 30)
        return whole * Int.random(in: 500...1000, using: &random) / 1000
    }
}
