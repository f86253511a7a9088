internal import CLinux

/// The kernel's clocks, in nanoseconds. A reading costs about 22 ns: take one per loop turn.
public enum Clocks {
    /// Time since a fixed point. The clock stops while the machine is suspended. For timers and heartbeats.
    public static func monotonic() -> UInt64 { clinux_clock_nanoseconds(Int32(CLINUX_CLOCK_MONOTONIC)) }

    /// The largest step between two readings of `monotonic`. Usually 1 ns; one kernel tick, up to 10 ms, on machines without a better timer.
    public static func monotonicStep() -> UInt64 { clinux_clock_step_nanoseconds(Int32(CLINUX_CLOCK_MONOTONIC)) }

    /// Time since the machine started, suspension included. For detecting pauses and for leader leases.
    public static func boottime() -> UInt64 { clinux_clock_nanoseconds(Int32(CLINUX_CLOCK_BOOTTIME)) }

    /// Time since 1970, as set on this machine. For log lines and the expiry of signed tokens.
    public static func realtime() -> UInt64 { clinux_clock_nanoseconds(Int32(CLINUX_CLOCK_REALTIME)) }

    /// Blocks the calling thread. For programs and for retries at startup; never call it on an event loop.
    public static func sleep(_ duration: Duration) {
        let (seconds, attoseconds) = duration.components
        guard seconds >= 0, attoseconds >= 0 else { return }
        _ = clinux_sleep(seconds, attoseconds / 1_000_000_000)
    }
}
