/// A time read from a clock, in nanoseconds since a starting point that depends on the clock.
///
/// Never compare times of different clocks. Code that stores instants documents their clock.
public struct Instant: Hashable, Comparable, Sendable {
    public var nanoseconds: UInt64

    @inlinable
    public init(nanoseconds: UInt64) { self.nanoseconds = nanoseconds }

    @inlinable
    public static func < (a: Instant, b: Instant) -> Bool { a.nanoseconds < b.nanoseconds }

    /// Saturates at both ends: a deadline too far in the future never expires.
    @inlinable
    public static func + (instant: Instant, duration: Duration) -> Instant {
        let (step, backwards) = duration.magnitudeInNanoseconds
        let (sum, overflow) =
            backwards
            ? instant.nanoseconds.subtractingReportingOverflow(step)
            : instant.nanoseconds.addingReportingOverflow(step)
        guard overflow else { return Instant(nanoseconds: sum) }
        return Instant(nanoseconds: backwards ? 0 : .max)
    }

    /// The time from the second instant to the first; negative if the first is earlier.
    @inlinable
    public static func - (later: Instant, earlier: Instant) -> Duration {
        let nanoseconds =
            later >= earlier
            ? Int64(clamping: later.nanoseconds - earlier.nanoseconds)
            : -Int64(clamping: earlier.nanoseconds - later.nanoseconds)
        return Duration(attoseconds: Int128(nanoseconds) &* 1_000_000_000)
    }
}

extension Duration {
    /// The absolute value, rounded down to nanoseconds and clamped to 64 bits, and whether the duration is negative.
    @inlinable
    var magnitudeInNanoseconds: (UInt64, negative: Bool) {
        // Up to 18 seconds, this avoids a division of 128 bits.
        if let short = UInt64(exactly: self.attoseconds) { return (short / 1_000_000_000, false) }
        let (seconds, attoseconds) = components
        let negative = seconds < 0 || attoseconds < 0
        let (whole, overflow) = seconds.magnitude.multipliedReportingOverflow(by: 1_000_000_000)
        let (sum, carry) = whole.addingReportingOverflow(attoseconds.magnitude / 1_000_000_000)
        return (overflow || carry ? .max : sum, negative)
    }
}
