public import Determinism
internal import LinuxSystem

/// The clock of an event loop.
public enum LoopClock {
    /// The kernel's monotonic clock.
    case monotonic
    /// A clock that a test advances. Waits still last as long as with the real clock: call `turn` after advancing it.
    case hand(ManualClock)

    func read() -> Instant {
        switch self {
        case .monotonic: Instant(nanoseconds: Clocks.monotonic())
        case .hand(let clock): clock.now
        }
    }
}
