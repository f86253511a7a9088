internal import Glibc
internal import LinuxSystem

extension Socket {
    struct Readiness: OptionSet {
        var rawValue: Int16

        static let readable = Readiness(rawValue: Int16(POLLIN))
        static let writable = Readiness(rawValue: Int16(POLLOUT))
    }

    /// Blocks until the socket is ready or has failed, or the time has passed. Returns false in the last case.
    /// May return false early.
    @discardableResult
    borrowing func wait(for readiness: Readiness, nanosecondsMax: UInt64) -> Bool {
        // Rounds up. With 0 milliseconds, callers that retry until the deadline would spin during the last millisecond.
        let milliseconds = Int32(clamping: nanosecondsMax.addingSaturated(999_999) / 1_000_000)
        return withRaw { raw in
            var entry = pollfd(fd: raw, events: readiness.rawValue, revents: 0)
            return poll(&entry, 1, milliseconds) > 0
        }
    }
}
