internal import Bytes
internal import CLinux

/// Wakes a thread (eventfd(2)): any thread calls `ring`, one thread waits. Calls before the wait are not lost.
public struct EventCounter: ~Copyable, Sendable {
    public enum Mode: Sendable { case blocking, nonBlocking }

    private let descriptor: FileDescriptor

    public init(_ mode: Mode) throws(SystemError) {
        let raw = try Syscall.perform("eventfd") { clinux_eventfd(mode == .nonBlocking ? 1 : 0) }
        descriptor = FileDescriptor(owning: raw)
    }

    public borrowing func ring() { descriptor.withRaw { clinux_eventfd_ring($0) } }

    /// Resets the counter and returns whether it was above zero. In blocking mode, waits until it is.
    @discardableResult
    public borrowing func take() -> Bool { descriptor.withRaw { clinux_eventfd_take($0) == 1 } }

    /// Passes the descriptor's number to `body`.
    public borrowing func withRaw<Result: ~Copyable, Failure: Error>(
        _ body: (Int32) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try descriptor.withRaw(body)
    }
}
