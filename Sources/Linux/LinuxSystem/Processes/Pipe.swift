internal import CLinux

/// A pipe (pipe(2)) whose read end is non-blocking.
public struct Pipe: ~Copyable, Sendable {
    private let reader: FileDescriptor
    private var writer: FileDescriptor?

    /// Child processes inherit neither end, except as one of their standard streams.
    public init() throws(SystemError) {
        var read: Int32 = -1
        var write: Int32 = -1
        _ = try Syscall.perform("pipe2") { clinux_pipe(&read, &write) }
        reader = FileDescriptor(owning: read)
        writer = FileDescriptor(owning: write)
    }

    /// Passes the descriptor of the write end to `body`, to hand it to a child; -1 if it is closed here.
    public borrowing func withWriteEnd<Result: ~Copyable, Failure: Error>(
        _ body: (Int32) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        switch writer {
        case .some(let writer): try writer.withRaw(body)
        case .none: try body(-1)
        }
    }

    /// Closes the write end. Reading reaches the end of the stream when all other processes have closed it too.
    public mutating func closeWriteEnd() { writer = nil }

    /// Reads the available bytes that fit into the buffer; 0 means end of stream.
    public borrowing func read(into bytes: UnsafeMutableRawBufferPointer) throws(SystemError) -> IOResult {
        try reader.withRaw { (raw) throws(SystemError) in
            try Syscall.attempt("read") { clinux_read(raw, bytes.baseAddress, bytes.count) }
        }
    }

    /// Passes the descriptor of the read end to `body`, for watching it.
    public borrowing func withRaw<Result: ~Copyable, Failure: Error>(
        _ body: (Int32) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try reader.withRaw(body)
    }
}
