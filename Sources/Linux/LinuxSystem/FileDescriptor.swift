internal import Bytes
internal import CLinux

/// Owns an open descriptor and closes it when destroyed. Each descriptor has exactly one owner.
public struct FileDescriptor: ~Copyable, Sendable {
    private let raw: Int32

    /// Takes ownership of an open descriptor. No other code may close it.
    public init(owning raw: Int32) {
        invariant(raw >= 0, "an owned descriptor is open")
        self.raw = raw
    }

    /// Passes the descriptor's number to `body`, which must not keep or close it.
    public borrowing func withRaw<Result: ~Copyable, Failure: Error>(
        _ body: (Int32) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try body(raw)
    }

    /// Closes once and never retries: on Linux the number is free even when close(2) reports an error, and a second call could close a descriptor
    /// that another thread has just opened.
    deinit { _ = clinux_close(raw) }

    /// A small number for tables. No two open descriptors that one thread uses have the same.
    public static func index(of raw: Int32) -> Int { Int(raw) & (CLINUX_SIMULATED_DESCRIPTOR - 1) }
}
