internal import CLinux

/// Receives signals through a descriptor. While it exists, these signals do not interrupt or end the process.
///
/// Signals are blocked in the calling thread and in threads that it starts later. Create it before any other thread, because a thread that does not
/// block a signal would still receive it.
public struct SignalDescriptor: ~Copyable, Sendable {
    private let descriptor: FileDescriptor

    public init(_ signals: [Signal]) throws(SystemError) {
        let numbers = signals.map(\.rawValue)
        let raw = try Syscall.perform("signalfd") { clinux_signalfd(numbers, Int32(numbers.count)) }
        descriptor = FileDescriptor(owning: raw)
    }

    /// Returns the next pending signal, or nil.
    public borrowing func next() throws(SystemError) -> Signal? { try nextWithOrigin()?.signal }

    /// Like ``next()``, and also returns whether the kernel sent the signal, as it does for a terminal.
    public borrowing func nextWithOrigin() throws(SystemError) -> (signal: Signal, isFromKernel: Bool)? {
        var isFromKernel: Int32 = 0
        let number = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("signalfd read") { clinux_signalfd_next(raw, &isFromKernel) }
        }
        return number == 0 ? nil : (Signal(rawValue: number), isFromKernel != 0)
    }

    /// Passes the descriptor's number to `body`.
    public borrowing func withRaw<Result: ~Copyable, Failure: Error>(
        _ body: (Int32) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try descriptor.withRaw(body)
    }
}

extension Signal {
    /// Whether this process was started by `nohup`. Its children then ignore SIGHUP too.
    public static var ignoresHangup: Bool { clinux_ignores_hangup() != 0 }
}
