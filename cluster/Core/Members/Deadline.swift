internal import Glibc
internal import LinuxSystem

/// The time at which waiting ends.
struct Deadline {
    /// A time of the monotonic clock.
    let nanoseconds: UInt64

    init(after time: Duration) { nanoseconds = Clocks.monotonic().addingSaturated(time.nanoseconds) }

    var hasPassed: Bool { Clocks.monotonic() >= nanoseconds }

    var remaining: UInt64 {
        let now = Clocks.monotonic()
        return now < nanoseconds ? nanoseconds - now : 0
    }

    /// Blocks the calling thread.
    static func sleep(milliseconds: Int32) { _ = Glibc.poll(nil, 0, milliseconds) }
}

extension Duration {
    /// The duration in nanoseconds, rounded down and limited to 64 bits; 0 if it is negative.
    var nanoseconds: UInt64 {
        let (seconds, attoseconds) = components
        guard seconds >= 0, attoseconds >= 0 else { return 0 }
        let (whole, overflow) = UInt64(seconds).multipliedReportingOverflow(by: 1_000_000_000)
        return overflow ? .max : whole.addingSaturated(UInt64(attoseconds) / 1_000_000_000)
    }
}

extension UInt64 {
    func addingSaturated(_ other: UInt64) -> UInt64 {
        let (sum, overflow) = addingReportingOverflow(other)
        return overflow ? .max : sum
    }
}
